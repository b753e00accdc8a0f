using System.Runtime.InteropServices;

namespace Vigil.Core;

/// <summary>
/// The versions that a range request has found, before they are sorted and their values are read. The store adds to
/// them in steps. Not shared, so the rest needs no lock.
/// </summary>
/// <param name="op">The request.</param>
/// <param name="now">The store's revision.</param>
/// <param name="before">The first change that the request does not see.</param>
internal sealed class FoundRange(RangeOp op, long now, Revision before)
{
    private readonly EntrySorter? _sorter = op.SortTarget == SortTarget.Key ? null : new EntrySorter(op);

    /// <summary>The number of keys that have passed the filters, as far as the range was searched.</summary>
    private long _matches;

    public RangeOp Op => op;

    public Revision Before => before;

    /// <summary>The versions that have passed the filters, in the order of the search.</summary>
    public List<IndexEntry> Entries { get; } = [];

    /// <summary>The number of keys that exist now, up to the limit. An earlier revision can have more.</summary>
    public long Expected { get; set; }

    /// <summary>The number of keys in the range, as far as it was searched.</summary>
    public long Count { get; set; }

    /// <summary>The part of the range that is left to search; null when the search is complete.</summary>
    public KeyRange? Next { get; set; } = op.Range;

    /// <summary>The keys to visit after the limit, before counting them by the index would have been faster.</summary>
    public long Beyond { get; set; }

    /// <summary>Whether the request is a page of an earlier revision. See <see cref="PageCounts"/>.</summary>
    public bool IsPage { get; set; }

    /// <summary>Whether the search runs from the last key to the first key.</summary>
    public bool IsBackward => _sorter is null && op.SortOrder == SortOrder.Descend && !op.Range.IsSingle;

    /// <summary>The maximum number of versions to collect.</summary>
    public long Keep => op.CountOnly ? 0 : op.Limit > 0 && _sorter is null ? op.Limit : long.MaxValue;

    /// <summary>Whether further keys can change only the count.</summary>
    public bool IsPastLimit => _matches > Keep;

    /// <summary>Counts the next key of the range, and collects its version if the result may need it.</summary>
    public void Add(in IndexEntry entry)
    {
        Count++;
        if ((op.CountOnly || PassesFilters(entry.Version)) && ++_matches <= Keep)
        {
            Entries.Add(entry);
        }
    }

    /// <summary>Passes the versions of a step to the sorter, or makes room for the next step.</summary>
    /// <remarks>Call it outside the store's lock. If the memory is in use, the search ends early.</remarks>
    public void EndStep(ValueReader reader, AnswerSize size)
    {
        if (!(_sorter?.TryGrow(Entries.Count, size) ?? TryGrow(size)))
        {
            Next = null;
        }
        else if (_sorter is not null)
        {
            _sorter.Add(CollectionsMarshal.AsSpan(Entries), reader, size);
            Entries.Clear();
        }
    }

    /// <summary>Copies a search that has not begun, so that it can be repeated.</summary>
    public FoundRange Copy() => new(op, now, before) { Beyond = Beyond };

    /// <summary>Reads or pins the values of the result, after the last step. Must be called only once.</summary>
    /// <exception cref="InsufficientMemoryException">They don't fit into <paramref name="size"/>.</exception>
    public RangeResult Arrange(ValueReader reader, AnswerSize size, bool mayPin = true)
    {
        var entries = _sorter?.Sort() ?? Entries;
        var bytes = BytesOf(entries);
        var uncounted = Math.Max(0, bytes - (_sorter?.CountedBytes ?? 0));
        IReadOnlyList<KeyValue> kvs;
        if (mayPin && (entries.Count > 1 || bytes > size.PieceBytes) && size.CanPin)
        {
            var pinned = new PinnedPairs(entries, op.KeysOnly, reader, size.PieceBytes);
            kvs = size.TryAdd(uncounted, pinned) ? pinned : [];
            if (kvs.Count == 1)
            {
                // Later, damage could only reset the call. The read of one key can afford to report it as an error.
                pinned.Verify(0);
            }
        }
        else
        {
            reader.ExpectedBytes = bytes - ((long)entries.Count * (IndexEntry.OverheadBytes - ValueSegment.SumBytes));
            kvs = Read(size.TryAdd(uncounted) ? entries : [], reader, size.MayBeKept);
        }

        return new RangeResult(now, kvs, Count, More: !op.CountOnly && op.Limit > 0 && _matches > op.Limit);
    }

    private static bool IsBound(long max) => max != 0;

    private bool TryGrow(AnswerSize size)
    {
        if (Next is null || Math.Min(Keep, Entries.Count + size.KeysAtOnce) <= Entries.Capacity)
        {
            return true;
        }

        // A list that always grew by doubling would allocate up to four times its content.
        var doubled = 2L * Entries.Count;
        var likely = Entries.Count > Expected ? doubled : op.IsFiltered ? Math.Min(doubled, Expected) : Expected;
        var capacity = size.TryGrow(Entries.Capacity, Math.Min(Keep, likely + size.KeysAtOnce), IndexEntry.ListedBytes);
        Entries.Capacity = capacity ?? Entries.Capacity;
        return capacity is not null;
    }

    private List<KeyValue> Read(List<IndexEntry> entries, ValueReader reader, bool mayBeKept)
    {
        var kvs = new List<KeyValue>(entries.Count);
        foreach (ref var entry in CollectionsMarshal.AsSpan(entries))
        {
            var value = op.KeysOnly ? default : reader.ReadValue(entry);
            kvs.Add(mayBeKept ? (entry with { Key = entry.Key.Detach() }).With(value.Detach()) : entry.With(value));
        }

        return kvs;
    }

    private bool PassesFilters(in KeyVersion version) =>
        version.ModRevision >= op.MinModRevision
        && version.CreateRevision >= op.MinCreateRevision
        && !(IsBound(op.MaxModRevision) && version.ModRevision > op.MaxModRevision)
        && !(IsBound(op.MaxCreateRevision) && version.CreateRevision > op.MaxCreateRevision);

    private long BytesOf(List<IndexEntry> entries)
    {
        var bytes = 0L;
        foreach (ref var entry in CollectionsMarshal.AsSpan(entries))
        {
            bytes += entry.KeptBytes - (op.KeysOnly ? entry.Version.Length : 0);
        }

        return bytes;
    }
}
