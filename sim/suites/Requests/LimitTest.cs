using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Goes to the limits of a member, and one step beyond, in any order and several at once. What is within a limit must
/// be served whatever was refused before, and nothing else.
/// </summary>
internal sealed class LimitTest
{
    private const int Rounds = 12;

    /// <summary>An eighth of it is more than a write may keep without a reservation.</summary>
    private const int AnswerBytes = 136_000;

    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");

    private readonly SimWorld _world;
    private readonly WorkloadRandom _draw;
    private readonly SimCluster _cluster;
    private readonly CallInvoker _server;
    private readonly KV.KVClient _kv;
    private readonly Watch.WatchClient _watch;
    private readonly Limit[] _limits;

    private LimitTest(SimWorld world)
    {
        (_world, _draw) = (world, new WorkloadRandom(world.Scheduler.Choices));
        var options = new WorldOptions { Members = 1, MemberSyncsMs = [5], SnapshotAfterBytes = 9000, IsSmall = true };
        var limits = options.ToServerLimits() with
        {
            RequestBytesMax = 40_000 + _draw.Below("request bytes", 3),
            ValueBytesMax = 35_000 + _draw.Below("value bytes", 3),
            KeyBytesMax = 2 + _draw.Below("key bytes", 300),
            TxnOpsMax = 6 + _draw.Below("operations", 4),
            WatchStreamsMax = 1 + _draw.Below("streams", 3),
            WatchesPerStreamMax = 1 + _draw.Below("watches", 3),
            UnreadAnswersMax = 5 + _draw.Below("unread", 3),
        };
        world.Network.Options = new LinkOptions { LatencyMin = TimeSpan.Zero, Latencies = 1, WindowBytes = 1 };
        _cluster = SimCluster.Start(
            world,
            options,
            plan => plan with { Limits = limits, Store = plan.Store with { AnswerBytesMax = AnswerBytes } });
        _server = world.Network.Connect(world.Test, _cluster.Names[0]);
        (_kv, _watch) = (new(_server), new(_server));
        var (tooLarge, tooMany) = (EtcdErrors.RequestTooLarge.Message, EtcdErrors.RequestTooManyRequests.Message);
        _limits =
        [
            new("bytes of a key", limits.KeyBytesMax, tooLarge, bytes => PutAsync(new() { Key = Bytes(bytes) })),
            new("bytes of a value", limits.ValueBytesMax, tooLarge, PutValueAsync),
            new("bytes of a request", limits.RequestBytesMax, tooLarge, SendAsync),
            new("operations", limits.TxnOpsMax, EtcdErrors.TooManyOps.Message, NestAsync),
            new("kept bytes", AnswerBytes / 8, "ignore_value would write", KeepAsync),
            new("comparisons of 30,000 bytes", AnswerBytes / 30_000, "the transaction compares more", CompareAsync),
            new("streams", limits.WatchStreamsMax, tooMany, OpenAsync),
            new("watches of a stream", limits.WatchesPerStreamMax, "watches at most", CreateAsync),
            new("elements of a request", RequestShape.FewElements, "too many fields and list items", FilterAsync),
            new("unknown fields", RequestShape.FewElements, "too many fields and list items", SendUnknownAsync),

            // A few more are on their way.
            new("unread answers", limits.UnreadAnswersMax, tooMany, AskAsync) { Step = 10 },
        ];
    }

    /// <summary>Runs one execution.</summary>
    public static Task RunAsync(SimWorld world) => new LimitTest(world).RunAsync();

    private static ByteString Bytes(int length) => ByteString.CopyFrom([.. Enumerable.Repeat((byte)'x', length)]);

    private static async Task<string?> TryAsync(Limit limit, int amount)
    {
        try
        {
            await limit.UseAsync(amount);
            return null;
        }
        catch (RpcException refusal)
        {
            return refusal.Status.Detail;
        }
    }

    private async Task RunAsync()
    {
        foreach (var _ in _world.Repeat("round", Rounds))
        {
            await RestAsync();
            var limit = _draw.OneOf("limit", _limits);
            if (_draw.Chance("several at once", 25))
            {
                await Task.WhenAll(TryAsync(limit, limit.Max), TryAsync(limit, limit.Max), TryAsync(limit, limit.Max));
                await RestAsync();
            }

            var amount = limit.Max + (limit.Step * _draw.Below("beyond", 2));
            var refusal = await TryAsync(limit, amount);
            var isRefused = refusal?.Contains(limit.Refusal, StringComparison.Ordinal) == true;
            if (amount > limit.Max ? !isRefused : refusal is not null)
            {
                Fail(Law.Compatible, $"{amount} {limit.Name}, of at most {limit.Max}, got {refusal ?? "no rejection"}");
            }
        }

        await RestAsync();
        await RetentionCheck.CheckAsync(_cluster, _world.Clock, Fail);
    }

    private Task RestAsync() =>
        new IdleWait(_cluster, _world.Network, _world.Clock).WaitAsync(ClusterPlan.Tick, TimeSpan.FromSeconds(10));

    private Task<PutResponse> PutAsync(PutRequest put) => _kv.PutAsync(put).ResponseAsync;

    private Task<PutResponse> PutValueAsync(int bytes) => PutAsync(new() { Key = Key, Value = Bytes(bytes) });

