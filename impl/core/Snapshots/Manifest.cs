using System.Runtime.InteropServices;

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

    /// <summary>Reads the versions of all keys, in key order, including compacted ones that were not freed.</summary>
    public IEnumerable<KeyIndex> ReadKeys()
    {
        var entries = new List<IndexEntry>(Segments.Sum(static state => state.Dead.Length));
        foreach (var segment in Segments)
        {
            entries.AddRange(segment.ReadIndex());
        }

        CollectionsMarshal.AsSpan(entries).Sort(static (a, b) =>
            a.Key.CompareTo(b.Key) is var order and not 0 ? order : a.Version.Revision.CompareTo(b.Version.Revision));
        for (var i = 0; i < entries.Count;)
        {
            var index = new KeyIndex(Core.Bytes.Copy(entries[i].Key.Span));
            for (; i < entries.Count && entries[i].Key == index.Key; i++)
            {
                index.Append(entries[i].Version);
            }

            yield return index;
        }
    }

    /// <summary>Reads the state as a snapshot, whose values are read when it is enumerated.</summary>
    public StoreSnapshot ReadSnapshot()
    {
        var entries = new List<IndexEntry>();
        foreach (var index in ReadKeys())
        {
            index.CopyTo(entries, Metadata.CompactRevision);
        }

        return StoreSnapshot.Of(Metadata, entries);
    }
}
