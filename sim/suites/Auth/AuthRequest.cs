using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>A user's request and the permissions that it needs.</summary>
/// <param name="Text">A description for reports.</param>
/// <param name="Needs">The permissions that it needs.</param>
/// <param name="SendAsync">Sends the request; throws the error if it is refused.</param>
internal sealed record AuthRequest(string Text, AuthNeeds Needs, Func<CallInvoker, CallOptions, Task> SendAsync)
{
    private static readonly KeyRange Leased = KeyRange.Of(Blob.Utf8(AuthRequests.Leased));

    /// <summary>Whether the request ends the lease if it succeeds.</summary>
    public bool EndsLease { get; init; }

    /// <summary>Creates a put, deletion, read or transaction.</summary>
    /// <param name="op">The request.</param>
    /// <param name="keysOf">Gets the keys of a lease; null if each has only <see cref="AuthRequests.Leased"/>.</param>
    public static AuthRequest Of(RequestOp op, Func<long, IEnumerable<KeyRange>>? keysOf = null)
    {
        var (reads, writes) = (new List<KeyRange>(), new List<KeyRange>());
        Add(op, reads, writes, keysOf ?? (static _ => [Leased]));
        var needs = new AuthNeeds(reads, writes) { IsOfLease = writes.Contains(Leased) };
        return new AuthRequest(op.ToText(), needs, async (server, options) =>
        {
            var kv = new KV.KVClient(server);
            _ = op.RequestCase switch
            {
                RequestOp.RequestOneofCase.RequestPut => (IMessage)await kv.PutAsync(op.RequestPut, options),
                RequestOp.RequestOneofCase.RequestRange => await kv.RangeAsync(op.RequestRange, options),
                RequestOp.RequestOneofCase.RequestDeleteRange =>
                    await kv.DeleteRangeAsync(op.RequestDeleteRange, options),
                _ => await kv.TxnAsync(op.RequestTxn, options),
            };
        });
    }

    /// <summary>Creates a watch. A refusal arrives in its first response.</summary>
    public static AuthRequest OfWatch(Api.KeyValue first, ByteString end) => new(
        $"watch of {MessageFormat.Of(first.Key)} to {MessageFormat.Of(end)}",
        new AuthNeeds([Range(first.Key, end)], []) { IsWatch = true },
        async (server, options) =>
        {
            using var call = new Watch.WatchClient(server).Watch(options);
            await call.RequestStream.WriteAsync(new Api.WatchRequest
            {
                CreateRequest = new WatchCreateRequest { Key = first.Key, RangeEnd = end },
            });
            if (!await call.ResponseStream.MoveNext(options.CancellationToken))
            {
                throw new IOException("The stream ended before its first response.");
            }

            if (call.ResponseStream.Current is { Canceled: true } refusal)
            {
                throw new RpcException(new Status(StatusCode.Unknown, refusal.CancelReason));
            }
        });

    /// <summary>Creates a revocation of a lease, which also deletes the attached key.</summary>
    public static AuthRequest OfRevocation(long lease, string key) => new(
        $"end of lease {lease}",
        new AuthNeeds([], [KeyRange.Of(Blob.Utf8(key))]) { IsOfLease = true },
        async (server, options) => await new Api.Lease.LeaseClient(server).LeaseRevokeAsync(
            new Api.LeaseRevokeRequest { ID = lease }, options))
    {
        EndsLease = true,
    };

    /// <summary>Creates a request for the keys attached to a lease.</summary>
    public static AuthRequest OfLease(long lease, string key) => new(
        $"keys of lease {lease}",
        new AuthNeeds([KeyRange.Of(Blob.Utf8(key))], []) { IsOfLease = true },
        async (server, options) =>
        {
            var left = await new Api.Lease.LeaseClient(server).LeaseTimeToLiveAsync(
                new LeaseTimeToLiveRequest { ID = lease, Keys = true }, options);
            if (left.TTL < 0)
            {
                // The lease has ended and has no keys that the user could be refused.
                throw EtcdErrors.LeaseNotFound.ToException();
            }
        });

    private static void Add(
        RequestOp op, List<KeyRange> reads, List<KeyRange> writes, Func<long, IEnumerable<KeyRange>> keysOf)
    {
        switch (op.RequestCase)
        {
            case RequestOp.RequestOneofCase.RequestPut:
                var put = op.RequestPut;
                writes.Add(Range(put.Key, ByteString.Empty));
                if (put.PrevKv)
                {
                    reads.Add(Range(put.Key, ByteString.Empty));
                }

                if (put.Lease != 0)
                {
                    // A user that can attach a key to a lease can also end the lease, and thereby delete the other
                    // keys attached to it.
                    writes.AddRange(keysOf(put.Lease));
                }

                break;
            case RequestOp.RequestOneofCase.RequestRange:
                reads.Add(Range(op.RequestRange.Key, op.RequestRange.RangeEnd));
                break;
            case RequestOp.RequestOneofCase.RequestDeleteRange:
                var range = Range(op.RequestDeleteRange.Key, op.RequestDeleteRange.RangeEnd);
                writes.Add(range);
                if (op.RequestDeleteRange.PrevKv)
                {
                    reads.Add(range);
                }

                break;
            case RequestOp.RequestOneofCase.None:
                break;
            default:
                reads.AddRange(op.RequestTxn.Compare.Select(compare => Range(compare.Key, compare.RangeEnd)));
                foreach (var part in op.RequestTxn.Success.Concat(op.RequestTxn.Failure))
                {
                    Add(part, reads, writes, keysOf);
                }

                break;
        }
    }

    private static KeyRange Range(ByteString key, ByteString end) =>
        new(Blob.Wrap(key.ToByteArray()), Blob.Wrap(end.ToByteArray()));
}
