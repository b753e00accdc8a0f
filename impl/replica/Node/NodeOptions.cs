using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>The configuration of a node.</summary>
internal sealed record NodeOptions
{
    private static readonly TimeSpan Never = TimeSpan.FromDays(10_000);

    /// <summary>The interval of Raft's ticks and of a leader's heartbeats. Above zero.</summary>
    public TimeSpan TickInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The minimum number of ticks without a leader before a follower campaigns. At least 2.</summary>
    public int ElectionTicks { get; init; } = 10;

    /// <summary>The maximum number of waiting proposals; more are refused as too many requests. At least 1.</summary>
    public int MaxProposals { get; init; } = 5000;

    /// <summary>
    /// The maximum number of reads that wait for the loop; more are refused as too many requests. At least 1.
    /// </summary>
    public int MaxReads { get; init; } = 50_000;

    /// <summary>
    /// The maximum number of messages from other members that wait for the loop; more are dropped, as on any network.
    /// At least 1.
    /// </summary>
    public int MaxMessages { get; init; } = 100_000;

    /// <summary>
    /// The bytes of log or of values after which a snapshot is taken, unless the last manifest was larger. At least 1.
    /// </summary>
    public long SnapshotAfterBytes { get; init; } = 16 << 20;

    /// <summary>
    /// The number of entries after which a snapshot is taken even if their size is below
    /// <see cref="SnapshotAfterBytes"/>, unless the last manifest was larger than they are. At least 1; null for no
    /// such limit.
    /// </summary>
    public long? SnapshotAfterEntries { get; init; }

    /// <summary>
    /// The number of entries before a snapshot that are kept, for members that are slightly behind. At least 0.
    /// </summary>
    public int KeepEntries { get; init; } = 5000;

    /// <summary>
    /// The most bytes of entries before a snapshot that are kept: they are in memory, beside the state. At least 0.
    /// </summary>
    internal long KeepBytes { get; init; } = 16 << 20;

    /// <summary>The most bytes of entries that a leader keeps for a follower that is behind.</summary>
    internal long MaxCatchUpBytes { get; init; } = 256 << 20;

    /// <summary>The bytes of entries that a leader keeps for a follower within <see cref="KeepEntries"/>.</summary>
    internal long BurstLagBytes => Math.Min(MaxCatchUpBytes, 4 * KeepBytes);

    /// <summary>The size of the chunks in which a snapshot is sent to another member, in bytes. At least 1.</summary>
    public int ChunkBytes { get; init; } = 1 << 20;

    /// <summary>
    /// The approximate bytes of entries that one iteration of the loop applies; the next one continues. At least 1.
    /// </summary>
    public long AppliedBytesMax { get; init; } = 16 << 20;

    /// <summary>
    /// How often this member compares its content with that of the others, in addition to once at its start; zero for
    /// never. A member that differs from a majority stops.
    /// </summary>
    public TimeSpan CorruptCheckInterval { get; init; }

    /// <summary>Whether this member compares its data with the other members' data.</summary>
    public bool ComparesData => CorruptCheckInterval > TimeSpan.Zero;

    /// <summary>
    /// Whether changes of the voters are refused unless a majority could write after them; like etcd's
    /// <c>--strict-reconfig-check</c>.
    /// </summary>
    public bool StrictReconfigCheck { get; init; } = true;

    /// <summary>The number of learners from which on no more are added.</summary>
    public int LearnersMax { get; init; } = 1;

    /// <summary>
    /// The time that a new leader leaves a lease at least, besides an election time-out, unless its TTL is shorter.
    /// Only longer leases have checkpoints. The same on all members.
    /// </summary>
    public TimeSpan LeaseGrace { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often the leader writes the time left of long leases to the log: as often as etcd.</summary>
    public TimeSpan LeaseCheckpointInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How a linearizable read confirms that the leader still leads.</summary>
    public ReadMode ReadMode { get; init; }

    /// <summary>The minimum time without a leader before a follower campaigns.</summary>
    public TimeSpan ElectionTimeout => ElectionTicks * TickInterval;

    /// <summary>The time-out of a request: like etcd's, 5 s and two election time-outs.</summary>
    public TimeSpan RequestTimeout => IsStandalone ? Never : TimeSpan.FromSeconds(5) + (2 * ElectionTimeout);

    /// <summary>The time without an iteration of the loop after which the member reports no leader.</summary>
    public TimeSpan StallTimeout => IsStandalone ? Never : ElectionTimeout;

    /// <summary>Whether there can be no other member to fail over to. Requests then wait for a slow disk.</summary>
    public bool IsStandalone { get; init; }

    /// <summary>The newest log format version that this build supports; tests set others.</summary>
    internal int Version { get; init; } = Versions.Known;

    /// <summary>The bytes of WAL or of values after which a small store takes a snapshot.</summary>
    /// <remarks>The WAL then grows with the store, up to <see cref="SnapshotAfterBytes"/>. Null to disable.</remarks>
    public long? MinSnapshotBytes { get; init; }

    /// <summary>Lowers the limits on the WAL to what suits a disk.</summary>
    public NodeOptions Within(DiskSpace? disk) => disk is null ? this : this with
    {
        SnapshotAfterBytes = Math.Min(SnapshotAfterBytes, disk.StepBytes),
        KeepBytes = Math.Min(KeepBytes, disk.StepBytes),
    };
}
