using VersionQueue = System.Collections.Generic.PriorityQueue<
    (Vigil.Core.KeyIndex Index, int Place), Vigil.Core.Revision>;

namespace Vigil.Core;

/// <summary>Finds the events of watchers that are behind. <see cref="UnreadValues"/> reads their values.</summary>
/// <remarks>Guarded by the store's lock.</remarks>
/// <param name="keyspace">The history.</param>
/// <param name="counts">Counts the visited keys and changes.</param>
/// <param name="scale">The thresholds between the algorithms.</param>
/// <param name="maxBytes">See <see cref="StoreOptions.RevisionBytesMax"/>; nothing is added beyond it.</param>
internal sealed class HistoryReader(Keyspace keyspace, OpCounts counts, StoreScale scale, long maxBytes)
{
    private long _maxHeldBytes = long.MaxValue;
    private long _leftOutBytes;

    /// <summary>
    /// Copies matching events from history to the watcher's buffer, from its next revision on, until the buffer is
    /// full, the current revision is reached, or <paramref name="maxSteps"/> revisions were examined.
    /// </summary>
    /// <param name="watcher">The watcher.</param>
    /// <param name="maxSteps">The most revisions to examine.</param>
    /// <param name="maxHeldBytes">The size of the buffer beyond which events are only counted.</param>
    /// <returns>
    /// The first revision that was not examined or did not fit, or else the current revision + 1. Also the size of the
    /// events that were only counted. If there are any, the buffer has an incomplete revision, and must be cleared.
    /// </returns>
    public (long Next, long LeftOutBytes) Read(Watcher watcher, int maxSteps, long maxHeldBytes)
    {
        (_maxHeldBytes, _leftOutBytes) = (maxHeldBytes, 0);
        var next = Read(watcher, maxSteps);
        return (next, _leftOutBytes);
    }

    /// <summary>Replaces the events that lack their previous pairs, which other watchers may share.</summary>
    public static void AddPrevious(Span<Event> events, UnreadValues unread)
    {
        foreach (ref var change in events)
        {
            if (change.DeferredPrevious is { } previous)
            {
                change = new Event(change.Kv, previous.Resolve(unread), change.Revision.Sub);
            }
        }
    }

    private long Read(Watcher watcher, int maxSteps)
    {
        if (watcher.Options.Range.IsSingle)
        {
            return ReadKeyHistory(watcher, maxSteps);
        }

        // If every watcher of a narrow range read the whole log, many such watchers would take quadratic time.
        var prefersIndex = watcher.NextRevision >= watcher.ReadsLogUntil && IsLogSparse(watcher);
        return prefersIndex && FindChangedKeys(watcher, maxSteps) is { } keys
            ? MergeKeyHistories(watcher, keys, maxSteps)
            : ReadLog(watcher, maxSteps);
    }

    /// <remarks>The same before and after compacted history is freed, as on every other member.</remarks>
    private IndexEntry? FindPrevious(KeyIndex? index, Revision change) =>
        change.Main > keyspace.CompactRevision ? index?.Before(change) : null;

    private long ReadKeyHistory(Watcher watcher, int maxSteps)
    {
        if (keyspace.Keys.Find(watcher.Options.Range.Key) is { } index)
        {
            for (var i = index.FirstAfter(watcher.NextRevision - 1); i < index.Count; i++)
            {
                var revision = index.RevisionAt(i).Main;
                var isCut = maxSteps-- <= 0 && index.RevisionAt(i - 1).Main != revision;
                if (isCut || !Offer(watcher, index, i))
                {
                    return revision;
                }
            }
        }

        return keyspace.CurrentRevision + 1;
    }

    /// <summary>Whether most of a sample of the watcher's next changes are outside its range.</summary>
    private bool IsLogSparse(Watcher watcher)
    {
        var (sampled, matched) = (0, 0);
        var revision = FirstInLog(watcher);
        for (; revision <= keyspace.CurrentRevision; revision = keyspace.Log.AtOrAfter(revision + 1))
        {
            foreach (var change in keyspace.Log[revision])
            {
                matched += watcher.Options.Range.Contains(keyspace.Keys.Table.KeyOf(change.KeyId)) ? 1 : 0;
                if (++sampled == scale.SampledChanges)
                {
                    return 4 * matched < sampled;
                }
            }
        }

        return false;
    }

