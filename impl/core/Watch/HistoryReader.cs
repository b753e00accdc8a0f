namespace Vigil.Core;

/// <summary>Reads the events of watchers that are behind.</summary>
/// <remarks>Guarded by the store's lock.</remarks>
internal sealed class HistoryReader(Keyspace keyspace)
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

        // The same before and after the memory is freed, as on every other member.
        var hasPrevious = watcher.WantsPrevious && version.ModRevision > keyspace.CompactRevision;
        var previous = hasPrevious && index.LiveBefore(place) is { } before ? keyspace.Values.Read(before) : null;
        var kv = keyspace.Values.Read(new IndexEntry(index.Key, version));
        return watcher.Buffer.TryAdd(new Event(kv, previous, version.Sub));
    }
}
