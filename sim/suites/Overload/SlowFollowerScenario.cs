using Vigil.Api;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Sim.Suites.SmallCluster;

namespace Vigil.Sim.Suites;

/// <summary>A follower behind a slow link never delays the majority, and its clients get a definite result.</summary>
internal static class SlowFollowerScenario
{
    /// <summary>A client writes through a follower that is already far behind.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 3);
        var cluster = small.Cluster;
        var (leader, follower) = (cluster.Elected, cluster.DrawFollower());
        var (atLeader, atFollower) = (new KV.KVClient(cluster.To(leader)), new KV.KVClient(cluster.To(follower)));
        var link = world.Network.LinkBetween(leader.Name, follower.Name);
        link.BytesPerSecond = ValueBytes / 2;

        // The follower lags by much of what the leader keeps for it.
        var keptValues = (int)small.Plan.CatchUpBytes / ValueBytes;
        await small.FillAsync("k", keptValues * cluster.Draw.OneOf("lag in eighths", [5, 7]) / 8);
        using var forwarded = atFollower.PutAsync(new() { Key = Bytes("forwarded") });
        var due = cluster.Now + (4 * cluster.Options.TickInterval);
        foreach (var _ in world.Repeat("put at leader", 8))
        {
            await world.Delay(cluster.Options.TickInterval / 2);
            var put = new PutRequest { Key = Bytes("small") };
            await small.RequireServedAsync("a put at the leader", () => atLeader.PutAsync(put).ResponseAsync);
        }

        // Shrinking can skip the puts, but must not shorten the time that the forwarded put gets.
        await (cluster.Now < due ? world.Delay(due - cluster.Now) : Task.CompletedTask);
        cluster.Require(forwarded.ResponseAsync.IsCompleted, Law.Served, "a forwarded put has no result yet");
        await cluster.CallsTo(follower).RefuseAsync(_ => forwarded, EtcdErrors.RequestTooManyRequests);

        link.BytesPerSecond = null;
        await cluster.SettleAsync();
        var found = await atFollower.RangeAsync(new() { Key = Bytes("forwarded") });
        cluster.Require(found.Count == 0, Law.Served, "a rejected put was applied");
        var again = new PutRequest { Key = Bytes("forwarded") };
        await small.RequireServedAsync("a put after catching up", () => atFollower.PutAsync(again).ResponseAsync);
        await small.RequireIdleAsync();
    }

    /// <summary>A follower falls so far behind after its write was accepted that it needs a snapshot.</summary>
    public static async Task FallBehindAsync(SimWorld world)
    {
        var small = await StartAsync(world, members: 3);
        var cluster = small.Cluster;
        var (leader, follower) = (cluster.Elected, cluster.DrawFollower());
        var (atLeader, atFollower) = (new KV.KVClient(cluster.To(leader)), new KV.KVClient(cluster.To(follower)));
        await cluster.SettleAsync();
        var link = world.Network.LinkBetween(leader.Name, follower.Name);
        link.BytesPerSecond = ValueBytes / 2;

        // The window of messages to the follower is full, although the follower lacks few bytes.
        await small.FillAsync("before", 4);
        for (var i = 0; i < small.Plan.MaxInflightAppends; i++)
        {
            await atLeader.PutAsync(new() { Key = Bytes("small") });
        }

        using var forwarded = atFollower.PutAsync(new() { Key = Bytes("forwarded") });
        await world.Delay(cluster.Options.TickInterval);
        await small.FillAsync("after", 2 * (int)small.Plan.CatchUpBytes / ValueBytes);
        link.BytesPerSecond = 32 * ValueBytes;

        // The value that is on the link still takes up to two seconds.
        await small.RequireServedAsync("an accepted put", () => forwarded.ResponseAsync, TimeSpan.FromSeconds(3));
        await small.RequireIdleAsync();
    }
}