    /// <summary>Finds the first unread version of each key in the watcher's range.</summary>
    /// <returns>Null if the range has so many changed keys that reading the log is cheaper.</returns>
    private VersionQueue? FindChangedKeys(Watcher watcher, int maxSteps)
    {
        var (range, from) = (watcher.Options.Range, watcher.NextRevision);

        // With K changed keys, an event costs K / maxSteps visits here, and at most changes / K visits in the log.
        var changes = keyspace.Log.CountAfter(from - 1);
        var maxKeys = Math.Min(changes, (long)Math.Sqrt((double)changes * maxSteps));
        var versions = new VersionQueue();
        var cursor = keyspace.Keys.Seek(range.Key, new KeyFilter(IncludesLive: false, ChangedFrom: from));
        while (cursor.TryNext(out var index) && range.Contains(index.Key))
        {
            counts.Visited++;
            if (maxKeys-- == 0)
            {
                watcher.ReadsLogUntil = from + ((keyspace.CurrentRevision - from) / 2);
                return null;
            }

            Enqueue(versions, index, index.FirstAfter(from - 1));
        }

        return versions;
    }

    private long MergeKeyHistories(Watcher watcher, VersionQueue versions, int maxSteps)
    {
        var lastOffered = 0L;
        while (versions.TryDequeue(out var version, out var revision))
        {
            var isStepOver = revision.Main != lastOffered && maxSteps-- <= 0;
            if (isStepOver || !Offer(watcher, version.Index, version.Place))
            {
                return revision.Main;
            }

            lastOffered = revision.Main;
            Enqueue(versions, version.Index, version.Place + 1);
        }

        return keyspace.CurrentRevision + 1;
    }

    private static void Enqueue(VersionQueue versions, KeyIndex index, int place)
    {
        if (place < index.Count)
        {
            versions.Enqueue((index, place), index.RevisionAt(place));
        }
    }

    /// <remarks>Revision 1 may be requested, but has no changes.</remarks>
    private long FirstInLog(Watcher watcher) =>
        keyspace.Log.AtOrAfter(Math.Max(watcher.NextRevision, MvccStore.FirstWriteRevision));

    private long ReadLog(Watcher watcher, int maxSteps)
    {
        var first = FirstInLog(watcher);
        var last = Math.Min(keyspace.CurrentRevision, first + maxSteps - 1);
        for (var revision = first; revision <= last; revision = keyspace.Log.AtOrAfter(revision + 1))
        {
            foreach (var (keyId, sub) in keyspace.Log[revision])
            {
                var index = keyspace.Keys.Table[keyId];
                counts.Visited++;
                if (watcher.Options.Range.Contains(index.Key)
                    && !Offer(watcher, index, index.Find(new Revision(revision, sub))))
                {
                    return revision;
                }
            }
        }

        return last + 1;
    }

    private bool Offer(Watcher watcher, KeyIndex index, int place)
    {
        var version = index[place];
        if (!watcher.Wants(version.IsTombstone ? EventType.Delete : EventType.Put))
        {
            return true;
        }

        var isBatchFull = watcher.Buffer.SizeBytes >= Math.Min(watcher.Stream.BatchBytesMax, _maxHeldBytes);
        if (isBatchFull && watcher.Buffer.LastRevision != version.ModRevision)
        {
            return false;
        }

        var unread = watcher.Stream.Unread;
        var previous = watcher.WantsPrevious ? FindPrevious(index, version.Revision) : null;

        // A program gets its own copy of a previous pair, which takes as much memory as another event.
        var copyBytes = previous is not null && watcher.Stream.Memory is { MayBeKept: true } ? Event.OverheadBytes : 0;
        if (watcher.Buffer.SizeBytes > _maxHeldBytes)
        {
            var previousBytes = previous is { } pair ? copyBytes + pair.Key.Length + pair.Version.Length : 0;
            _leftOutBytes += Event.OverheadBytes + index.Key.Length + version.Length + previousBytes;
            return watcher.Buffer.SizeBytes + _leftOutBytes <= maxBytes;
        }

        var kv = unread.Add(new IndexEntry(index.Key, version));
        var prevKv = previous is { } before ? unread.Add(before) : null;
        var unreadBytes = version.Length - kv.Value.Length + (previous?.Version.Length - prevKv?.Value.Length ?? 0);
        var change = new Event(kv, prevKv, version.Sub, unreadBytes + copyBytes);
        return watcher.Buffer.TryAdd(change) && watcher.Buffer.SizeBytes <= maxBytes;
    }
}
