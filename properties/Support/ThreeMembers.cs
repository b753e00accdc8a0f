using FsCheck;
using FsCheck.Fluent;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Support;

/// <summary>Runs the cases of a property on a cluster of three durable members whose leader changes.</summary>
internal static class ThreeMembers
{
    /// <summary>The most writes in a burst. The members send heartbeats while clients pause.</summary>
    public const int MaxBurst = 20;

    private const int Members = 3;

    /// <summary>The leader crashes, is partitioned for longer than an election takes, or hands over.</summary>
    private static readonly Gen<FaultStep> LeaderChange =
        from kind in Gen.Elements(FaultKind.Restart, FaultKind.Restart, FaultKind.PeerPartition, FaultKind.LeaderMove)
        from waitsMs in Gen.Elements(100, 500, 1_000)
        from afterSteps in Gen.Choose(0, 40)
        select new FaultStep(kind, FaultStep.Server, afterSteps, LastsMs: 6_000)
        {
            Member = FaultStep.Leader,
            WaitsMs = waitsMs,
        };

    /// <summary>After the first election, a client's connections break, so its watches change members.</summary>
    private static readonly Gen<IEnumerable<FaultStep>> Failover =
        from waitsMs in Gen.Elements(3_500, 4_500)
        select Enumerable.Range(0, Members).Select(member => new FaultStep(FaultKind.Reset, 0, After: 0, LastsMs: 0)
        {
            Member = member,
            WaitsMs = member == 0 ? waitsMs : 0,
        });

    /// <summary>
    /// Keeps the faults and settings of each case, and adds leader changes. Clients run their scripts twice, with
    /// pauses, so that they span the elections. In some cases, a member that falls behind needs a snapshot.
    /// </summary>
    public static Gen<Case> OnThreeMembers(this Gen<Case> cases) =>
        from test in cases
        from failover in Failover
        from leaderChanges in LeaderChange.Between(1, 2)
        from requiresLeader in Gen.Elements(false, true)
        from hasShortLog in Gen.Elements(false, true)
        let cluster = test.Workload.World with { Members = Members, ThinksMs = 750, RequiresLeader = requiresLeader }
        let world = hasShortLog ? cluster with { SnapshotAfterBytes = 100, KeepEntries = 0 } : cluster
        let scripts = test.Workload.Clients.Select(client => new ClientScript([.. client.Steps, .. client.Steps]))
        let faults = failover.Concat(leaderChanges).Concat(test.Workload.Faults)
        select test with { Workload = new Workload(world, [.. scripts], [.. faults]) };
}
