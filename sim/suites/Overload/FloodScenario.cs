using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Sim.Suites.SmallCluster;

namespace Vigil.Sim.Suites;

/// <summary>
/// Members with little memory face floods of writes and clients that stop reading. A client that reads must be served,
/// and memory must stay bounded.
/// </summary>
internal sealed class FloodScenario(SmallCluster small, ModeledCluster cluster, bool isHeapFull)
{
    /// <summary>More values than the largest response can have.</summary>
    private const int OversizedCount = 90;

    /// <summary>More values than the share of large responses holds. They fit only if the heap has room.</summary>
    private const int LargeCount = 18;

    private readonly ModeledMember _member = cluster.DrawAsked();
    private readonly List<IDisposable> _stalled = [];
    private readonly List<string> _rejectedKeys = [];
    private int _keys;

    private KV.KVClient Kv => new(cluster.To(_member));

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var draw = new WorkloadRandom(world.Scheduler.Choices);
        var isHeapFull = draw.Chance("full heap", 50);
        var small = await StartAsync(
            world, draw.OneOf("members", [1, 1, 3]), isHeapFull, draw.OneOf("window", [1_024, 8_192]));
        await new FloodScenario(small, small.Cluster, isHeapFull).RunAsync();
    }

    private static RangeRequest Range(int limit) => RangeOf("k", limit);

    private static RequestOp Put(string key) => new() { RequestPut = new() { Key = Bytes(key), Value = Value } };

    private async Task RunAsync()
    {
        await Kv.TxnAsync(new() { Success = { Put(NextKey()), Put(NextKey()) } });
        await Kv.TxnAsync(new() { Success = { Put(NextKey()), Put(NextKey()) } });
        using var watcher = new HealthyWatcher(cluster, _member);
        await watcher.CreateAsync(WatchOf("k"));
        await watcher.CreateAsync(WatchOf("big", prevKv: true));

        Func<Task>[] loads =
        [
            FloodAsync, KeepValuesAsync, StallWatchesAsync, StallRangesAsync, CancelCallsAsync, WriteWhileLaggingAsync,
            WriteWhileSilentAsync,
        ];
        foreach (var _ in cluster.World.Repeat("load", 3))
        {
            await cluster.Draw.OneOf("load kind", loads)();
            await ReadAsync();
        }

        var isOversized = cluster.Draw.Chance("oversized revision", 20);
        if (isOversized)
        {
            await DeleteOversizedAsync(isHeapFull ? LargeCount : OversizedCount);
            await watcher.CheckCanceledAsync(watches: 1);
        }

        await cluster.TryPutAsync(cluster.Elected, NextKey());
        var all = await Kv.RangeAsync(new RangeRequest(Range(limit: 0)) { KeysOnly = true });
        var keys = all.Kvs.OrderBy(static kv => kv.ModRevision).Select(static kv => kv.Key.ToStringUtf8()).ToList();
        cluster.Require(!keys.Intersect(_rejectedKeys).Any(), Law.Served, "a rejected put was applied");
        await watcher.CheckEventsAsync(keys);
        await watcher.CheckCanceledAsync(watches: isOversized ? 1 : 0);

        _stalled.ForEach(static call => call.Dispose());
        watcher.Dispose();
        await small.RequireIdleAsync();
    }

    private string NextKey() => $"k/{++_keys:d3}";

    /// <summary>Many clients write at once, at any member.</summary>
    private async Task FloodAsync()
    {
        await cluster.SettleAsync();
        await Task.WhenAll([.. cluster.World.Repeat("put", 24).Select(_ => PutAsync(cluster.DrawAsked()))]);
    }

    /// <summary>
    /// A client writes at a lagging member, during a burst that is larger than <see cref="MemoryPlan.CatchUpBytes"/>.
    /// </summary>
    private async Task WriteWhileLaggingAsync()
    {
        await cluster.SettleAsync();
        var (leader, lagging) = (cluster.Elected, cluster.DrawAsked());
        cluster.World.Network.SetExtraLatency(leader.Name, lagging.Name, cluster.Options.ElectionTimeout / 4);
        await WriteBurstAsync(leader, () => PutAsync(lagging));
        cluster.World.Network.SetExtraLatency(leader.Name, lagging.Name, TimeSpan.Zero);
    }

    /// <summary>A follower forwards writes and receives nothing. The leader must still serve its own clients.</summary>
    private async Task WriteWhileSilentAsync()
    {
        await cluster.SettleAsync();
        var (leader, silent) = (cluster.Elected, cluster.DrawAsked());
        var silence = 2 * cluster.Options.RequestTimeout;
        cluster.World.Network.SetExtraLatency(leader.Name, silent.Name, silence);
        await WriteBurstAsync(leader, () => cluster.TryPutAsync(silent, "unanswered"));
        cluster.World.Network.SetExtraLatency(leader.Name, silent.Name, TimeSpan.Zero);
        await cluster.World.Delay(2 * silence);
    }

    /// <summary>Puts many keys at the leader, and starts two other writes early in that burst.</summary>
    private async Task WriteBurstAsync(ModeledMember leader, Func<Task> otherWrite)
    {
        List<Task> others = [];
        foreach (var number in cluster.World.Repeat("put at leader", 48))
        {
            if (number is 3 or 20)
            {
                others.Add(otherWrite());
            }

            await PutAsync(leader);
        }

        await Task.WhenAll(others);
    }

    /// <summary>Puts a new key. The put must succeed, or be rejected without an effect.</summary>
    private async Task PutAsync(ModeledMember member)
    {
        var key = NextKey();
        var end = await cluster.TryPutAsync(member, key, Value.ToStringUtf8());
        if (end is RpcException { StatusCode: StatusCode.ResourceExhausted })
        {
            _rejectedKeys.Add(key);
        }
        else if (end is RpcException failure)
        {
            cluster.Fail(Law.Served, $"a put at {member.Name} was neither served nor rejected: {failure.Status}");
        }
    }

    /// <summary>Small requests make every member write a large value again and again.</summary>
    private async Task KeepValuesAsync()
    {
        var leader = new KV.KVClient(cluster.To(cluster.Elected));
        await leader.PutAsync(new() { Key = Bytes("kept"), Value = Bytes(new string('v', 8 * ValueBytes)) });
        foreach (var _ in cluster.World.Repeat("kept value", 16))
        {
            await leader.PutAsync(new() { Key = Bytes("kept"), IgnoreValue = true });
        }
    }

    private async Task StallWatchesAsync()
    {
        foreach (var _ in cluster.World.Repeat("stalled watch", 12))
        {
            var call = new Watch.WatchClient(small.Connect(_member)).Watch();
            _stalled.Add(call);
            await call.RequestStream.WriteAsync(WatchOf("k"));
        }
    }

    /// <summary>A client requests ranges, and receives nothing.</summary>
    private Task StallRangesAsync()
    {
        var client = new KV.KVClient(small.ConnectStalled(_member));
        foreach (var _ in cluster.World.Repeat("stalled range", 6))
        {
            _stalled.Add(client.RangeStream(Range(cluster.Draw.OneOf("stalled keys", [3, 10]))));
            _stalled.Add(client.RangeAsync(Range(limit: 3)));
        }

        return Task.CompletedTask;
    }

    /// <summary>Clients give up while they wait for memory, or while their writes are committed.</summary>
    private async Task CancelCallsAsync()
    {
        var replace = new PutRequest { Key = Bytes("replaced"), Value = Value, PrevKv = true };
        var calls = cluster.World.Repeat("canceled put", 8).Select(_ => Kv.PutAsync(replace)).ToList();
        await cluster.World.Delay(TimeSpan.FromMilliseconds(cluster.Draw.OneOf("patience", [1, 10, 100])));
        calls.ForEach(static call => call.Dispose());
    }

    private async Task ReadAsync()
    {
        await cluster.World.Delay(cluster.Options.TickInterval);
        var range = Range(limit: 1 + cluster.Draw.Below("read keys", 4));
        var read = new RequestOp { RequestRange = range };
        try
        {
            var response = cluster.Draw.Below("read kind", 3) switch
            {
                0 => await Kv.RangeAsync(range),
                1 => (await Kv.TxnAsync(new() { Success = { read, read } })).Responses[1].ResponseRange,
                _ => (await WriteAsync(new() { Success = { Put("replaced"), read } })).Responses[1].ResponseRange,
            };
            var values = response.Kvs.Count(static kv => kv.Value == Value);
            cluster.Require(values == range.Limit, Law.Served, $"a read of {range.Limit} values returned {values}");
        }
        catch (RpcException failure)
        {
            cluster.Fail(Law.Served, $"a client that reads got {failure.Status}");
        }
    }

    /// <summary>A follower that is still behind may reject a write. It must serve it after catching up.</summary>
    private async Task<TxnResponse> WriteAsync(TxnRequest write)
    {
        var mayBeBehind = _member != cluster.Elected && !cluster.IsLevel();
        try
        {
            return await Kv.TxnAsync(write);
        }
        catch (RpcException rejection) when (mayBeBehind && EtcdErrors.RequestTooManyRequests.Is(rejection))
        {
            await cluster.SettleAsync();
            return await Kv.TxnAsync(write);
        }
    }

    /// <summary>Deletes more at one revision than a response or a watch with previous values can return.</summary>
    private async Task DeleteOversizedAsync(int count)
    {
        var leader = new KV.KVClient(cluster.To(cluster.Elected));
        foreach (var numbers in Enumerable.Range(0, count).Chunk(6))
        {
            await leader.TxnAsync(new() { Success = { numbers.Select(static number => Put($"big/{number}")) } });
        }

        var delete = new DeleteRangeRequest { Key = Bytes("big/"), RangeEnd = Bytes("big0"), PrevKv = true };
        var end = await cluster.CallsTo(cluster.Elected).EndOfAsync(call => leader.DeleteRangeAsync(delete, call));
        var code = (end as RpcException)?.StatusCode;
        var isServed = count < OversizedCount && (end as DeleteRangeResponse)?.PrevKvs.Count == count;
        cluster.Require(isServed || code == StatusCode.Unknown, Law.Served, $"an applied delete got {code}");
    }
}
