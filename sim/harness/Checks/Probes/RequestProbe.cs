using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Server;

namespace Vigil.Sim.Harness.Checks.Probes;

/// <summary>
/// Sends a server requests that etcd refuses, each for a single reason, and requests that it serves without a change.
/// Nothing is written.
/// </summary>
/// <remarks>Source: etcd <c>server/etcdserver/api/v3rpc/key.go</c>, <c>txn.go</c>, <c>lessor.go</c>.</remarks>
internal sealed class RequestProbe(CallInvoker server, ExpectedCalls calls, ServerLimits limits)
{
    private const int MaxOperations = 128;

    /// <summary>An ID that no lease of an execution has, because those are counted from 1.</summary>
    private const long NoLease = 1L << 40;

    private static readonly ByteString Key = ByteString.CopyFromUtf8("probe");
    private static readonly ByteString Value = ByteString.CopyFromUtf8("v");

    private readonly KV.KVClient _kv = new(server);
    private readonly Lease.LeaseClient _lease = new(server);
    private readonly Maintenance.MaintenanceClient _maintenance = new(server);

    /// <summary>Sends all requests.</summary>
    public async Task RunAsync()
    {
        await ProbePutsAsync();
        await ProbeTxnsAsync();
        await ProbeSizesAsync();
        await calls.RefuseAsync(to => _kv.RangeAsync(new RangeRequest(), to), EtcdErrors.EmptyKey);
        await calls.RefuseAsync(to => _kv.DeleteRangeAsync(new DeleteRangeRequest(), to), EtcdErrors.EmptyKey);
        await ProbeRevisionsAsync();
        await calls.RefuseAsync(
            to => _lease.LeaseRevokeAsync(new LeaseRevokeRequest { ID = NoLease }, to), EtcdErrors.LeaseNotFound);
        await calls.AnswerAsync(
            to => _lease.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = NoLease, Keys = true }, to),
            static answer => answer is { ID: NoLease, TTL: -1, GrantedTTL: 0, Keys.Count: 0 });
    }

    private async Task ProbePutsAsync()
    {
        await RefuseAsync(new PutRequest { Value = Value }, EtcdErrors.EmptyKey);
        await RefuseAsync(new PutRequest { Key = Key, Value = Value, IgnoreValue = true }, EtcdErrors.ValueProvided);
        await RefuseAsync(new PutRequest { Key = Key, Lease = 1, IgnoreLease = true }, EtcdErrors.LeaseProvided);
        await RefuseAsync(new PutRequest { Key = Key, IgnoreValue = true }, EtcdErrors.KeyNotFound);
        await RefuseAsync(new PutRequest { Key = Key, IgnoreLease = true }, EtcdErrors.KeyNotFound);
        await RefuseAsync(new PutRequest { Key = Key, Lease = NoLease }, EtcdErrors.LeaseNotFound);
    }

    private async Task ProbeTxnsAsync()
    {
        var put = new RequestOp { RequestPut = new PutRequest { Key = Key, Value = Value } };
        var delete = new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Key } };
        var range = new RequestOp { RequestRange = new RangeRequest { Key = Key } };
        var most = new TxnRequest { Failure = { Enumerable.Repeat(range, MaxOperations) } };
        (RequestOp[], EtcdError)[] refused =
        [
            ([put, put], EtcdErrors.DuplicateKey),
            ([put, delete], EtcdErrors.DuplicateKey),
            ([new() { RequestPut = new() }], EtcdErrors.EmptyKey),
            ([new() { RequestRange = new() }], EtcdErrors.EmptyKey),
            ([new() { RequestDeleteRange = new() }], EtcdErrors.EmptyKey),
            ([new() { RequestTxn = most }], EtcdErrors.TooManyOps),
        ];
        foreach (var (operations, refusal) in refused)
        {
            foreach (var txn in TxnPositions.Of(operations))
            {
                await RefuseAsync(txn, refusal);
            }
        }

        await RefuseAsync(new TxnRequest { Compare = { new Compare() } }, EtcdErrors.EmptyKey);
        await calls.AnswerAsync(
            to => _kv.TxnAsync(most, to), static answer => answer is { Succeeded: true, Responses.Count: 0 });
        most.Failure.Add(range);
        await RefuseAsync(most, EtcdErrors.TooManyOps);
    }

    /// <summary>Probes the size limits of keys and requests, at the limit and one byte above.</summary>
    private async Task ProbeSizesAsync()
    {
        var key = new PutRequest { Key = ByteString.CopyFrom(new byte[limits.KeyBytesMax]), Lease = NoLease };
        await RefuseAsync(key, EtcdErrors.LeaseNotFound);
        key.Key = ByteString.CopyFrom(new byte[limits.KeyBytesMax + 1]);
        await RefuseAsync(key, EtcdErrors.RequestTooLarge);
        var most = new PutRequest { Key = Key, Lease = NoLease };
        most.Value = ByteString.CopyFrom(new byte[limits.RequestBytesMax / 2]);
        most.Value = ByteString.CopyFrom(new byte[most.Value.Length + limits.RequestBytesMax - most.CalculateSize()]);
        await RefuseAsync(most, EtcdErrors.LeaseNotFound);
        most.Value = ByteString.CopyFrom(new byte[most.Value.Length + 1]);
        await RefuseAsync(most, EtcdErrors.RequestTooLarge);

        // The limit also applies to requests that store nothing.
        var end = ByteString.CopyFrom(new byte[limits.RequestBytesMax]);
        await calls.RefuseAsync(
            to => _kv.DeleteRangeAsync(new DeleteRangeRequest { Key = Key, RangeEnd = end }, to),
            EtcdErrors.RequestTooLarge);
        await RefuseAsync(
            new TxnRequest { Compare = { new Compare { Key = Key, RangeEnd = end } } }, EtcdErrors.RequestTooLarge);
    }

    private async Task ProbeRevisionsAsync()
    {
        var now = await calls.AnswerAsync(to => _kv.RangeAsync(new RangeRequest { Key = Key }, to));
        if (now is null)
        {
            return;
        }

        var (newest, next) = (now.Header.Revision, now.Header.Revision + 1);
        await calls.AnswerAsync(
            to => _kv.RangeAsync(new RangeRequest { Key = Key, Revision = newest }, to),
            answer => answer.Header.Revision == newest);
        await calls.RefuseAsync(
            to => _kv.RangeAsync(new RangeRequest { Key = Key, Revision = next }, to), EtcdErrors.FutureRev);
        await calls.RefuseAsync(
            to => _kv.CompactAsync(new CompactionRequest { Revision = next }, to), EtcdErrors.FutureRev);
        await calls.RefuseAsync(
            to => _maintenance.HashKVAsync(new HashKVRequest { Revision = next }, to), EtcdErrors.FutureRev);
        await calls.AnswerAsync(
            to => _maintenance.HashKVAsync(new HashKVRequest { Revision = newest }, to),
            answer => answer.HashRevision == newest && answer.Header.Revision == newest);
    }

    private Task RefuseAsync(PutRequest put, EtcdError refusal) =>
        calls.RefuseAsync(to => _kv.PutAsync(put, to), refusal);

    private Task RefuseAsync(TxnRequest txn, EtcdError refusal) =>
        calls.RefuseAsync(to => _kv.TxnAsync(txn, to), refusal);
}
