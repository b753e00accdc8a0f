namespace Vigil.Core;

/// <summary>
/// The state of a store at one moment, as the segments that hold it and what is needed of each. The index is rebuilt
/// from their own indexes, so a manifest costs one bit for each version, and nothing for what has not changed.
/// </summary>
/// <param name="Metadata">The revisions and the leases.</param>
/// <param name="Segments">The segments, all sealed.</param>
internal sealed record Manifest(SnapshotMetadata Metadata, IReadOnlyList<SegmentState> Segments)
{
    /// <summary>The state of a new store.</summary>
    public static Manifest Empty { get; } = new(new SnapshotMetadata(1, 0, [], 0), []);

    /// <summary>The segments that must be flushed before the manifest can be saved.</summary>
    public IEnumerable<ValueSegment> Unflushed =>
        Segments.Select(static state => state.Segment).Where(static segment => segment.IsInMemory);

    /// <summary>The size of all segments in bytes.</summary>
    public long Bytes => Segments.Sum(static state => state.Segment.Bytes);

    /// <summary>Counts the versions, including compacted versions that were not freed.</summary>
    public int CountVersions() => Segments.Sum(static state => state.CountVersions());

    /// <summary>Creates a loader that has room for all versions.</summary>
    public KeyLoader CreateLoader(KeyTable table) =>
        new(table, CountVersions(), seed: (ulong)Segments.Sum(static state => state.Segment.IndexSum));

    /// <summary>Reads the index of each segment. A key is valid until the next one is read.</summary>
    public IEnumerable<ValueSegment.IndexReader> ReadIndexes(StoreScale scale) =>
        Segments.Select(state => state.OpenIndex(scale));

    /// <summary>Reads the state as a snapshot, whose values are read when it is enumerated.</summary>
    public StoreSnapshot ReadSnapshot()
    {
        var table = new KeyTable(StoreScale.Default, new MemoryTally());
        var loader = CreateLoader(table);
        foreach (var segment in ReadIndexes(StoreScale.Default))
        {
            while (segment.TryRead(out var entry))
            {
                loader.Add(entry);
            }
        }

        var entries = ListEntries(table, loader.Finish());
        return StoreSnapshot.Of(Metadata, entries, StoreSnapshot.Measure(entries));
    }

    private IEnumerable<IndexEntry> ListEntries(KeyTable table, int[] ids)
    {
        foreach (var index in ids.Select(id => table[id]))
        {
            for (var (place, end) = index.FindRetained(Metadata.CompactRevision); place < end; place++)
            {
                yield return new IndexEntry(index.Key, index[place]);
            }
        }
    }
}
