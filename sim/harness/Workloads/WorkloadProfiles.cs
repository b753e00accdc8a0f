namespace Vigil.Sim.Harness;

/// <summary>The table of workloads: those of the conformance check, and the scopes of the suites.</summary>
/// <remarks>
/// The empty name is a suite's default scope. No scope is narrower than what an engineer would configure to test that
/// area: the kinds and durations of faults, small snapshots, many leases.
/// </remarks>
internal static class WorkloadProfiles
{
    /// <summary>The scope in which rare features are frequent. The coverage-guided search uses it.</summary>
    public const string DenseScope = "Dense";

    /// <summary>The scope of <see cref="Reconnects"/>.</summary>
    public const string ReconnectScope = nameof(Reconnects);

    /// <summary>One in-memory server, with every kind of step, option and fault.</summary>
    public static readonly WorkloadProfile Server = new();

    /// <summary>The same for clusters of one, three and five members.</summary>
    public static readonly WorkloadProfile Clusters = WorkloadProfile.OfCluster(3, 1, 5);

    /// <summary>Two clients with short scripts, and only the listed steps, options and faults.</summary>
    private static readonly WorkloadProfile Short = new()
    {
        Clients = (2, 2),
        StepKindPercent = 100,
        PercentOf = static _ => 0,
        Faults = FaultOptions.None with
        {
            OnPercent = 100,
            OverlapPercent = 0,
            ServerPercent = 0,
            DurationsMs = [5, 500, 40_000],
        },
    };

    /// <summary>Watches lose their connections. Small buffers and windows make them catch up from history.</summary>
    public static readonly WorkloadProfile GapFreeWatches = Short with
    {
        Worlds = Worlds([1024, 1, 2], size => new() { Keys = 3, BufferEventsMax = size, BatchEventsMax = size }),
        Scripts = [new(1, 6, First: ShortSteps.SlowWatch), new(3, 10)],
        Steps =
        [
            new(6, ShortSteps.Put),
            new(1, ShortSteps.DeleteRange(prevKv: false)),
            new(2, ShortSteps.PutSeveral),
            new(1, ShortSteps.SlowWatch),
        ],
        Faults = Short.Faults with
        {
            Kinds = [FaultKind.Reset, FaultKind.Restart, FaultKind.SilentRestart, FaultKind.Partition],
            StepsMin = 1,
            StepsMax = 3,
            MaxAfter = 41,
        },
    };

    /// <summary>Watches and reads start near the compacted revision, and compactions overtake slow watches.</summary>
    public static readonly WorkloadProfile CompactionErrors = Short with
    {
        Worlds = Worlds([1024, 1], size => new() { Keys = 2, BufferEventsMax = size, SyncRevisionsMax = size }),
        Scripts = [new(5, 12)],
        Steps =
        [
            new(6, ShortSteps.Put),
            new(1, ShortSteps.Delete),
            new(3, ShortSteps.Compact),
            new(2, ShortSteps.GetEarlier),
            new(3, ShortSteps.WatchEarlier),
        ],
        Faults = Short.Faults with { Kinds = [FaultKind.Reset, FaultKind.Partition], StepsMax = 2, MaxAfter = 61 },
    };

    /// <summary>Clients read, write and compare the same keys, and some responses are lost.</summary>
    public static readonly WorkloadProfile LinearizableRevisions = Short with
    {
        Worlds = [new() { Keys = 3 }, new() { Keys = 3 }, new() { Keys = 3, Latencies = 4 }],
        Clients = (2, 3),
        Scripts = [new(2, 7)],
        Steps =
        [
            new(4, ShortSteps.Exchange),
            new(3, ShortSteps.Get),
            new(1, ShortSteps.DeleteRange(prevKv: true)),
            new(2, ShortSteps.Txn),
            new(1, ShortSteps.WatchFromNow),
        ],
        Faults = Short.Faults with
        {
            Kinds = [FaultKind.Reset, FaultKind.Restart, FaultKind.BlockResponses, FaultKind.Pause],
            StepsMax = 3,
            MaxAfter = 41,
        },
    };

    /// <summary>Watches lose their connections repeatedly. A think time lets them resume between the faults.</summary>
    public static readonly WorkloadProfile Reconnects = Short with
    {
        Worlds = [.. GapFreeWatches.Worlds.Select(static world => world with { ThinksMs = 100 })],
        Scripts = [new(4, 7, First: ShortSteps.Watch)],
        Steps =
        [
            new(8, ShortSteps.Put),
            new(2, (_, _, _) => new TxnStep(0, TxnCondition.None, [0, 1], [], Reads: false)),
            new(1, (_, _, _) => new DeleteStep(0, 3, PrevKv: false)),
            new(1, (draw, _, _) => new CompactStep(draw.Random.Below("keeps", 3))),
        ],
        Faults = Short.Faults with
        {
            Kinds = [FaultKind.Reset, FaultKind.Reset, FaultKind.Restart, FaultKind.Restart, FaultKind.SilentRestart],
            StepsMin = 2,
            StepsMax = 4,
            MaxAfter = 12,
            WaitsMs = [100, 200],
            DurationsMs = [5],
        },
    };

    /// <summary>The workloads of any of the three main properties.</summary>
    public static readonly WorkloadProfile AnyProperty =
        new() { Mix = [GapFreeWatches, CompactionErrors, LinearizableRevisions] };

    private static readonly WorkloadProfile LongScripts = new() { Scripts = [new(1, 30)] };
    private static readonly WorkloadProfile NoFaults = LongScripts with { Faults = FaultOptions.None };
    private static readonly FaultKind[] Partitions = [FaultKind.PeerPartition, FaultKind.PeerDeaf];

