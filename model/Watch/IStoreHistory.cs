namespace Vigil.Model;

/// <summary>The writes and the compactions of a store so far. The rules of a watch depend on nothing else.</summary>
internal interface IStoreHistory
{
    /// <summary>The revision of the last write; 1 before the first.</summary>
    long Revision { get; }

    /// <summary>The highest revision at which the store may have been compacted; 0 for none.</summary>
    long CompactRevision { get; }

    /// <summary>Returns the changes of a revision in order, even if it is compacted; none if it has no write.</summary>
    IReadOnlyList<Change> ChangesAt(long revision);

    /// <summary>Whether a compaction at exactly this revision may have taken effect.</summary>
    bool WasCompactedAt(long revision);
}

/// <summary>Reads earlier states from a history.</summary>
internal static class StoreHistoryExtensions
{
    /// <summary>Returns the pairs of a range at a revision in key order, even if the revision is compacted.</summary>
    public static IReadOnlyList<KeyValue> PairsAt(this IStoreHistory store, KeyRange range, long revision)
    {
        var newest = new SortedDictionary<Blob, KeyValue>();
        for (var earlier = Math.Min(revision, store.Revision); earlier > 1; earlier--)
        {
            foreach (var change in store.ChangesAt(earlier).Reverse().Where(change => range.Contains(change.Kv.Key)))
            {
                newest.TryAdd(change.Kv.Key, change.Kv);
            }
        }

        return [.. newest.Values.Where(static pair => !pair.IsTombstone)];
    }
}
