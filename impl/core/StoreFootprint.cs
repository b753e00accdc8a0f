namespace Vigil.Core;

/// <summary>The memory and the disk space that a store holds, and what deleting all its keys would add.</summary>
internal readonly record struct StoreFootprint
{
    /// <summary>The bytes of a version in a segment, besides its key and its value.</summary>
    public const int EntryBytes = 44;

    /// <summary>
    /// The memory of a tombstone in the index: its row, its ID in the key's history, and its change in the write and
    /// in the revision index.
    /// </summary>
    private const int TombstoneIndexBytes = 30 + 6 + 8 + 8;

    /// <summary>The most bytes of a segment in a manifest, besides the bits for its slots.</summary>
    private const int ManifestEntryBytes = 56;

    /// <summary>The number of versions in the index, including tombstones.</summary>
    public long Versions { get; init; }

    /// <summary>The keys that exist at the current revision.</summary>
    public KeyTotals Live { get; init; }

    /// <summary>The number of leases.</summary>
    public long Leases { get; init; }

    /// <summary>The memory that the index holds.</summary>
    public long IndexBytes { get; init; }

    /// <summary>The memory that the leases and their sets of keys hold.</summary>
    public long LeaseBytes { get; init; }

    /// <summary>The number of segments.</summary>
    public int Segments { get; init; }

    /// <summary>The memory that the segments hold.</summary>
    public long SegmentMemoryBytes { get; init; }

    /// <summary>The size that the segments in memory will have in files.</summary>
    public long UnflushedBytes { get; init; }

    /// <summary>The size of the segments in files.</summary>
    public long FileBytes { get; init; }

    /// <summary>The bytes that deleting all keys would append to the segments.</summary>
    public long TombstoneBytes => (Live.Count * EntryBytes) + Live.Bytes;

    /// <summary>The memory that deleting all keys would add.</summary>
    public long TombstoneMemoryBytes => (Live.Count * (TombstoneIndexBytes + EntryBytes)) + Live.SegmentBytes;

    /// <summary>The most bytes that the next snapshot writes: the segments in memory, and the manifest.</summary>
    public long SnapshotBytes => UnflushedBytes + ManifestBytes;

    /// <summary>A manifest has an entry for each segment, a bit for each slot, and the leases.</summary>
    private long ManifestBytes =>
        ((long)Segments * ManifestEntryBytes) + ((UnflushedBytes + FileBytes) / EntryBytes / 8) + (Leases * 64);

    /// <summary>Counts how many keys can be deleted with some memory, whichever keys they are.</summary>
    public long CountTombstonesWithin(long bytes, StoreScale scale)
    {
        const int FixedBytes = TombstoneIndexBytes + EntryBytes;
        var maxKeyBytes = Math.Max(scale.PackedBytes, IndexBuffer.ReferenceBytes);
        return Math.Max((bytes - Live.SegmentBytes) / FixedBytes, bytes / (FixedBytes + maxKeyBytes));
    }

    /// <summary>Measures a store. The caller holds the store's lock.</summary>
    public static StoreFootprint Of(Keyspace keyspace)
    {
        var (inMemory, inFiles) = keyspace.Segments.CountBytes();
        return new StoreFootprint
        {
            Versions = keyspace.Keys.Table.Versions.Count,
            Live = keyspace.Live,
            Leases = keyspace.Leases.Count,
            IndexBytes = keyspace.IndexMemoryBytes,
            LeaseBytes = keyspace.Leases.MemoryBytes,
            Segments = keyspace.Segments.Count,
            SegmentMemoryBytes = keyspace.Segments.CountMemoryBytes(),
            UnflushedBytes = inMemory,
            FileBytes = inFiles,
        };
    }
}
