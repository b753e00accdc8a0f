using Vigil.Seams;
using KeyChange = Vigil.Core.RevisionIndex.KeyChange;

namespace Vigil.Core;

/// <summary>Reads a range of keys, at the current or an earlier revision.</summary>
/// <remarks>Guarded by the store's lock.</remarks>
internal sealed class RangeReader(Keyspace keyspace, OpCounts counts, StoreScale scale)
{
    private readonly PageCounts _pages = new(keyspace, counts, scale.CountedPages);

    /// <summary>
    /// Begins to find the versions of a range; <see cref="Collect"/> finds them. Sorting
    /// and reading them doesn't need the store, and so happens later.
    /// </summary>
    public Result<FoundRange> Find(RangeOp op)
    {
        var error = TxnCheck.Range(op);
        if (error == StoreError.None)
        {
            error = keyspace.CheckRevision(op.Revision);
        }

        return error == StoreError.None ? Read(op) : error;
    }

    /// <summary>Like <see cref="Find"/>, for an operation that was checked.</summary>
    public FoundRange Read(RangeOp op)
    {
        counts.Ranges++;

        // In a transaction that has already written, the current revision is the one being written.
        var now = keyspace.LatestRevision;
        var before = op.Revision > 0 ? new Revision(op.Revision + 1, 0) : keyspace.NextChange;

        var beyond = op.SkipsCount || op.Range.IsSingle ? 0 : ChangesAfter(op.Revision);
        return new FoundRange(op, now, before) { Beyond = beyond };
    }

    /// <summary>Completes a search whose history is held. Call it outside the lock, which each step takes.</summary>
    public void CollectRest(FoundRange found, StoreLock storeLock, ValueReader values, AnswerSize size)
    {
        while (found.Next is not null)
        {
            using (storeLock.Enter())
            {
                Collect(found, size);
            }

            found.EndStep(values, size);
        }
    }

    /// <summary>Visits a bounded number of further keys of a range whose history is retained.</summary>
    /// <remarks>No write may be in progress.</remarks>
    /// <exception cref="InsufficientMemoryException">What was found exceeds <paramref name="size"/>.</exception>
    public void Collect(FoundRange found, AnswerSize size)
    {
        var maxKeys = size.KeysAtOnce;
        var (range, keep) = (found.Op.Range, found.Keep);
        var rest = found.Next ?? throw Invariant.Unreachable("The range is complete already.");
        var filter = new KeyFilter(IncludesLive: true, ChangedFrom: found.Before.Main);
        var cursor = found.IsBackward ? keyspace.Keys.SeekLast(rest, filter) : keyspace.Keys.Seek(rest.Key, filter);
        found.Next = null;
        if (keep > 0 && found.Entries.Capacity == 0)
        {
            found.Expected = range.IsSingle || keep == 1 ? 1 : Math.Min(keep, keyspace.Keys.CountLive(range));
            found.Entries.Capacity = (int)Math.Min(found.Expected, maxKeys);
        }

        while (cursor.TryNext(out var index) && range.Contains(index.Key))
        {
            if (maxKeys-- == 0)
            {
                found.Next = found.IsBackward
                    ? rest with { End = index.Key.Successor() }
                    : rest with { Key = index.Key };
                break;
            }

            if (index.Before(found.Before) is { } entry)
            {
                found.Add(entry);
            }

            if (range.IsSingle)
            {
                break;
            }

            counts.Visited++;
            if (found.IsPastLimit && TryCountRest(found))
            {
                break;
            }
        }

        if (found is { IsPage: true, Next: null })
        {
            _pages.Add(range, found.Op.Revision, found.Count);
        }

        size.Check((long)found.Entries.Count * IndexEntry.OverheadBytes);
    }

    /// <summary>Completes the count of a search that is past its limit, unless visiting more keys is cheaper.</summary>
    private bool TryCountRest(FoundRange found)
    {
        if (found is { Beyond: > 0, IsPage: false })
        {
            found.IsPage = true;
            if (_pages.Take(found.Op.Range, found.Op.Revision, maxVisits: found.Beyond) is { } count)
            {
                found.Count = count;
                return true;
            }
        }

        if (found.Beyond-- > 0)
        {
            return false;
        }

        found.Count = found.Op.SkipsCount ? found.Count : CountByIndex(found.Op.Range, found.Before);
        return true;
    }

    /// <summary>The number of committed changes that a read at <paramref name="revision"/> does not see.</summary>
    private long ChangesAfter(long revision) =>
        revision <= 0 || revision > keyspace.CurrentRevision ? 0 : keyspace.Log.CountAfter(revision);

    /// <summary>
    /// Counts the keys of a range: the index knows how many there are now, and the changes from
    /// <paramref name="before"/> on are undone.
    /// </summary>
    private long CountByIndex(KeyRange range, Revision before)
    {
        var count = keyspace.Keys.CountLive(range);
        for (var later = before.Main; later <= keyspace.CurrentRevision; later = keyspace.Log.AtOrAfter(later + 1))
        {
            count -= CountCreated(later, keyspace.Log[later][(later == before.Main ? before.Sub : 0)..], range);
        }

        return count;
    }

    /// <summary>The number of keys of a range that changes have created, less those that they have deleted.</summary>
    private int CountCreated(long revision, ReadOnlySpan<KeyChange> changes, KeyRange range)
    {
        var created = 0;
        foreach (var (keyId, sub) in changes)
        {
            var index = keyspace.Keys.Table[keyId];
            counts.Visited++;
            if (range.Contains(index.Key))
            {
                var version = index[index.Find(new Revision(revision, sub))];
                created += version.Number == 1 ? 1 : version.IsTombstone ? -1 : 0;
            }
        }

        return created;
    }
}
