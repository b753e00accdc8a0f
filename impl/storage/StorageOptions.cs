namespace Vigil.Storage;

/// <summary>The identity of a store's owner. Written when the store is created, and checked from then on.</summary>
/// <param name="ClusterId">The ID of the cluster; not 0.</param>
/// <param name="MemberId">The ID of the member; not 0.</param>
internal readonly record struct StorageIdentity(ulong ClusterId, ulong MemberId);

/// <summary>The configuration of a log.</summary>
internal sealed record StorageOptions
{
    /// <summary>The size in bytes at which a segment is closed and a new one started.</summary>
    public long SegmentBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The maximum number of zeros ahead of the log's end, in bytes; see <see cref="SegmentFill"/>. 0 to not fill
    /// segments.
    /// </summary>
    public int FillBytes { get; init; } = 1 << 20;

    /// <summary>
    /// Creates a reader for the data of the recovered snapshot, given their length in bytes. Null to return the data
    /// as they are, in one array.
    /// </summary>
    public Func<long, ISnapshotStateReader>? StateReader { get; init; }

    /// <summary>Reads the free and the total bytes of the disk; null to leave its space unmanaged.</summary>
    public Func<(long Free, long Total)>? ReadDisk { get; init; }

    /// <summary>The memory for recovered entries before the latest snapshot, which only followers need.</summary>
    public long CoveredBytesMax { get; init; } = long.MaxValue;

    /// <summary>The sizes at which files are processed in parts.</summary>
    internal StorageScale Scale { get; init; } = StorageScale.Default;

    /// <summary>Whether the failure is a full disk, and the store manages the space of its disk.</summary>
    public bool Survives(IOException failure) => ReadDisk is not null && DiskSpace.IsFull(failure);
}
