using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Mutation;

/// <summary>
/// The scopes in which mutants are searched for; some need the specific situations in which they show. No scope is
/// narrower than what an engineer would configure to test that area: the kinds and durations of faults, small
/// snapshots, many leases.
/// </summary>
internal static class MutantScopes
{
    /// <summary>A single server with longer client scripts.</summary>
    private static readonly WorkloadScope Long = new() { StepsMax = 30 };

    /// <summary>Returns the scope in which to search for a mutant.</summary>
    /// <param name="name">The mutant's name.</param>
    /// <param name="isOfCluster">Whether the mutant needs a cluster.</param>
    public static WorkloadScope For(string name, bool isOfCluster) => name switch
    {
        "ForgetAtRebuild" or "RenewWhatWasFound" =>
            new WorkloadScope { LivesPercent = 60 },
        "CheckRevisionLate" => Long with { Added = new AdditionShares { AutoCompaction = 100 } },
        "HashUnscrubbed" =>
            Long with { Faults = FaultOptions.None, Added = new AdditionShares { Hashes = 100 } },
        "LimitBeforeSort" => Long with { Faults = FaultOptions.None },
        "JsonNumberAsDouble" => Long with { Added = new AdditionShares { Gateway = 100 } },
        "CountOwnWrites" => new WorkloadScope { Added = new AdditionShares { Txns = 100 } },
        "CutUnmarked" or "PruneByOwnEnd" => Long,
        "ForgetZeroAtRefusal" =>
            new WorkloadScope { Added = new AdditionShares { Watches = 100 } },
        "DeferUntilEvents" =>
            new WorkloadScope
            {
                Faults = FaultOptions.None,
                Added = new AdditionShares { Watches = 100 },
            },
        "ResumeAtProgress" =>
            Long with { Faults = new FaultOptions { Kinds = [FaultKind.Reset], OnPercent = 100, StepsMax = 8 } },
        "SendBeforeSync" => Under(40, 500, FaultKind.PowerCut),
        "ReadByLease" =>
            Under(100, 16_000, FaultKind.Pause) with { KnowsOnePercent = 75, StepsMax = 20 },
        "ReadBeforeApplied" => Under(40, 20_000, FaultKind.SlowDisk, FaultKind.SlowProcess),
        "TrustTerms" or "TrustEntries" or "TrustSnapshots"
            or "TrustRoles" or "TrustSenders" =>
            Under(40, 500, FaultKind.HostilePeer) with { PeerSecretPercent = 0 },
        "TrustAnyProof" or "TrustReplay" =>
            Under(40, 500, FaultKind.HostilePeer) with { PeerSecretPercent = 100 },
        "ExpireInLoop" => Under(70, 20_000, FaultKind.HangingDisk),
        "EndBeforePromotion" =>
            Under(0, 20_000, FaultKind.LeaderMove, FaultKind.SlowProcess, FaultKind.SlowDisk) with
            {
                LivesPercent = 90,
            },
        "RenewWithoutEntry" or "TrustOlderLeader" =>
            WorkloadScope.OfCluster(3) with { Added = new AdditionShares { Checkpoints = 100 } },
        "CampaignUnapplied" or "WaitInSilence" =>
            WorkloadScope.Clusters with { Added = new AdditionShares { Members = 100 } },
        "KeepStoreAtInstall" or "RewindAtInstall"
            or "LoseAtInstall" or "PassAtInstall" =>
            WithSnapshots(Under(0, 6_000, FaultKind.PeerPartition, FaultKind.PeerDeaf)) with { KnowsOnePercent = 75 },
        "ForgetFutureAtInstall" =>
            WithSnapshots(Under(0, 20_000, FaultKind.PeerPartition, FaultKind.PeerDeaf)) with
            {
                KnowsOnePercent = 0,
                Added = new AdditionShares { Watches = 100 },
            },
        "SaveAhead" or "SkipLeadingTombstone"
            or "RevisionFromKeys" =>
            WithSnapshots(Under(40, 500, FaultKind.PowerCut, FaultKind.Restart)),
        "KeepValueFiles" or "KeepGarbage" or "ForgetDeadBits" => WithSnapshots(WorkloadScope.Clusters),
        "IgnorePins" or "ShareDeadBits" =>
            WithSnapshots(Under(40, 20_000, FaultKind.SlowDisk, FaultKind.FrozenDisk, FaultKind.PeerPartition)),
        "TrustValues" => WithSnapshots(Under(40, 20_000, FaultKind.FailingDisk)),
        "ApplyUnsynced" =>
            Under(100, 500, 1, FaultKind.PowerCut, FaultKind.Restart, FaultKind.SlowDisk),
        "ServeAtLeaderLoss" =>
            Under(40, 20_000, FaultKind.PeerPartition, FaultKind.PeerDeaf) with { KnowsOnePercent = 75 },
        "EndAsOldLeader" =>
            Under(100, 8_000, FaultKind.LeaderMove, FaultKind.FrozenDisk) with { LivesPercent = 90 },
        "KeepLeaderless" =>
            WorkloadScope.Clusters with { Added = new AdditionShares { Losses = 100 } },
        "CountSilent" or "ReuseHealthCheck" =>
            WorkloadScope.OfCluster(3) with { Added = new AdditionShares { Losses = 100, Mistakes = 100 } },
        "ListBeforeApplied" =>
            WorkloadScope.Clusters with { Added = new AdditionShares { Members = 100 } },
        "MistakeCancel" => new WorkloadScope { Added = new AdditionShares { Cancellations = 100 } },
        "ShareNever" => new WorkloadScope { Added = new AdditionShares { Probes = 100 } },
        _ => isOfCluster ? WorkloadScope.Clusters : new WorkloadScope(),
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
