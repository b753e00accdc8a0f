using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Sim.Suites.SmallCluster;

namespace Vigil.Sim.Suites;

/// <summary>Checks the documented time limits while clients hold memory or files that others need.</summary>
internal static class ShortageScenarios
{
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(2);

    /// <summary>Uploads fill their share, and the heap has no room. A steady upload is never aborted.</summary>
    public static async Task WaitForMemoryAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1, isHeapFull: true);
        var (cluster, member) = (small.Cluster, small.Cluster.Elected);
        var isSteady = cluster.Draw.Chance("steady", 50);
        var rate = isSteady ? MinBytesPerSecond * 5 / 4 : MinBytesPerSecond / 8;
        var put = new PutRequest { Key = Bytes("slow"), Value = Value };
        var uploads = Enumerable.Range(0, (int)small.Plan.RequestBytes / put.CalculateSize())
            .Select(_ => new KV.KVClient(small.Connect(member, rate)).PutAsync(put))
            .ToList();
        await world.Delay(TimeSpan.FromSeconds(1));

        var fast = new KV.KVClient(small.Connect(member));
        using var waiting = fast.PutAsync(new() { Key = Bytes("fast"), Value = Value });
        if (isSteady)
        {
            await cluster.RequireWithinAsync(
                MaxWait + Margin, () => waiting.ResponseAsync.IsCompleted, Law.Timely, "a put still waits for memory");
            await cluster.CallsTo(member).RefuseAsync(_ => waiting, EtcdErrors.RequestTooManyRequests);
            var all = Task.WhenAll(uploads.Select(static upload => upload.ResponseAsync));
            await small.RequireServedAsync("a steady upload", () => all, MaxWait);
        }
        else
        {
            var bound = StallTime + Margin;
            await small.RequireServedAsync("a put behind stalled uploads", () => waiting.ResponseAsync, bound);
        }

        small.Disconnect();
        await small.RequireIdleAsync();
    }

    /// <summary>Keys are deleted, compacted and defragmented while a client still receives them.</summary>
    public static async Task DefragmentAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 1);
        var (cluster, member) = (small.Cluster, small.Cluster.Elected);
        var pairs = await small.FillAsync("k", keys: 20);
        var range = RangeOf("k");
        using var stalled = new KV.KVClient(small.ConnectStalled(member)).RangeAsync(range);
        using var slow = new KV.KVClient(small.Connect(member, bytesPerSecond: 4 * ValueBytes)).RangeAsync(range);
        await world.Delay(TimeSpan.FromSeconds(1));

        var kv = new KV.KVClient(small.Connect(member, bytesPerSecond: 4 * ValueBytes));
        var deleting = kv.DeleteRangeAsync(new() { Key = range.Key, RangeEnd = range.RangeEnd, PrevKv = true });
        await world.Delay(TimeSpan.FromSeconds(1));
        var fast = new KV.KVClient(cluster.To(member));
        var last = await fast.PutAsync(new() { Key = Bytes("last") });
        var compaction = new CompactionRequest { Revision = last.Header.Revision, Physical = true };
        await small.RequireServedAsync("a compaction", () => fast.CompactAsync(compaction).ResponseAsync);
        var maintenance = new Maintenance.MaintenanceClient(cluster.To(member));
        using var defragmenting = maintenance.DefragmentAsync(new DefragmentRequest());
        await cluster.RequireWithinAsync(
            StallTime + (2 * Margin),
            () => defragmenting.ResponseAsync.IsCompletedSuccessfully,
            Law.Timely,
            "a stalled client keeps a defragmentation waiting");

        var slowCalls = Task.WhenAll(slow.ResponseAsync, deleting.ResponseAsync);
        await small.RequireServedAsync("a slow call", () => slowCalls, MaxWait);
        SlowClientScenarios.RequireSame(cluster, pairs, (await slow).Kvs);
        SlowClientScenarios.RequireSame(cluster, pairs, (await deleting).PrevKvs);
        stalled.Dispose();
        await small.RequireIdleAsync();
    }
}
