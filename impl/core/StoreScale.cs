using System.Runtime.CompilerServices;

namespace Vigil.Core;

/// <summary>
/// Thresholds at which the store uses other data structures, or splits work into steps. They only affect performance,
/// so users can't set them. The simulator sets them low, so that small executions cross them.
/// </summary>
internal sealed record StoreScale
{
    /// <summary>The thresholds for production.</summary>
    public static StoreScale Default { get; } = new();

    /// <summary>Thresholds so low that a few writes, keys and watchers cross each of them.</summary>
    public static StoreScale Small { get; } = new()
    {
        HistoryChunk = 2,
        IndexOrder = 4,
        PageBits = 1,
        PackedBytes = 16,
        PackedVersions = 2,
        WatcherTable = 1,
        CollectedAtOnce = 1,
        CountedPages = 2,
        SampledChanges = 1,
        ScrubbedAtOnce = 8,
        LeasesAtOnce = 1,
        SegmentBytes = 2000,
        ChunkBytes = 64,
        IndexStepBytes = 60,
        GarbageBytes = 1,
        MovedAtOnce = 1,
        MergedBytes = 1,
    };

    /// <summary>The bytes of a response that are encoded at a time. At least 1.</summary>
    public int PieceBytes { get; init; } = 64 << 10;

    /// <summary>The number of revisions in a chunk of the index by revision. At least 1.</summary>
    public int HistoryChunk { get; init; } = 1024;

    /// <summary>
    /// The maximum number of children of an inner node of the index, and of keys in a leaf. At least 4.
    /// </summary>
    public int IndexOrder { get; init; } = 64;

    /// <summary>The binary logarithm of the number of keys or versions in a page of the index. At least 1.</summary>
    public int PageBits { get; init; } = 7;

    /// <summary>The bytes above which a key or the changes of a revision get their own array.</summary>
    public int PackedBytes { get; init; } = 256;

    /// <summary>The versions above which a history gets its own array. A put copies a shorter history.</summary>
    public int PackedVersions { get; init; } = 16;

    /// <summary>
    /// The number of watchers of a range from which on they are found by a hash table instead of a linear search.
    /// </summary>
    public int WatcherTable { get; init; } = 16;

    /// <summary>The keys that a range or a snapshot visits before it releases the lock. At least 1.</summary>
    public int CollectedAtOnce { get; init; } = 1024;

    /// <summary>The number of paged reads whose counts are remembered. At least 1.</summary>
    public int CountedPages { get; init; } = 256;

    /// <summary>The changes that decide whether a lagging watcher reads the log or the key index. At least 1.</summary>
    public int SampledChanges { get; init; } = 32;

    /// <summary>The compacted changes that are freed before the lock is released. At least 1.</summary>
    public int ScrubbedAtOnce { get; init; } = 256;

    /// <summary>The growth of a store after which automatic compaction stops waiting for an idle scan.</summary>
    public long HeldBytes { get; init; } = 1L << 30;

    /// <summary>The number of leases that expire before a pause: etcd's rate. At least 1.</summary>
    public int LeasesAtOnce { get; init; } = 500;

    /// <summary>The size at which a segment of values is sealed, in bytes. At least 1.</summary>
    public int SegmentBytes { get; init; } = 32 << 20;

    /// <summary>
    /// The bytes by which a segment grows in memory, and of a part of a snapshot's head. It is below the size of large
    /// objects, and at least 1.
    /// </summary>
    public int ChunkBytes { get; init; } = 32 << 10;

    /// <summary>The bytes of an index that are read at a time; below the size of large objects. At least 1.</summary>
    public int IndexStepBytes { get; init; } = 64 << 10;

    /// <summary>The bytes of garbage below which a segment is not worth compacting. At least 1.</summary>
    public int GarbageBytes { get; init; } = 1 << 20;

    /// <summary>The bytes that compacting a segment moves before it releases the lock. At least 1.</summary>
    public int MovedAtOnce { get; init; } = 128 << 10;

    /// <summary>The bytes of segments that may be merged for a snapshot, however often one is taken.</summary>
    public int MergedBytes { get; init; } = 8 << 20;

    /// <summary>Whether the index keeps a key of this length in an array of its own.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool HasOwnArray(int keyLength) => keyLength > PackedBytes;
}
