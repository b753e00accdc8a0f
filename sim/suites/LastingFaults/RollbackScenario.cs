using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A follower returns with an earlier copy of its directory, and so with less than it acknowledged.</summary>
internal static class RollbackScenario
{
    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var options = world.Choose("snapshots", 3) == 1
            ? new WorldOptions { Members = 3, SnapshotAfterBytes = 1, KeepEntries = 0 }
            : new WorldOptions { Members = 3 };
        var cluster = await ClusterSteps.StartAsync(world, options);
        var member = cluster.DrawAsked();
        if (member == cluster.Leader)
        {
            // The copy then has uncommitted entries, which the next leader replaces.
            cluster.Isolate(member);
            await Task.WhenAll([.. world.Repeat("uncommitted", 5).Select(_ => cluster.TryPutAsync(member, "lost"))]);
        }

        cluster.Kill(member);
        var copy = member.Machine.Disk.Copy();
        await cluster.SettleAsync();
        cluster.Start(member);
        await WriteAsync(cluster, "acknowledged", least: 1);
        if (member == cluster.Leader)
        {
            // Raft can't tolerate a lost vote, so only followers of a stable leader are rolled back.
            return;
        }

        cluster.Kill(member);
        cluster.Log($"the directory of {member.Name} is restored from the copy");
        member.Machine.RollBack(copy);
        await WriteAsync(cluster, "missed", least: 0);
        cluster.Start(member);
        await cluster.SettleAsync();
        AgreementCheck.Check(cluster.Host, compacts: false, cluster.Fail);

        // A snapshot may repair the member before the first heartbeat arrives.
        var isReported = member.Machine.Notes is { HasReportedLoss: true };
        var hasSnapshot = member.Machine.Node?.Stats.SnapshotsInstalled > 0;
        cluster.Require(isReported || hasSnapshot, Law.Reported, $"{member.Name} has not reported its loss");
    }

    private static async Task WriteAsync(ModeledCluster cluster, string key, int least)
    {
        foreach (var _ in cluster.World.Repeat(key, least + cluster.Draw.Below($"{key} puts", 3)))
        {
            await cluster.TryPutAsync(cluster.Elected, key);
        }

        await cluster.SettleAsync();
    }
}
