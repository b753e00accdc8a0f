namespace Vigil.Core;

/// <summary>Remembers the counts of ranges that are being read in pages, each at one earlier revision.</summary>
/// <remarks>
/// Each page reports the number of keys in the rest of its range. The index knows only the current number, and undoing
/// the later changes for each page would take quadratic time. History is immutable, so the count is that of the
/// previous page without the keys between the two pages. Guarded by the store's lock.
/// </remarks>
internal sealed class PageCounts(Keyspace keyspace, OpCounts counts, int maxPages)
{
    private const int MaxKeyBytes = 256 << 10;

    /// <summary>The last page of each reader, oldest first.</summary>
    private readonly List<Page> _pages = [];
    private long _keyBytes;

    /// <summary>Remembers the count of a range. The oldest counts make room for it.</summary>
    public void Add(KeyRange range, long revision, long count)
    {
        var page = new Page(range, revision, count);
        while (_pages.Count == maxPages || (_pages.Count > 0 && _keyBytes + page.KeyBytes > MaxKeyBytes))
        {
            Remove(_pages[0]);
        }

        _pages.Add(page);
        _keyBytes += page.KeyBytes;
    }

    /// <summary>Counts a range from the closest earlier page, which it forgets. The revision must be held.</summary>
    /// <returns>Null if there is no such page within <paramref name="maxVisits"/> keys.</returns>
    public long? Take(KeyRange range, long revision, long maxVisits)
    {
        var previous = _pages.Where(page => page.Revision == revision && page.IsContinuedBy(range))
            .MinBy(static page => page.Count);
        if (previous is null || CountSkipped(previous, range, maxVisits) is not { } skipped)
        {
            return null;
        }

        Remove(previous);
        return previous.Count - skipped;
    }

    /// <summary>Counts the keys of a page's range that are not in the next range; null if there are too many.</summary>
    private long? CountSkipped(Page page, KeyRange next, long maxVisits)
    {
        if (next == page.Range)
        {
            return 0;
        }

        var skipped = next.End == page.Range.End
            ? page.Range with { End = next.Key }
            : page.Range with { Key = next.End };
        var (before, count) = (new Revision(page.Revision + 1, 0), 0L);
        var cursor = keyspace.Keys.Seek(skipped.Key, new KeyFilter(IncludesLive: true, ChangedFrom: before.Main));
        while (cursor.TryNext(out var index) && skipped.Contains(index.Key))
        {
            counts.Visited++;
            if (maxVisits-- == 0)
            {
                return null;
            }

            count += index.Before(before) is null ? 0 : 1;
        }

        return count;
    }

    private void Remove(Page page)
    {
        _pages.Remove(page);
        _keyBytes -= page.KeyBytes;
    }

    private sealed record Page(KeyRange Range, long Revision, long Count)
    {
        public long KeyBytes => Range.Key.Length + Range.End.Length;

        /// <summary>Whether a nonempty range is this range, apart from keys at the start or at the end.</summary>
        public bool IsContinuedBy(KeyRange next) => next.End == Range.End
            ? Range.Contains(next.Key)
            : next.Key == Range.Key && !next.IsOpenEnded && Range.Contains(next.End);
    }
}
