using Vigil.Core;

namespace Vigil.Sim.Harness;

/// <summary>Compares the hashes that members reported with each other and with the certified history.</summary>
internal static class HashCheck
{
    /// <summary>
    /// Records the hashes of a store at a few revisions: the newest, the oldest, and some in between.
    /// </summary>
    public static void Note(string member, WatchableStore store, HistoryRecorder history)
    {
        var stats = store.ReadStats();
        var oldest = Math.Max(1, stats.CompactRevision);
        foreach (var parts in Enumerable.Range(0, 4))
        {
            var revision = stats.Revision - ((stats.Revision - oldest) * parts / 3);
            if (store.Hash(revision) is { IsOk: true, Value: { } hash })
            {
                history.Hash(new HashRecord(member, revision, hash.CompactRevision, hash.HashRevision, hash.Hash));
            }
        }
    }

    /// <summary>Checks the hashes.</summary>
    /// <param name="hashes">The reported hashes.</param>
    /// <param name="order">The order of writes; null when it is not certain.</param>
    /// <param name="fail">Called for each violation.</param>
    public static void Check(IReadOnlyList<HashRecord> hashes, CertifiedOrder? order, Action<Law, string> fail)
    {
        var known = new Dictionary<(long Compacted, long Revision), HashRecord>();
        foreach (var hash in hashes)
        {
            if (hash.Requested > 0 && hash.Revision != hash.Requested)
            {
                fail(Law.HashRight, $"A hash was requested at revision {hash.Requested}, but the response was {hash}.");
            }

            if (!known.TryAdd((hash.Compacted, hash.Revision), hash))
            {
                var other = known[(hash.Compacted, hash.Revision)];
                if (other.Hash != hash.Hash)
                {
                    fail(Law.HashRight, $"Two hashes differ: {other}, and {hash}.");
                }
            }
            else if (order is not null && hash.Revision <= order.LastRevision && Of(order, hash) is var right
                && right != hash.Hash)
            {
                fail(
                    Law.HashRight,
                    $"According to the order of writes the hash is {right:x8}, but the response was {hash}.");
            }
        }
    }

    /// <summary>
    /// Computes the expected hash from the history, following etcd's rules for what a compaction keeps.
    /// </summary>
    private static uint Of(CertifiedOrder order, HashRecord hash)
    {
        var byKey = new SortedDictionary<Bytes, List<Event>>();
        for (var revision = 2L; revision <= hash.Revision; revision++)
        {
            foreach (var change in order.Changes(revision))
            {
                var kv = change.Kv;
                var key = Bytes.Copy(kv.Key.Span);
                if (!byKey.TryGetValue(key, out var changes))
                {
                    byKey.Add(key, changes = []);
                }

                var pair = new KeyValue(
                    key, Bytes.Copy(kv.Value.Span), kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease);
                changes.Add(new Event(pair, prevKv: null, change.Sub));
            }
        }

        var events = byKey.Values.SelectMany(changes => Kept(changes, hash.Compacted)).ToArray();
        return StoreHash.Of(new StoreSnapshot(new SnapshotMetadata(hash.Revision, hash.Compacted, [], 0), events));
    }

    /// <summary>
    /// The changes from the compacted revision on, plus the newest one of each key before it, unless it deleted the
    /// key.
    /// </summary>
    private static IEnumerable<Event> Kept(List<Event> changes, long compacted)
    {
        var newest = changes.FindLast(change => change.Revision.Main <= compacted);
        return changes.Where(change => change.Revision.Main >= compacted
            || (change == newest && !change.Kv.IsTombstone));
    }
}
