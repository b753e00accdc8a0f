using static Vigil.Model.WatchRule;

namespace Vigil.Model;

/// <summary>The rules of one watch: which response may come next, given the history of the store.</summary>
/// <remarks>
/// The value is immutable. Each check returns the value after a response, or throws a
/// <see cref="WatchViolationException"/>. Source: etcd's "KV API guarantees", section "Watch APIs".
/// </remarks>
internal readonly record struct WatchChecker
{
    private const int MaxListedRevisions = 8;

    /// <summary>Begins to check a watch.</summary>
    /// <param name="request">The request.</param>
    /// <param name="revision">A revision that the store had reached before the request; 0 if none is known.</param>
    /// <param name="compactRevision">A compaction that had taken effect before the request; 0 if none is known.</param>
    public WatchChecker(WatchRequest request, long revision = 0, long compactRevision = 0)
    {
        Request = request;
        Start = Math.Max(0, request.StartRevision);
        Next = request.StartRevision == 0 ? revision + 1 : Start;
        CompactedAtRequest = IsStarted && Start < compactRevision ? compactRevision : 0;
    }

    /// <summary>The request.</summary>
    public WatchRequest Request { get; }

    /// <summary>The first revision to deliver; 0 until a response shows where a watch from now has started.</summary>
    public long Start { get; private init; }

    /// <summary>The first revision that is not completely delivered; a lower bound until the watch starts.</summary>
    public long Next { get; init; }

    /// <summary>Whether the watch has reported its creation.</summary>
    public bool IsCreated { get; private init; }

    /// <summary>Whether <see cref="Start"/> is known.</summary>
    public bool IsStarted => Start > 0;

    /// <summary>Whether the watch must get the compaction error, because its start was compacted before.</summary>
    public bool StartsCompacted => CompactedAtRequest > 0 && !Request.MayShare;

    /// <summary>The number of changes of revision <see cref="Next"/> that the watch has passed.</summary>
    private int Passed { get; init; }

    /// <summary>The compaction that had removed the start revision before the request; 0 for none.</summary>
    private long CompactedAtRequest { get; init; }

    /// <summary>Whether the watch waits for a start revision after the store's next revision.</summary>
    public bool IsInFuture(IStoreHistory store) => Next > store.Revision + 1;

    /// <summary>Returns the events that the watch has yet to deliver, in order.</summary>
    public IEnumerable<WatchEvent> Undelivered(IStoreHistory store)
    {
        for (var watch = this; watch.FindNext(store, store.Revision) is { } change; watch = watch.After(change))
        {
            yield return Request.EventOf(change);
        }
    }

    /// <summary>Returns the watch that delivers everything from a revision on, and nothing before it.</summary>
    public WatchChecker From(long revision) =>
        this with { Start = revision, Next = revision, Passed = 0, CompactedAtRequest = 0 };

    /// <summary>Checks the next response, except for the response to the user's cancellation.</summary>
    public WatchChecker Check(WatchResponse response, IStoreHistory store) => response switch
    {
        WatchResponse.Created => Created(response.Revision, store),
        WatchResponse.Events events => Events(events, store),
        WatchResponse.Progress => Progress(response.Revision, store),
        WatchResponse.Compacted => Compacted(response.Revision, store),
        WatchResponse.Snapshot snapshot => Snapshot(snapshot, store),
        WatchResponse.Canceled canceled => Ended(canceled.Reason),
        WatchResponse.Rejected rejected => Ended(rejected.Reason),
        _ => throw new ArgumentOutOfRangeException(nameof(response)),
    };

    /// <summary>Checks the next event of an API that delivers single events.</summary>
    public WatchChecker Check(WatchEvent actual, IStoreHistory store) =>
        Event(actual, new WatchResponse.Events(actual.Revision, [actual]), store);

    /// <summary>Checks a watch that has no further response. It must have delivered everything.</summary>
    /// <returns>The watch as long as it stays connected: it needs none of the revisions so far again.</returns>
    public WatchChecker Idle(IStoreHistory store)
    {
        RequireHistory("never got the compaction error");
        return FindNext(store, store.Revision) is { } missing
            ? throw Gap(Convergence, store, store.Revision, $"it never delivered {Request.EventOf(missing)}")
            : this with { Next = Math.Max(Next, store.Revision + 1), Passed = 0 };
    }

    /// <summary>Checks the pairs that stand for all changes up to their revision.</summary>
    /// <param name="actual">The pairs.</param>
    /// <param name="store">The store.</param>
    /// <param name="isNewest">Whether only the last modified pair is due. Of several, that is the lowest key.</param>
    public WatchChecker Replace(WatchResponse.Snapshot actual, IStoreHistory store, bool isNewest = false)
    {
        var revision = actual.Revision;
        RequireReached(StateRebuilt, "read its range", revision, store);
        var pairs = store.PairsAt(Request.Keys, revision);
        var expected = isNewest
            ? [.. pairs.OrderByDescending(static pair => pair.ModRevision).Take(Request.NoPut ? 0 : 1)]
            : pairs;
        var difference = revision < Next - 1
            ? $"the store had reached {Next - 1} before"
            : Difference.Of("Kvs", expected, actual.Pairs);
        return difference is null
            ? From(revision + 1)
            : throw Violation(StateRebuilt, $"read its range at {revision}, but {difference}", revision);
    }

    /// <summary>Creates the exception for a violation by this watch.</summary>
    public WatchViolationException Violation(WatchRule rule, string problem, long? revision = null) =>
        new(rule, Subject, problem) { Revision = revision };

    private string Subject => $"The watch of {Request.Range}";

    private WatchChecker Created(long revision, IStoreHistory store)
    {
        if (IsCreated)
        {
            throw Violation(Unique, "was created twice");
        }

        if (!IsStarted && revision + 1 < Next)
        {
            throw Violation(Reliable, $"starts after revision {revision}, though the store had reached revision"
                + $" {Next - 1} before the watch was requested");
        }

        RequireReached(Faithful, "was created", revision, store);
        return (IsStarted ? this : From(revision + 1)) with { IsCreated = true };
    }

    private WatchChecker Events(WatchResponse.Events response, IStoreHistory store)
    {
        var watch = response.Items.Count > 0 ? this : throw Violation(Faithful, "delivered a response without events");
        for (var i = 0; i < response.Items.Count; i++)
        {
            watch = watch.Event(response.Items[i], response, store);
        }

        var last = response.Items[^1].Revision;
        if (watch.FindNext(store, last) is { } rest)
        {
            throw watch.Gap(Atomic, store, last, $"it delivered revision {last} without {Request.EventOf(rest)}."
                + " A revision must arrive complete, in one response");
        }

        if (response.Revision < last)
        {
            throw Violation(
                Ordered, $"delivered revision {last} in a response whose header says {response.Revision}", last);
        }

        RequireReached(Faithful, "delivered events", response.Revision, store);
        return watch;
    }

    private WatchChecker Event(WatchEvent actual, WatchResponse.Events response, IStoreHistory store)
    {
        RequireHistory("delivered events instead of the compaction error");
        var watch = IsStarted ? this : From(Math.Max(Next, actual.Revision));
        var change = watch.FindNext(store, actual.Revision);
        var expected = change is null ? null : Request.EventOf(change);
        if (change is null || expected is null || !expected.IsSameChange(actual))
        {
            throw watch.Misplaced(actual, expected, response, store);
        }

        if (Difference.Of("Kv", expected.Kv, actual.Kv) is { } difference)
        {
            var rule = actual.Kv.IsCreate == expected.Kv.IsCreate ? Faithful : IsCreateRight;
            throw Violation(rule, $"delivered {actual}, whose {difference}", actual.Revision);
        }

        // History has no previous pair for a change at or below the compacted revision.
        var isFromHistory = response.Source == EventSource.History
            || (response.Source == EventSource.Unknown && actual.PrevKv is null);
        var lacksPrevious = isFromHistory && actual.Revision <= store.CompactRevision;
        if (Difference.Of("PrevKv", lacksPrevious ? null : expected.PrevKv, actual.PrevKv) is { } previous)
        {
            throw Violation(PrevKvRight, $"delivered {actual}, whose {previous}", actual.Revision);
        }

        watch = watch.After(change);
        return watch.FindNext(store, watch.Next) is null ? watch with { Next = watch.Next + 1, Passed = 0 } : watch;
    }

    private WatchChecker Progress(long revision, IStoreHistory store)
    {
        RequireHistory("reported progress instead of the compaction error");
        if (revision < Start - 1)
        {
            throw Violation(NothingBelowStart, $"reported progress at {revision}, below its start revision, {Start}:"
                + " a client that resumes there would get events that it did not request", revision);
        }

        if (revision < Next - 1)
        {
            throw Violation(
                Bookmarkable, $"reported progress at {revision}, though it had already reached {Next - 1}", revision);
        }

        if (IsStarted && FindNext(store, revision) is { } skipped)
        {
            var evidence = $"it reported progress at {revision}, but had not delivered {Request.EventOf(skipped)}";
            throw Gap(Bookmarkable, store, revision, evidence, at: revision);
        }

        RequireReached(Bookmarkable, "reported progress", revision, store);
        return IsStarted ? this with { Next = revision + 1, Passed = 0 } : From(revision + 1);
    }

    private WatchChecker Compacted(long revision, IStoreHistory store)
    {
        var objection = !store.WasCompactedAt(revision) ? "nobody had requested that compaction"
            : Next >= revision ? $"it needs no events before revision {Next}"
            : revision < CompactedAtRequest ? $"a compaction at {CompactedAtRequest} had preceded its request"
            : null;
        return objection is null
            ? this
            : throw Violation(CompactionError, $"reported a compaction at {revision}, but {objection}", revision);
    }

    /// <summary>A snapshot replaces history only if the watch needs that history, and it is compacted.</summary>
    private WatchChecker Snapshot(WatchResponse.Snapshot snapshot, IStoreHistory store)
    {
        if (!Request.Resync || Next >= store.CompactRevision || Next > snapshot.Revision)
        {
            throw Violation(
                StateRebuilt, $"delivered a snapshot at {snapshot.Revision} without a reason", snapshot.Revision);
        }

        return Replace(snapshot, store);
    }

    private WatchChecker Ended(string reason) =>
        Request.Rejection is null ? throw Violation(Reliable, $"was canceled without reason: {reason}") : this;

    private void RequireHistory(string problem)
    {
        if (StartsCompacted)
        {
            throw Violation(
                CompactionError, $"{problem}, though a compaction at {CompactedAtRequest} had preceded its request");
        }
    }

    private void RequireReached(WatchRule rule, string action, long revision, IStoreHistory store)
    {
        if (revision > store.Revision)
        {
            throw Violation(rule, $"{action} at {revision}, though the store is only at {store.Revision}", revision);
        }
    }

    /// <summary>Finds the next change that the watch wants, up to a revision.</summary>
    private Change? FindNext(IStoreHistory store, long lastRevision)
    {
        var end = Math.Min(lastRevision, store.Revision);
        for (var (revision, index) = (Next, Passed); revision <= end; (revision, index) = (revision + 1, 0))
        {
            for (var changes = store.ChangesAt(revision); index < changes.Count; index++)
            {
                if (Request.Wants(changes[index].Type, changes[index].Kv.Key))
                {
                    return changes[index];
                }
            }
        }

        return null;
    }

    private WatchChecker After(Change change) => this with { Next = change.Revision, Passed = change.Sub + 1 };

    /// <summary>Names the rule that an event violates if it is not the next event.</summary>
    private WatchViolationException Misplaced(
        WatchEvent actual, WatchEvent? expected, WatchResponse.Events response, IStoreHistory store)
    {
        var revision = actual.Revision;
        var change = store.ChangesAt(revision).FirstOrDefault(
            change => change.Type == actual.Type && change.Kv.Key == actual.Kv.Key);
        (WatchRule Rule, string Detail)? found =
            !Request.Wants(actual.Type, actual.Kv.Key) ? (Filtered, ", which it did not request")
            : change is null ? (Faithful, $", but no such change was made at revision {revision}")
            : revision < Start ? (NothingBelowStart, $", below its start revision, {Start}")
            : revision < Next || (revision == Next && change.Sub < Passed) ? (Unique, " for the second time")
            : expected is not null && response.Items.Any(expected.IsSameChange) ? (Ordered, $" before {expected}")
            : null;
        if (found is var (rule, detail))
        {
            return new(rule, Subject, $"delivered {actual}{detail}") { Revision = revision, Unexpected = actual };
        }

        var evidence = $"it delivered {actual}, but not {expected} before it";
        return expected?.Revision == revision
            ? Gap(Atomic, store, revision, evidence, at: revision, actual)
            : Gap(Reliable, store, revision - 1, evidence, at: revision, actual);
    }

    /// <summary>Reports that the events up to a revision are missing.</summary>
    private WatchViolationException Gap(
        WatchRule rule,
        IStoreHistory store,
        long lastRevision,
        string evidence,
        long? at = null,
        WatchEvent? unexpected = null)
    {
        var missing = Undelivered(store)
            .TakeWhile(one => one.Revision <= lastRevision)
            .DistinctBy(static one => one.Revision)
            .ToList();
        var listed = missing[..Math.Min(missing.Count, MaxListedRevisions)];
        var revisions = (missing.Count == 1 ? "revision " : "revisions ")
            + string.Join(", ", listed.Select(static one => one.Revision))
            + (missing.Count > listed.Count ? $" and {missing.Count - listed.Count} more" : "");
        return new(rule, Subject, $"has a gap at {revisions}: {evidence}")
        {
            Revision = at ?? missing[0].Revision,
            Unexpected = unexpected,
            Missing = listed,
        };
    }
}
