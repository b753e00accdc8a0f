using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Suites;

/// <summary>
/// The named scopes of the suites Server and Clusters; the empty name is the default. No scope is narrower than
/// what an engineer would configure to test that area: the kinds and durations of faults, small snapshots, many leases.
/// </summary>
internal static class WorkloadScopes
{
    /// <summary>The scope in which rare features are frequent. The coverage-guided search uses it.</summary>
    public const string Dense = nameof(Dense);

    private static readonly WorkloadScope LongScripts = new() { StepsMax = 30 };

    /// <summary>The scopes of one server.</summary>
    public static IReadOnlyDictionary<string, WorkloadScope> OfServer { get; } = new Dictionary<string, WorkloadScope>
    {
        [""] = new(),
        ["AutoCompaction"] = LongScripts with { Added = new() { AutoCompaction = 100 } },
        [Dense] = new() { Added = AdditionShares.Dense },
        ["Hashes"] = LongScripts with { Faults = FaultOptions.None, Added = new() { Hashes = 100 } },
        ["LongScripts"] = LongScripts,
        ["ManyLeases"] = new() { LivesPercent = 60 },
        ["NoFaults"] = LongScripts with { Faults = FaultOptions.None },
        ["Probes"] = new() { Added = new() { Probes = 100 } },
        ["Quotas"] = LongScripts with { Added = new() { Quota = 100 } },
        ["RawStreams"] = new() { Added = new() { Watches = 100 } },
        ["RawStreamsWithoutFaults"] = new() { Faults = FaultOptions.None, Added = new() { Watches = 100 } },
        ["Resets"] = LongScripts with { Faults = new() { Kinds = [FaultKind.Reset], OnPercent = 100, StepsMax = 8 } },
        ["Txns"] = new() { Added = new() { Txns = 100 } },
    };

    /// <summary>The scopes of clusters.</summary>
    public static IReadOnlyDictionary<string, WorkloadScope> OfClusters { get; } = new Dictionary<string, WorkloadScope>
    {
        [""] = WorkloadScope.Clusters,
        ["CrashesOfOneMember"] = Under(100, 500, 1, FaultKind.PowerCut, FaultKind.Restart, FaultKind.SlowDisk),
        [Dense] = WorkloadScope.OfCluster(3, 1, 5, 2) with { Added = AdditionShares.Dense },
        ["ForcedClusters"] = WorkloadScope.OfCluster(3) with { Added = new() { ForcedClusters = 100 } },
        ["FrozenLeaders"] = Under(100, 8_000, FaultKind.LeaderMove, FaultKind.FrozenDisk) with { LivesPercent = 90 },
        ["HangingDisks"] = Under(70, 20_000, FaultKind.HangingDisk),
        ["HostilePeers"] = Under(40, 500, FaultKind.HostilePeer) with { PeerSecretPercent = 0 },
        ["HostilePeersWithSecret"] = Under(40, 500, FaultKind.HostilePeer) with { PeerSecretPercent = 100 },
        ["LeaseCheckpoints"] = WorkloadScope.OfCluster(3) with { Added = new() { Checkpoints = 100 } },
        ["MemberChanges"] = WorkloadScope.Clusters with { Added = new() { Members = 100 } },
        ["Partitions"] = Under(40, 20_000, FaultKind.PeerPartition, FaultKind.PeerDeaf) with { KnowsOnePercent = 75 },
        ["Pauses"] = Under(100, 16_000, FaultKind.Pause) with { KnowsOnePercent = 75, StepsMax = 20 },
        ["PowerCuts"] = Under(40, 500, FaultKind.PowerCut),
        ["SlowMembers"] = Under(40, 20_000, FaultKind.SlowDisk, FaultKind.SlowProcess),
        ["SlowPromotions"] =
            Under(0, 20_000, FaultKind.LeaderMove, FaultKind.SlowProcess, FaultKind.SlowDisk) with
            {
                LivesPercent = 90,
            },
        ["Snapshots"] = WithSnapshots(WorkloadScope.Clusters),
        ["SnapshotsAndCrashes"] = WithSnapshots(Under(40, 500, FaultKind.PowerCut, FaultKind.Restart)),
        ["SnapshotsAndFailingDisks"] = WithSnapshots(Under(40, 20_000, FaultKind.FailingDisk)),
        ["SnapshotsAndPartitions"] =
            WithSnapshots(Under(0, 6_000, FaultKind.PeerPartition, FaultKind.PeerDeaf)) with { KnowsOnePercent = 75 },
        ["SnapshotsAndRawStreams"] =
            WithSnapshots(Under(0, 20_000, FaultKind.PeerPartition, FaultKind.PeerDeaf)) with
            {
                KnowsOnePercent = 0,
                Added = new() { Watches = 100 },
            },
        ["SnapshotsAndSlowDisks"] =
            WithSnapshots(Under(40, 20_000, FaultKind.SlowDisk, FaultKind.FrozenDisk, FaultKind.PeerPartition)),
    };

    /// <summary>
    /// Makes members snapshot often and keep few log entries, so that a lagging follower is sent a snapshot.
    /// </summary>
    private static WorkloadScope WithSnapshots(WorkloadScope scope) =>
        scope with { SnapshotSizes = [300, 1500], Kept = [0, 4] };

    private static WorkloadScope Under(int leaderPercent, int lastsMs, params IReadOnlyList<FaultKind> kinds) =>
        Under(leaderPercent, lastsMs, 3, kinds);

    private static WorkloadScope Under(
        int leaderPercent, int lastsMs, int members, params IReadOnlyList<FaultKind> kinds)
    {
        var scope = WorkloadScope.OfCluster(members);
        var faults = scope.Faults with
        {
            Kinds = kinds,
            OnPercent = 100,
            StepsMax = 8,
            DurationsMs = [lastsMs],
            LeaderPercent = leaderPercent,
        };
        return scope with { Faults = faults };
    }
}
