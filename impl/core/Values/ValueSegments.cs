namespace Vigil.Core;

/// <summary>The segments of a store, and how much of each is still needed. Guarded by the store's lock.</summary>
/// <remarks>
/// A segment of which nothing is needed is dropped. One that is at least a third garbage is <em>wasteful</em>: what is
/// needed of it is appended again, until it can be dropped.
/// </remarks>
internal sealed class ValueSegments(StoreScale scale)
{
    private readonly List<ValueSegment> _all = [];
    private readonly List<ValueSegment> _wasteful = [];
    private ValueSegment? _active;

    /// <summary>The bytes of the segments that were dropped since the last <see cref="CaptureState"/>.</summary>
    private long _droppedBytes;

    /// <summary>The number of segments.</summary>
    public int Count => _all.Count;

    /// <summary>The bytes that were appended since the last <see cref="CaptureState"/>.</summary>
    public long AppendedBytes { get; private set; }

    /// <summary>Whether compacting segments, or a manifest without the dropped ones, would free much.</summary>
    public bool HasGarbage => _wasteful.Count > 0 || _droppedBytes >= scale.GarbageBytes;

    /// <summary>Whether a segment that <see cref="MarkGarbage"/> has marked is left.</summary>
    public bool HasMarked => _wasteful.Exists(static segment => segment.IsMarked);

    /// <summary>Makes every segment wasteful that has any garbage.</summary>
    public void MarkGarbage()
    {
        foreach (var segment in _all.FindAll(static segment => segment.DeadBytes > 0))
        {
            var wasWasteful = IsWasteful(segment);
            segment.IsMarked = true;
            Review(segment, wasWasteful);
        }
    }

    /// <summary>Marks the segments that are wasteful now.</summary>
    public void MarkWasteful() => _wasteful.ForEach(static segment => segment.IsMarked = true);

    /// <summary>Makes the segments in memory wasteful that have enough garbage only together.</summary>
    /// <remarks>Each backup seals a segment, however small it is. Unlike small files, these are never merged.</remarks>
    public void CombineWaste()
    {
        var sparse = _all.FindAll(segment => segment.IsInMemory && IsSparse(segment) && !IsWasteful(segment));
        if (sparse.Sum(static segment => segment.DeadBytes) < scale.GarbageBytes)
        {
            return;
        }

        foreach (var segment in sparse)
        {
            segment.SharesWaste = true;
            Review(segment, wasWasteful: false);
        }
    }

    /// <summary>The bytes of the segments in memory, and of those in files.</summary>
    public (long InMemory, long InFiles) CountBytes() => (
        _all.Sum(static segment => segment.IsInMemory ? segment.Bytes : 0),
        _all.Sum(static segment => segment.IsInMemory ? 0 : segment.Bytes));

    /// <summary>The memory that the segments hold.</summary>
    public long CountMemoryBytes() => _all.Sum(static segment => segment.MemoryBytes);

    /// <summary>Appends a version.</summary>
    /// <param name="kv">The version.</param>
    /// <param name="sub">Its place among the changes of its revision.</param>
    /// <param name="index">Its key in the index, which the segment shares if it is long; null to copy the key.</param>
    public KeyVersion Append(KeyValue kv, int sub, KeyIndex? index = null)
    {
        if (_active is null or { IsSealed: true })
        {
            _all.Add(_active = new ValueSegment(scale.ChunkBytes));
        }

        var before = _active.Bytes;
        var version = _active.Append(kv, sub, scale.HasOwnArray(kv.Key.Length) ? index?.Key : null);
        AppendedBytes += _active.Bytes - before;
        if (_active.Bytes >= scale.SegmentBytes)
        {
            _active.Seal();
        }

        return version;
    }

    /// <summary>Takes over a sealed segment.</summary>
    public void Add(ValueSegment segment)
    {
        _all.Add(segment);
        Review(segment, wasWasteful: false);
    }

    /// <summary>Notes that a version is no longer needed where it is.</summary>
    public void Free(in IndexEntry entry)
    {
        var segment = entry.Version.Segment;
        var wasWasteful = IsWasteful(segment);
        segment.Free(entry, scale.HasOwnArray(entry.Key.Length));
        Review(segment, wasWasteful);
    }

    /// <summary>Finds the segment in memory with the largest share of garbage; null if none is wasteful.</summary>
    public SegmentState? FindWastefulInMemory() => _wasteful.Count == 0
        ? null
        : MostWasteful(_wasteful.Where(static segment => segment.IsInMemory))?.CaptureState();

    /// <summary>
    /// Finds the segment that is most worth compacting before a flush: a wasteful one, or a small file that is not much
    /// larger than what will be flushed. The sizes of small files so grow geometrically, and there are few of them.
    /// </summary>
    /// <returns>Null if there is none.</returns>
    public SegmentState? FindCompactable()
    {
        var small = Math.Min(scale.SegmentBytes / 8, 2 * AppendedBytes);
        return (MostWasteful(_wasteful) ?? _all.Find(segment => !segment.IsInMemory && segment.Bytes <= small))
            ?.CaptureState();
    }

    /// <summary>Seals the segments, and copies what is needed of them.</summary>
    public IReadOnlyList<SegmentState> CaptureState()
    {
        _active?.Seal();
        (_active, AppendedBytes, _droppedBytes) = (null, 0, 0);
        return [.. _all.Select(static segment => segment.CaptureState())];
    }

    private static ValueSegment? MostWasteful(IEnumerable<ValueSegment> segments) =>
        segments.MaxBy(static segment => (double)segment.DeadBytes / segment.Bytes);

    private static bool IsSparse(ValueSegment segment) => 3 * segment.DeadBytes >= segment.Bytes;

    private bool IsWasteful(ValueSegment segment) =>
        segment.IsMarked || segment.SharesWaste || (segment.DeadBytes >= scale.GarbageBytes && IsSparse(segment));

    private void Review(ValueSegment segment, bool wasWasteful)
    {
        if (segment.DeadBytes == segment.Bytes)
        {
            _active = segment == _active ? null : _active;
            _all.Remove(segment);
            _wasteful.Remove(segment);
            _droppedBytes += segment.Bytes;
        }
        else if (!wasWasteful && IsWasteful(segment))
        {
            segment.Seal();
            _wasteful.Add(segment);
        }
    }
}
