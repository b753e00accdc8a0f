namespace Vigil.Sim.Harness.Workloads;

/// <summary>The percentage of workloads to which each of the rarer features is added.</summary>
public sealed record AdditionShares
{
    /// <summary>High percentages for all features, for scoring runs that have only seconds for each mutant.</summary>
    public static AdditionShares Dense { get; } = new()
    {
        Quota = 20,
        Hashes = 20,
        AutoCompaction = 15,
        Leases = 20,
        Watches = 20,
        Txns = 40,
        Status = 40,
        Losses = 40,
        Mistakes = 50,
        Members = 20,
        Cancellations = 20,
        Probes = 15,
        Checkpoints = 25,
        Tunings = 20,
        Points = 40,
        ShortFaults = 15,
        Gateway = 10,
        Stops = 15,
        LowMemory = 10,
        Defragmentations = 15,
    };

    /// <summary>A quota that writes can exceed, with operators that list, raise and disarm alarms.</summary>
    public int Quota { get; init; } = 8;

    /// <summary>Hashes of the key-value history at earlier revisions.</summary>
    public int Hashes { get; init; } = 8;

    /// <summary>Frequent automatic compaction while clients are running.</summary>
    public int AutoCompaction { get; init; } = 6;

    /// <summary>Leases that are granted again with the ID of an earlier one.</summary>
    public int Leases { get; init; } = 8;

    /// <summary>Watches that are created again with the ID of an earlier one on the same stream.</summary>
    public int Watches { get; init; } = 6;

    /// <summary>Transactions that compare ranges and contain every kind of operation.</summary>
    public int Txns { get; init; } = 15;

    /// <summary>Checks of what servers report: status, members, leases, snapshots.</summary>
    public int Status { get; init; } = 12;

    /// <summary>
    /// Loss of one member after all faults were healed, during which the others must stay available. Clusters only.
    /// </summary>
    public int Losses { get; init; } = 20;

    /// <summary>
    /// A wrong membership change while a member is lost: the percentage of the workloads with such a loss.
    /// </summary>
    public int Mistakes { get; init; } = 30;

    /// <summary>
    /// Membership changes concurrent with leadership transfers, and members that return. Clusters only.
    /// </summary>
    public int Members { get; init; } = 10;

    /// <summary>Users that cancel their calls.</summary>
    public int Cancellations { get; init; } = 6;

    /// <summary>Checks of the client library without faults.</summary>
    public int Probes { get; init; } = 6;

    /// <summary>Calls that pass through the JSON gateway.</summary>
    public int Gateway { get; init; } = 4;

    /// <summary>Leases with checkpoints, which are renewed while the leader changes. Clusters only.</summary>
    public int Checkpoints { get; init; } = 6;

    /// <summary>Members that are stopped. Clusters only.</summary>
    public int Stops { get; init; } = 10;

    /// <summary>A member that is started without its directory while others are down. Clusters only.</summary>
    public int LostDirectories { get; init; } = 8;

    /// <summary><c>--force-new-cluster</c>, by mistake or after a majority was lost. Clusters only.</summary>
    public int ForcedClusters { get; init; } = 8;

    /// <summary>Allocations that fail while values are read from files. Clusters only.</summary>
    public int LowMemory { get; init; } = 8;

    /// <summary>A defragmentation after values were overwritten and compacted. Clusters only.</summary>
    public int Defragmentations { get; init; } = 6;

    /// <summary>Only the first fault, and briefly, so that all calls must succeed. Clusters only.</summary>
    public int ShortFaults { get; init; } = 5;

    /// <summary>Reads by <c>RangeStream</c>.</summary>
    public int StreamedReads { get; init; } = 10;

    /// <summary>Each <see cref="Tuning"/>.</summary>
    public int Tunings { get; init; } = 5;

    /// <summary>Each of three points at which work stalls, while a fault strikes and requests arrive.</summary>
    public int Points { get; init; } = 10;
}
