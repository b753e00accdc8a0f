using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Support;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Properties.Clusters;

/// <summary>Workloads in which the leader fails or moves during watched writes.</summary>
public static class LeaderChanges
{
    public static Arbitrary<Workload> Arbitrary() => ClusterFocus.On(workload => workload with
    {
        Clients =
        [
            .. workload.Clients.Select((client, i) =>
                Focus.Prepend(client, new WatchStep(0, workload.World.Keys, i) { ProgressNotify = i % 2 == 0 })),
        ],
        Faults =
        [
            Fault(FaultKind.SilentRestart, 100, 3_000),
            .. workload.Faults,
            Fault(FaultKind.PeerPartition, 100, 20_000),
            Fault(FaultKind.LeaderMove, 50, 0),
        ],
    });

    internal static FaultStep Fault(FaultKind kind, int after, int lastsMs) =>
        new(kind, FaultStep.Server, after, lastsMs) { Member = FaultStep.Leader, WaitsMs = 3_000 };
}

/// <summary>Workloads in which all members repeatedly crash at once.</summary>
public static class PowerCuts
{
    public static Arbitrary<Workload> Arbitrary() => ClusterFocus.On(workload => workload with
    {
        Faults =
        [
            LeaderChanges.Fault(FaultKind.PowerCut, 150, 500),
            .. workload.Faults,
            LeaderChanges.Fault(FaultKind.PowerCut, 200, 500),
            LeaderChanges.Fault(FaultKind.Restart, 100, 500),
            LeaderChanges.Fault(FaultKind.PowerCut, 100, 500),
        ],
    });
}

/// <summary>Workloads in which members are replaced, and new ones need a snapshot.</summary>
public static class MemberChanges
{
    public static Arbitrary<Workload> Arbitrary() => ClusterFocus.On(workload => workload with
    {
        World = workload.World with { SnapshotAfterBytes = 300, KeepEntries = 0, ChunkBytes = 64 },
        Faults =
        [
            LeaderChanges.Fault(FaultKind.MemberChange, 100, 0) with { Overlaps = true },
            LeaderChanges.Fault(FaultKind.PeerReset, 30, 0),
            .. workload.Faults,
            LeaderChanges.Fault(FaultKind.MemberChange, 50, 0),
        ],
    });
}

/// <summary>Turns any workload into a focused one for clusters.</summary>
internal static class ClusterFocus
{
    public static Arbitrary<Workload> On(Func<Workload, Workload> focus) => Arb.From(
        Gen.Choose(int.MinValue, int.MaxValue).Select(seed => focus(WorkloadGenerator.Draw(
            new ChoiceStream(new RandomWalk(unchecked((uint)seed))), WorkloadScope.OfCluster(3, 5)))),
        WorkloadShrinks.Of);
}
