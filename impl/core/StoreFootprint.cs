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
    public const int VersionMemoryBytes = 100;

    /// <summary>The memory that deleting a key takes, besides its segment entry: a version and an event.</summary>
    public const int DeleteMemoryBytes = VersionMemoryBytes + 160;

    /// <summary>The bytes that deleting all keys would append to the segments.</summary>
    public long TombstoneBytes => LiveKeys * (EntryBytes + (KeyBytes / Math.Max(1, Keys)) + 1);

    /// <summary>The memory of the index and the leases.</summary>
    public long IndexMemoryBytes => (Versions * VersionMemoryBytes) + KeyBytes + (Leases * MvccStore.LeaseBytes);

    /// <summary>The most bytes that the next snapshot writes: segments, a bit for each slot, and leases.</summary>
    public long SnapshotBytes => UnflushedBytes + ((UnflushedBytes + FileBytes) / EntryBytes / 8) + (Leases * 64);

    /// <summary>Estimates the amounts. The caller holds the store's lock.</summary>
    public static StoreFootprint Of(Keyspace keyspace)
    {
        var (keys, leases) = (keyspace.Keys.Count, keyspace.Leases.Count);
        var leaseBytes = leases * MvccStore.LeaseBytes;

        // Both sizes include all keys and values, so they differ by a fixed amount for each version.
        var overheadBytes = keyspace.SizeBytes - leaseBytes - keyspace.Segments.LiveBytes;
        var versions = Math.Max(keys, overheadBytes / (IndexEntry.OverheadBytes - EntryBytes));
        var keyBytesOfVersions = keyspace.IndexBytes - leaseBytes - (versions * IndexEntry.OverheadBytes);

        // Keys with few versions may be longer than the average.
        var keyBytes = Math.Min(keyBytesOfVersions, 4L * keys * (keyBytesOfVersions / Math.Max(1, versions)));
        var (inMemory, inFiles) = keyspace.Segments.CountBytes();
        return new(versions, keys, keyspace.Keys.CountLive(KeyRange.All), keyBytes, leases, inMemory, inFiles);
    }
}