    /// <summary>Sends a request of a size that stores nothing.</summary>
    private Task SendAsync(int bytes)
    {
        var (delete, compare) = (new DeleteRangeRequest { Key = Bytes(1) }, new Compare { Key = Bytes(1) });
        IMessage request = _draw.Chance("deletes", 50) ? delete : new TxnRequest { Compare = { compare } };
        delete.RangeEnd = compare.RangeEnd = Bytes(bytes / 2);
        delete.RangeEnd = compare.RangeEnd = Bytes((bytes / 2) + bytes - request.CalculateSize());
        return request is TxnRequest txn ? _kv.TxnAsync(txn).ResponseAsync : _kv.DeleteRangeAsync(delete).ResponseAsync;
    }

    /// <summary>A nested transaction may have what its parent leaves.</summary>
    private Task<TxnResponse> NestAsync(int operations)
    {
        var outer = 1 + _draw.Below("outer operations", operations - 1);
        var last = new RequestOp { RequestTxn = With(Reads(operations - outer)) };
        return _kv.TxnAsync(With([.. Reads(outer - 1), last])).ResponseAsync;

        TxnRequest With(IEnumerable<RequestOp> branch) =>
            _draw.Chance("on success", 50) ? new() { Success = { branch } } : new() { Failure = { branch } };

        static IEnumerable<RequestOp> Reads(int count) =>
            Enumerable.Repeat(new RequestOp { RequestRange = new() { Key = Bytes(1) } }, count);
    }

    private async Task KeepAsync(int bytes)
    {
        await PutValueAsync(bytes);
        var keep = new PutRequest { Key = Key, IgnoreValue = true };
        await (_draw.Chance("in a transaction", 50)
            ? _kv.TxnAsync(new() { Success = { new RequestOp { RequestPut = keep } } }).ResponseAsync
            : (Task)PutAsync(keep));
    }

    private async Task CompareAsync(int times)
    {
        await PutValueAsync(30_000);
        var compare = new Compare { Key = Key, Target = Compare.Types.CompareTarget.Value };
        var nested = new TxnRequest { Compare = { Enumerable.Repeat(compare, times - 2) } };
        await _kv.TxnAsync(new()
        {
            Compare = { compare, compare },
            Success = { new RequestOp { RequestPut = new() { Key = Bytes(1) } } },
            Failure = { new RequestOp { RequestTxn = nested } },
        });
    }

    private async Task OpenAsync(int streams)
    {
        using var stream = _watch.Watch();
        await CreateAsync(stream);
        await (streams > 1 ? OpenAsync(streams - 1) : Task.CompletedTask);
    }

    private async Task CreateAsync(int watches)
    {
        using var stream = _watch.Watch();
        for (; watches > 0; watches--)
        {
            await CreateAsync(stream);
        }
    }

    /// <summary>The creation, its key and its list of filters are three elements, and each filter is one.</summary>
    private async Task FilterAsync(int elements)
    {
        using var stream = _watch.Watch();
        await CreateAsync(stream, filters: elements - 3);
    }

    /// <summary>Fields of a fixed size count too. A request beyond the limit may also end in a field.</summary>
    private async Task SendUnknownAsync(int elements)
    {
        byte[][] fields = [[0x79, 0, 0, 0, 0, 0, 0, 0, 0], [0x7D, 0, 0, 0, 0]];
        byte[] end = elements > RequestShape.FewElements && _draw.Chance("is cut", 50) ? [0x78] : [];
        byte[] request = [.. Enumerable.Range(0, elements).SelectMany(field => fields[field % 2]), .. end];
        var raw = Marshallers.Create(static bytes => bytes, static bytes => bytes);
        var status = new Method<byte[], byte[]>(MethodType.Unary, Maintenance.Descriptor.FullName, "Status", raw, raw);
        await _server.AsyncUnaryCall(status, host: null, default, request);
    }

    private static async Task CreateAsync(AsyncDuplexStreamingCall<WatchRequest, WatchResponse> stream, int filters = 0)
    {
        var noPuts = Enumerable.Repeat(WatchCreateRequest.Types.FilterType.Noput, filters);
        await stream.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = Key, Filters = { noPuts } } });
        if (await stream.ResponseStream.MoveNext() && stream.ResponseStream.Current is { Canceled: true } refusal)
        {
            throw new RpcException(new Status(StatusCode.Unknown, refusal.CancelReason));
        }
    }

    private async Task AskAsync(int requests)
    {
        using var stream = _watch.Watch();

        // Responses that were read must leave no trace in the count.
        for (var left = _draw.Chance("earlier watches", 30) ? requests : 0; left > 0; left--)
        {
            await stream.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = Bytes(1) } });
            await stream.ResponseStream.MoveNext();
            var id = stream.ResponseStream.Current.WatchId;
            await stream.RequestStream.WriteAsync(new() { CancelRequest = new() { WatchId = id } });
            await stream.ResponseStream.MoveNext();
        }

        var writing = _world.Test.Spawn("asks", async () =>
        {
            try
            {
                for (var left = requests; left > 0; left--)
                {
                    await stream.RequestStream.WriteAsync(new() { ProgressRequest = new() });
                }
            }
            catch (RpcException)
            {
                // The reader gets it too.
            }
        });
        await _world.Delay(ClusterPlan.Tick);
        for (var left = requests; left > 0; left--)
        {
            await stream.ResponseStream.MoveNext();
        }

        await writing;
    }

    private void Fail(Law law, string what) => _world.Fail(law.Name, what);

    /// <param name="Name">What is limited.</param>
    /// <param name="Max">The amount that must be served.</param>
    /// <param name="Refusal">A part of the error for more.</param>
    /// <param name="UseAsync">Uses an amount; throws the error.</param>
    private sealed record Limit(string Name, int Max, string Refusal, Func<int, Task> UseAsync)
    {
        /// <summary>How much more must be refused.</summary>
        public int Step { get; init; } = 1;
    }
}
