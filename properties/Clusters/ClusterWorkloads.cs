using FsCheck;
using FsCheck.Fluent;
using Vigil.Properties.Support;
using Vigil.Sim.Harness;

namespace Vigil.Properties.Clusters;

/// <summary>The workloads of the sweeps of clusters, with the faults that a property is about.</summary>
internal static class ClusterWorkloads
{
    private static readonly Gen<Workload> Any =
        Combinators.Drawn(static random => WorkloadProfile.OfCluster(3, 5).Draw(random.Choices));

    /// <summary>The leader fails or moves during watched writes.</summary>
    public static Gen<Workload> LeaderChanges { get; } = Any.Select(static workload => workload with
    {
        Clients =
        [
            .. workload.Clients.Select((client, i) => new ClientScript(
                [new WatchStep(0, workload.World.Keys, i) { ProgressNotify = i % 2 == 0 }, .. client.Steps])),
        ],
        Faults =
        [
            Fault(FaultKind.SilentRestart, 100, 3_000),
            .. workload.Faults,
            Fault(FaultKind.PeerPartition, 100, 20_000),
            Fault(FaultKind.LeaderMove, 50, 0),
        ],
    });

    /// <summary>All members repeatedly crash at once.</summary>
    public static Gen<Workload> PowerCuts { get; } = Any.Select(static workload => workload with
    {
        Faults =
        [
            Fault(FaultKind.PowerCut, 150, 500),
            .. workload.Faults,
            Fault(FaultKind.PowerCut, 200, 500),
            Fault(FaultKind.Restart, 100, 500),
            Fault(FaultKind.PowerCut, 100, 500),
        ],
    });

    /// <summary>Members are replaced, and new ones need a snapshot.</summary>
    public static Gen<Workload> MemberChanges { get; } = Any.Select(static workload => workload with
    {
        World = workload.World with { SnapshotAfterBytes = 300, KeepEntries = 0, ChunkBytes = 64 },
        Faults =
        [
            Fault(FaultKind.MemberChange, 100, 0) with { Overlaps = true },
            Fault(FaultKind.PeerReset, 30, 0),
            .. workload.Faults,
            Fault(FaultKind.MemberChange, 50, 0),
        ],
    });

    private static FaultStep Fault(FaultKind kind, int after, int lastsMs) =>
        new(kind, FaultStep.Server, after, lastsMs) { Member = FaultStep.Leader, WaitsMs = 3_000 };
}
