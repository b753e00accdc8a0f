using System.Runtime.InteropServices;

namespace Vigil.Core;

/// <summary>
/// The versions that a range request has found, before they are filtered and sorted and their values are read. The
/// store adds to them in steps. Not shared, so the rest needs no lock.
/// </summary>
/// <param name="op">The request.</param>
/// <param name="now">The store's revision.</param>
/// <param name="before">The first change that the request does not see.</param>
internal sealed class FoundRange(RangeOp op, long now, Revision before)
{
    public RangeOp Op => op;

    public Revision Before => before;

    /// <summary>In key order. Already limited if the limit can be applied during the search.</summary>
    public List<IndexEntry> Entries { get; } = [];

    /// <summary>The number of keys in the range, as far as it was searched.</summary>
    public long Count { get; set; }

    /// <summary>The key to continue from; null when the search is complete.</summary>
    public Bytes? Next { get; set; } = op.Range.Key;

    /// <summary>The keys to visit after the limit, before counting them by the index would have been faster.</summary>
    public long Beyond { get; set; }

    /// <summary>The maximum number of versions to collect.</summary>
    public long Keep => op.CountOnly ? 0 : op.Limit > 0 && !IsLimitedLate(op) ? op.Limit : long.MaxValue;

    /// <summary>Whether the limit must be applied after filtering and sorting.</summary>
    public static bool IsLimitedLate(RangeOp op) => op.IsSorted || op.IsFiltered;

    /// <summary>Whether <see cref="MoveTo"/> empties <see cref="Entries"/> after each step.</summary>
    public bool IsStreamed { get; set; }

    /// <summary>Reads the versions that were found so far into a sink. They need no filtering or sorting.</summary>
    public void MoveTo(IPairSink sink, ValueReader reader, AnswerSize size)
    {
        if (size.TryAdd(BytesOf(Entries, withValues: !Op.KeysOnly)))
        {
            foreach (ref var entry in CollectionsMarshal.AsSpan(Entries))
            {
                sink.Add(new PairView(entry, Op.KeysOnly ? default : reader.Borrow(entry)));
            }
        }

        Entries.Clear();
    }

    /// <summary>Copies a search that has not begun, so that it can be repeated.</summary>
    public FoundRange Copy() => new(op, now, before) { Beyond = Beyond };

    /// <summary>
    /// Filters, sorts and limits the versions and reads their values, as requested. Must be called only once.
    /// </summary>
    /// <exception cref="InsufficientMemoryException">They don't fit into <paramref name="size"/>.</exception>
    public RangeResult Arrange(ValueReader reader, AnswerSize size)
    {
        var entries = Entries;
        var more = !Op.CountOnly && Op.Limit > 0 && Count > Op.Limit && !IsLimitedLate(Op);
        var counted = 0L;
        if ((Op.IsSorted || Op.IsFiltered) && !Op.CountOnly)
        {
            if (Op is { IsSorted: true, SortTarget: SortTarget.Value })
            {
                // The values to sort by are all read, whatever the limit. Those of the answer then take their place.
                counted = BytesOf(entries, withValues: true);
                entries = size.TryAdd(counted) ? entries : [];
            }

            entries = Order(Op, entries, reader);
            if (Op.Limit > 0 && entries.Count > Op.Limit)
            {
                entries.RemoveRange((int)Op.Limit, entries.Count - (int)Op.Limit);
                more = true;
            }
        }

        var uncounted = Math.Max(0, BytesOf(entries, withValues: !Op.KeysOnly) - counted);
        entries = size.TryAdd(uncounted) ? entries : [];
        var kvs = new List<KeyValue>(entries.Count);
        foreach (var entry in entries)
        {
            kvs.Add(Op.KeysOnly ? entry.With(default) : reader.Read(entry));
        }

        return new RangeResult(now, kvs, Count, more);
    }

    private static long BytesOf(List<IndexEntry> entries, bool withValues)
    {
        var bytes = 0L;
        foreach (var entry in entries)
        {
            bytes += entry.KeptBytes - (withValues ? 0 : entry.Version.Length);
        }

        return bytes;
    }

    private static bool IsBound(long max) => max != 0;

    private static List<IndexEntry> Order(RangeOp op, List<IndexEntry> entries, ValueReader reader)
    {
        entries.RemoveAll(entry =>
            entry.Version.ModRevision < op.MinModRevision
            || (IsBound(op.MaxModRevision) && entry.Version.ModRevision > op.MaxModRevision)
            || entry.Version.CreateRevision < op.MinCreateRevision
            || (IsBound(op.MaxCreateRevision) && entry.Version.CreateRevision > op.MaxCreateRevision));
        return !op.IsSorted ? entries : op.SortTarget switch
        {
            SortTarget.Version => By(static entry => entry.Version.Number),
            SortTarget.Create => By(static entry => entry.Version.CreateRevision),
            SortTarget.Mod => By(static entry => entry.Version.ModRevision),
            SortTarget.Value => By(entry => reader.ReadValue(entry)),
            _ => By(static entry => entry.Key),
        };

        // A stable sort keeps pairs with equal targets in key order.
        List<IndexEntry> By<T>(Func<IndexEntry, T> target) =>
            [.. op.SortOrder == SortOrder.Descend ? entries.OrderByDescending(target) : entries.OrderBy(target)];
    }
}
