using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>No member may give up a leader that runs and is reachable, however slow the replication is.</summary>
internal static class StableLeaderScenarios
{
    private const int ValueBytes = 100_000;

    /// <summary>Each entry takes several election timeouts to get from one member to another.</summary>
    public static async Task WriteOverNarrowLinksAsync(SimWorld world)
    {
        var options = new WorldOptions { Members = 3, HasPeerSecret = world.Choose("secret", 4) == 1 };
        var cluster = await ClusterSteps.StartAsync(world, options);
        RequireStableLeader(cluster);

        var transferTime = 3 * cluster.Options.ElectionTimeout;
        var bytesPerSecond = (int)(ValueBytes / transferTime.TotalSeconds);
        cluster.Log($"the links between the members carry {bytesPerSecond} bytes per second");
        var names = cluster.Host.Names;
        foreach (var route in names.SelectMany(name => Route.Outbound(name, names.Except([name]))))
        {
            world.Network.LinkBetween(route.From, route.To).BytesPerSecond = bytesPerSecond;
        }

        var value = new string('v', ValueBytes);
        var puts = world.Repeat("put", 3).Select(_ => cluster.TryPutAsync(cluster.DrawAsked(), "k", value)).ToList();
        await Task.WhenAll(puts);
        await world.Delay(transferTime);
    }

    /// <summary>The disk of a follower stalls repeatedly, while heartbeats wait for the follower.</summary>
    public static async Task StallFollowerAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 3 });
        RequireStableLeader(cluster);
        foreach (var _ in world.Repeat("stall", 4))
        {
            var follower = cluster.DrawFollower();
            cluster.Log($"{follower.Name} has a frozen disk");
            var freeze = SimFaults.FreezeDisk(follower.Machine.Disk);
            await cluster.TryPutAsync(cluster.Elected, "k");
            await freeze.HealAfterAsync(world.Delay(cluster.Options.ElectionTimeout * (1 + world.Choose("time", 2))));
            await world.Delay(cluster.Options.ElectionTimeout / 2);
        }
    }

    /// <summary>All disks are slow while clients write, but each sync takes less than the election timeout.</summary>
    public static async Task WriteToSlowDisksAsync(SimWorld world)
    {
        var cluster = await ClusterSteps.StartAsync(world, new WorldOptions { Members = 3, HasShortTicks = true });
        RequireStableLeader(cluster);

        var tenth = cluster.Options.ElectionTimeout / 10;
        foreach (var member in cluster.Members)
        {
            var syncTime = (5 + world.Choose("sync", 4)) * tenth;
            cluster.Log($"a sync of {member.Name} takes {syncTime.TotalMilliseconds} ms");
            var disk = member.Machine.Disk;
            disk.Faults = disk.Faults with { SlowSyncPercent = 100, SlowSync = syncTime };
        }

        var leader = cluster.Elected;
        List<Task> puts = [];
        foreach (var _ in world.Repeat("put", 12))
        {
            puts.Add(cluster.TryPutAsync(leader, "k"));
            await world.Delay((1 + world.Choose("pause", 10)) * tenth);
        }

        await Task.WhenAll(puts);
    }

    private static void RequireStableLeader(ModeledCluster cluster)
    {
        var leader = cluster.Elected;
        var before = cluster.Members.ToDictionary(static member => member.Name, CountLeaderChanges);
        cluster.World.Scheduler.OnStep += _ =>
        {
            if (cluster.Members.Find(member => CountLeaderChanges(member) != before[member.Name]) is { } member)
            {
                cluster.Fail(Law.Available, $"{member.Name} had abandoned {leader.Name}, which was a healthy leader");
            }
        };
    }

    private static long? CountLeaderChanges(ModeledMember member) => member.Machine.Node?.Stats.LeaderChanges;
}
