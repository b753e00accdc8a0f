namespace Vigil.Core;

/// <summary>The previous pair of a buffered event, whose value was too expensive to read during the write.</summary>
/// <remarks>
/// It refers to the version's segment and not to the index, so a compaction does not affect it. Before the segment's
/// file is deleted, the value is loaded; the watcher's buffer has accounted for that memory. Thread-safe.
/// </remarks>
/// <param name="entry">The previous version.</param>
internal sealed class DeferredPair(IndexEntry entry)
{
    private volatile KeyValue? _loaded;

    /// <summary>The number of the file that the pair still needs; 0 for none.</summary>
    public long NeededFile => _loaded is null ? entry.Version.Segment.Number : 0;

    /// <summary>Reads the value into memory. Call it outside the store's lock, with a pin.</summary>
    public void Load(ValueReader reader) => _loaded ??= entry.With(reader.CopyValue(entry));

    /// <summary>Returns the pair for a stream's reader. Call it under the store's lock.</summary>
    public KeyValue Resolve(UnreadValues unread) => _loaded ?? unread.Add(entry);
}
