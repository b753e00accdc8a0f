namespace Vigil.Core;

/// <summary>The amounts that determine how much memory and disk space a store needs.</summary>
/// <param name="Versions">The number of versions in the index, including tombstones.</param>
/// <param name="Keys">The number of keys in the index, including deleted keys.</param>
/// <param name="LiveKeys">The number of keys that exist at the current revision.</param>
/// <param name="KeyBytes">The total length of the keys in the index.</param>
/// <param name="Leases">The number of leases.</param>
/// <param name="UnflushedBytes">The size of the segments in memory.</param>
/// <param name="FileBytes">The size of the segments in files.</param>
internal readonly record struct StoreFootprint(
    long Versions, long Keys, long LiveKeys, long KeyBytes, long Leases, long UnflushedBytes, long FileBytes)
{
    /// <summary>The bytes of a version in a segment, besides its key and its value.</summary>
    public const int EntryBytes = 44;

    /// <summary>The memory of a version in the index, besides its key.</summary>
    private const int VersionMemoryBytes = 90;

    /// <summary>The memory of a tombstone's version and event, besides its key and its segment entry.</summary>
    private const int TombstoneMemoryBytes = 260;

    /// <summary>The most bytes of a segment in a manifest, besides the bits for its slots.</summary>
    private const int ManifestEntryBytes = 56;

    /// <summary>The number of segments.</summary>
    public int Segments { get; init; }

    /// <summary>The bytes that deleting all keys would append to the segments.</summary>
    public long TombstoneBytes => LiveKeys * (EntryBytes + AverageKeyBytes);

    /// <summary>The memory that a delete takes for each key, until it has been applied and flushed.</summary>
    public long DeleteMemoryBytes => TombstoneMemoryBytes + EntryBytes + (2 * AverageKeyBytes);

    /// <summary>The memory of the index and the leases.</summary>
    public long IndexMemoryBytes => (Versions * VersionMemoryBytes) + KeyBytes + (Leases * MvccStore.LeaseBytes);

    /// <summary>The most bytes that the next snapshot writes: the segments in memory, and the manifest.</summary>
    public long SnapshotBytes => UnflushedBytes + ManifestBytes;

    /// <summary>A manifest has an entry for each segment, a bit for each slot, and the leases.</summary>
    private long ManifestBytes =>
        ((long)Segments * ManifestEntryBytes) + ((UnflushedBytes + FileBytes) / EntryBytes / 8) + (Leases * 64);

    private long AverageKeyBytes => Keys == 0 ? 0 : (KeyBytes + Keys - 1) / Keys;

    /// <summary>Measures a store. The caller holds the store's lock.</summary>
    public static StoreFootprint Of(Keyspace keyspace)
    {
        var (keys, table) = (keyspace.Keys, keyspace.Keys.Table);
        var (inMemory, inFiles) = keyspace.Segments.CountBytes();
        var live = keys.CountLive(KeyRange.All);
        return new(table.Versions.Count, keys.Count, live, table.KeyBytes, keyspace.Leases.Count, inMemory, inFiles)
        {
            Segments = keyspace.Segments.Count,
        };
    }
}