    /// <summary>The scopes of the suite Properties.</summary>
    public static readonly Dictionary<string, WorkloadProfile> OfProperties = new()
    {
        [""] = AnyProperty,
        ["AllOptions"] = AnyProperty with { HasAllOptions = true },
        [nameof(CompactionErrors)] = CompactionErrors,
        [nameof(GapFreeWatches)] = GapFreeWatches,
        [nameof(LinearizableRevisions)] = LinearizableRevisions,
    };

    /// <summary>The scopes of the suite Server.</summary>
    public static readonly Dictionary<string, WorkloadProfile> OfServer = new()
    {
        [""] = Server,
        ["AutoCompaction"] = LongScripts.With(Feature.AutoCompaction, 100),
        [DenseScope] = Server.Densely(),
        ["Hashes"] = NoFaults.With(Feature.Hashes, 100),
        [nameof(LongScripts)] = LongScripts,
        ["ManyLeases"] = Server.With(Feature.LeaseLives, 60),
        [nameof(NoFaults)] = NoFaults,
        ["Preempted"] = Server with { Preempts = true },
        ["Probes"] = Server.With(Feature.Probes, 100),
        ["Quotas"] = LongScripts.With(Feature.Quota, 100),
        ["RawStreams"] = Server.With(Feature.ReusedWatches, 100),
        ["RawStreamsWithoutFaults"] = Server.With(Feature.ReusedWatches, 100) with { Faults = FaultOptions.None },
        [ReconnectScope] = Reconnects,
        ["Resets"] = LongScripts with { Faults = new() { Kinds = [FaultKind.Reset], OnPercent = 100, StepsMax = 8 } },
        ["Txns"] = Server.With(Feature.Txns, 100),
    };

    /// <summary>The scopes of the suite Clusters.</summary>
    public static readonly Dictionary<string, WorkloadProfile> OfClusters = new()
    {
        [""] = Clusters,
        ["CrashesOfOneMember"] =
            Under(100, 500, FaultKind.PowerCut, FaultKind.Restart, FaultKind.SlowDisk) with { Members = [1] },
        [DenseScope] = WorkloadProfile.OfCluster(3, 1, 5, 2).Densely(),
        ["ForcedClusters"] = WorkloadProfile.OfCluster(3).With(Feature.ForcedClusters, 100),
        ["FrozenLeaders"] = Under(100, 8_000, FaultKind.LeaderMove, FaultKind.FrozenDisk).With(Feature.LeaseLives, 90),
        ["HangingDisks"] = Under(70, 20_000, FaultKind.HangingDisk),
        ["HostilePeers"] = Under(40, 500, FaultKind.HostilePeer).With(Feature.PeerSecret, 0),
        ["HostilePeersWithSecret"] = Under(40, 500, FaultKind.HostilePeer).With(Feature.PeerSecret, 100),
        ["LeaseCheckpoints"] = WorkloadProfile.OfCluster(3).With(Feature.Checkpoints, 100),
        ["MemberChanges"] = Clusters.With(Feature.MemberChanges, 100),
        [nameof(Partitions)] = Under(40, 20_000, Partitions).With(Feature.KnowsOneMember, 75),
        ["Pauses"] =
            Under(100, 16_000, FaultKind.Pause).With(Feature.KnowsOneMember, 75) with { Scripts = [new(1, 20)] },
        ["PowerCuts"] = Under(40, 500, FaultKind.PowerCut),
        ["SlowMembers"] = Under(40, 20_000, FaultKind.SlowDisk, FaultKind.SlowProcess),
        ["SlowPromotions"] = Under(0, 20_000, FaultKind.LeaderMove, FaultKind.SlowProcess, FaultKind.SlowDisk)
            .With(Feature.LeaseLives, 90),
        ["Snapshots"] = Clusters with { HasSmallSnapshots = true },
        ["SnapshotsAndCrashes"] = SnapshotsUnder(40, 500, FaultKind.PowerCut, FaultKind.Restart),
        ["SnapshotsAndFailingDisks"] = SnapshotsUnder(40, 20_000, FaultKind.FailingDisk),
        ["SnapshotsAndPartitions"] = SnapshotsUnder(0, 6_000, Partitions).With(Feature.KnowsOneMember, 75),
        ["SnapshotsAndRawStreams"] =
            SnapshotsUnder(0, 20_000, Partitions).With(Feature.KnowsOneMember, 0).With(Feature.ReusedWatches, 100),
        ["SnapshotsAndSlowDisks"] =
            SnapshotsUnder(40, 20_000, FaultKind.SlowDisk, FaultKind.FrozenDisk, FaultKind.PeerPartition),
    };

    /// <summary>The environment for each size, with the default and with the smallest flow-control window.</summary>
    private static WorldOptions[] Worlds(int[] sizes, Func<int, WorldOptions> ofSize) =>
        [.. sizes.Select(ofSize).SelectMany(static world => new[] { world, world with { WindowBytes = 1 } })];

    private static WorkloadProfile SnapshotsUnder(int leaderPercent, int lastsMs, params FaultKind[] kinds) =>
        Under(leaderPercent, lastsMs, kinds) with { HasSmallSnapshots = true };

    /// <summary>Three members with many faults of a few kinds.</summary>
    private static WorkloadProfile Under(int leaderPercent, int lastsMs, params FaultKind[] kinds) =>
        WorkloadProfile.OfCluster(3) with
        {
            Faults = FaultOptions.Cluster with
            {
                Kinds = kinds,
                OnPercent = 100,
                StepsMax = 8,
                DurationsMs = [lastsMs],
                LeaderPercent = leaderPercent,
            },
        };
}
