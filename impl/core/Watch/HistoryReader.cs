namespace Vigil.Core;

/// <summary>Finds the events of watchers that are behind. <see cref="UnreadValues"/> reads their values.</summary>
/// <remarks>Guarded by the store's lock.</remarks>
/// <param name="keyspace">The history.</param>
/// <param name="maxBytes">See <see cref="StoreOptions.RevisionBytesMax"/>; nothing is added beyond it.</param>
internal sealed class HistoryReader(Keyspace keyspace, long maxBytes)
{
    /// <summary>
    /// Copies matching events from history to the watcher's buffer, from its next revision on, until the buffer is
    /// full, the current revision is reached, or <paramref name="maxSteps"/> revisions were examined.
    /// </summary>
    /// <returns>
    /// The first revision that was not examined or did not fit; the current revision + 1 if there was none.
    /// </returns>
    public long Read(Watcher watcher, int maxSteps) =>
        watcher.Options.Range.IsSingle ? ReadKeyHistory(watcher, maxSteps) : ReadLog(watcher, maxSteps);

    /// <summary>Replaces the events that lack their previous pairs, which other watchers may share.</summary>
    public void AddPrevious(Span<Event> events, UnreadValues unread)
    {
        foreach (ref var change in events)
        {
            if (change.LacksPrevious)
            {
                var previous = FindPrevious(keyspace.Keys.Find(change.Kv.Key), change.Revision);
                change = new Event(change.Kv, previous is { } before ? unread.Add(before) : null, change.Revision.Sub);
            }
        }
    }

    /// <remarks>The same before and after compacted history is freed, as on every other member.</remarks>
    private IndexEntry? FindPrevious(KeyIndex? index, Revision change) =>
        change.Main > keyspace.CompactRevision ? index?.Before(change) : null;

    private long ReadKeyHistory(Watcher watcher, int maxSteps)
    {
        if (keyspace.Keys.Find(watcher.Options.Range.Key) is { } index)
        {
            var versions = index.Versions;
            for (var i = index.FirstAfter(watcher.NextRevision - 1); i < versions.Length; i++)
            {
                var revision = versions[i].ModRevision;
                var isCut = maxSteps-- <= 0 && versions[i - 1].ModRevision != revision;
                if (isCut || !Offer(watcher, index, i))
                {
                    return revision;
                }
            }
        }

        return keyspace.CurrentRevision + 1;
    }

    private long ReadLog(Watcher watcher, int maxSteps)
    {
        // Revision 1 may be requested, but has no changes.
        var first = Math.Max(watcher.NextRevision, MvccStore.FirstWriteRevision);
        var last = Math.Min(keyspace.CurrentRevision, first + maxSteps - 1);
        for (var revision = first; revision <= last; revision++)
        {
            foreach (var (index, sub) in keyspace.Log[revision])
            {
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
        var version = index.Versions[place];
        if (!watcher.Wants(version.IsTombstone ? EventType.Delete : EventType.Put))
        {
            return true;
        }

        var unread = watcher.Stream.Unread;
        var previous = watcher.WantsPrevious ? FindPrevious(index, version.Revision) : null;
        var kv = unread.Add(new IndexEntry(index.Key, version));
        var prevKv = previous is { } before ? unread.Add(before) : null;
        var unreadBytes = version.Length - kv.Value.Length + (previous?.Version.Length - prevKv?.Value.Length ?? 0);
        var change = new Event(kv, prevKv, version.Sub, unreadBytes);
        return watcher.Buffer.TryAdd(change) && watcher.Buffer.SizeBytes <= maxBytes;
    }
}
