using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Etcd;

/// <summary>Presents a list of events to the oracle as the responses of one watch.</summary>
internal static class GapCheck
{
    /// <summary>Returns the first violation; null if the list is complete, ordered and free of duplicates.</summary>
    /// <param name="history">The writes.</param>
    /// <param name="range">The watched keys.</param>
    /// <param name="events">The list.</param>
    /// <param name="baselines">The revisions to which the client may skip, because it read the range there.</param>
    public static Violation? Check(StoreHistory history, KeyRange range, EtcdEvent[] events, long[] baselines)
    {
        var watch = new WatchRecord(id: 0, client: 0, new WatchRequest(range) { StartRevision = 1 }, 0, TimeSpan.Zero);
        var delivered = Array.ConvertAll(events, one => ToWatchEvent(history, one));
        if (delivered.Length > 0)
        {
            watch.Add(new WatchEvents(Seq: 1, TimeSpan.Zero, history.Revision, delivered));
        }


        var owed = OwedChanges(history, [.. events.Select(static one => one.Revision)], baselines);
        var order = new CertifiedOrder(owed, writers: []);
        var execution = new ExecutionHistory([], [watch], [], history.Revision, Converged: true);
        var violation = WatchLaws.Check(watch, execution, order, new CompactionBounds([]), 0, new OracleOptions());
        return violation is null
            ? null
            : violation with { Message = violation.Message.Replace($"{watch}", "The watch", StringComparison.Ordinal) };
    }

    /// <summary>Omits the revisions between each baseline and the last delivered event before it.</summary>
    private static IReadOnlyList<Change>[] OwedChanges(StoreHistory history, HashSet<long> delivered, long[] baselines)
    {
        var known = baselines.Select(revision => Math.Min(revision, history.Revision)).ToHashSet();
        var owed = new IReadOnlyList<Change>[history.Revisions.Count];
        var isSkipped = false;
        for (var revision = owed.Length - 1; revision >= 0; revision--)
        {
            isSkipped = (isSkipped || known.Contains(revision)) && !delivered.Contains(revision);
            owed[revision] = isSkipped ? [] : history.Revisions[revision];
        }

        return owed;
    }

    /// <summary>Adds the metadata that a public event lacks, if the event matches a change.</summary>
    private static WatchEvent ToWatchEvent(StoreHistory history, EtcdEvent received)
    {
        var (key, value, revision) = received;
        var changes = revision >= 0 && revision <= history.Revision ? history.Revisions[(int)revision] : [];
        var kv = Array.Find(changes, change => StoreHistory.ToEvent(change.Kv).Key == key)?.Kv;
        if (kv is null || StoreHistory.ToEvent(kv) != received)
        {
            kv = value is null ? KeyValue.Tombstone(Blob.Utf8(key), revision)
                : kv is { IsTombstone: false } ? kv with { Value = Blob.Utf8(value) }
                : new KeyValue(Blob.Utf8(key), Blob.Utf8(value), revision, revision, Version: 1);
        }

        return new WatchEvent(value is null ? ChangeType.Delete : ChangeType.Put, kv, PrevKv: null);
    }
}
