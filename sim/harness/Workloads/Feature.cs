namespace Vigil.Sim.Harness;

/// <summary>Something that only some workloads, or only some of their steps, have.</summary>
/// <param name="Site">The site of the choice that decides it. Corpus files name the sites.</param>
/// <param name="Percent">Its usual chance.</param>
/// <param name="DensePercent">Its chance in searches that must reach all code within seconds.</param>
internal sealed record Feature(string Site, int Percent, int DensePercent)
{
    /// <summary>A step applies to a range of keys.</summary>
    public static readonly Feature Ranges = new("range", 40, 40);

    /// <summary>A step applies to one of the <see cref="EdgeCaseKeys"/>.</summary>
    public static readonly Feature OddKeys = new("odd key", 4, 4);

    /// <summary>The next steps compact at a deletion, where etcd lost history (#18089 and #19179).</summary>
    public static readonly Feature CompactionAtDelete = new("compact at delete", 5, 5);

    /// <summary>The next steps start a watch behind a compaction, so that the watch must read its range.</summary>
    public static readonly Feature WatchBehindCompaction = new("behind compaction", 7, 7);

    /// <summary>The next steps follow a lease from its grant to its end.</summary>
    public static readonly Feature LeaseLives = new("life of a lease", 6, 6);

    /// <summary>See <see cref="WorldOptions.KnowsOneMember"/>.</summary>
    public static readonly Feature KnowsOneMember = new("knows one", 25, 25);

    /// <summary>See <see cref="WorldOptions.HasPeerSecret"/>.</summary>
    public static readonly Feature PeerSecret = new("peer secret", 40, 40);

    /// <summary>A quota that writes can exceed, with operators that list, raise and disarm alarms.</summary>
    public static readonly Feature Quota = new("quota", 8, 20);

    /// <summary>Hashes of the key-value history at earlier revisions.</summary>
    public static readonly Feature Hashes = new("hashes", 8, 20);

    /// <summary>Frequent automatic compaction while clients are running.</summary>
    public static readonly Feature AutoCompaction = new("keeps", 6, 15);

    /// <summary>Leases that are granted again with the ID of an earlier one.</summary>
    public static readonly Feature ReusedLeases = new("leases", 8, 20);

    /// <summary>Watches that are created again with the ID of an earlier one on the same stream.</summary>
    public static readonly Feature ReusedWatches = new("watches", 6, 20);

    /// <summary>Transactions that compare ranges and contain every kind of operation.</summary>
    public static readonly Feature Txns = new("txns", 15, 40);

    /// <summary>Checks of what servers report: status, members, leases, snapshots.</summary>
    public static readonly Feature Status = new("looks", 12, 40);

    /// <summary>Loss of a member after all faults were healed, during which the others must stay available.</summary>
    public static readonly Feature Losses = new("losses", 20, 40);

    /// <summary>A wrong membership change during such a loss.</summary>
    public static readonly Feature Mistakes = new("mistakes", 30, 50);

    /// <summary>Membership changes concurrent with leadership transfers, and members that return.</summary>
    public static readonly Feature MemberChanges = new("members", 10, 20);

    /// <summary>Users that cancel their calls.</summary>
    public static readonly Feature Cancellations = new("given up", 6, 20);

    /// <summary>Checks of the client library without faults.</summary>
    public static readonly Feature Probes = new("probes", 6, 15);

    /// <summary>Calls that pass through the JSON gateway.</summary>
    public static readonly Feature Gateway = new("gateway", 4, 10);

    /// <summary>Leases with checkpoints, which are renewed while the leader changes.</summary>
    public static readonly Feature Checkpoints = new("checkpoints", 6, 25);

    /// <summary>A member that an operator stops.</summary>
    public static readonly Feature Stops = new("stops", 10, 15);

    /// <summary>A member that is started without its directory while others are down.</summary>
    public static readonly Feature LostDirectories = new("lost directory", 8, 8);

    /// <summary><c>--force-new-cluster</c>, by mistake or after a majority was lost.</summary>
    public static readonly Feature ForcedClusters = new("forced", 8, 8);

    /// <summary>Allocations that fail while a member reads values from files.</summary>
    public static readonly Feature LowMemory = new("low memory", 8, 10);

    /// <summary>A member's defragmentation after values were overwritten and compacted.</summary>
    public static readonly Feature Defragmentations = new("defragments", 6, 15);

    /// <summary>A cluster has only the first fault, and briefly, so that all calls must succeed.</summary>
    public static readonly Feature ShortFault = new("one short fault", 5, 15);

    /// <summary>Reads by <c>RangeStream</c>.</summary>
    public static readonly Feature StreamedReads = new("streamed reads", 10, 10);

    /// <summary>Each <see cref="Tuning"/>, whose name is its site.</summary>
    public static readonly Feature Tunings = new("", 5, 20);

    /// <summary>Each of three points at which work stalls, while a fault strikes and requests arrive.</summary>
    public static readonly Feature Points = new("on", 10, 40);
}
