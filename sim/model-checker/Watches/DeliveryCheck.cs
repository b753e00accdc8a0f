using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using static Vigil.Sim.Harness.ModelChecking.StateViolation;

namespace Vigil.Sim.Harness.ModelChecking.Watches;

/// <summary>Compares the next response of a watch with the reference model.</summary>
/// <param name="Watch">The watch.</param>
/// <param name="Next">The first revision that the watch has not delivered.</param>
/// <param name="History">The writes so far.</param>
/// <param name="Compacted">The compacted revision; 0 before the first compaction.</param>
internal readonly record struct DeliveryCheck(WatchShape Watch, long Next, ModelHistory History, long Compacted)
{
    /// <summary>Checks that events are exactly the next whole revisions.</summary>
    /// <returns>The new value of <see cref="Next"/>.</returns>
    public long CheckEvents(ReadOnlySpan<WatchEvent> events, long headerRevision)
    {
        if (events[0].Revision < Next)
        {
            throw Wrong(Law.Unique, $"delivers {events[0]}");
        }

        var last = events[^1].Revision;
        foreach (var change in History.Changes)
        {
            if (IsOwed(change, last))
            {
                CheckEvent(events.IsEmpty ? throw Wrong(Law.Atomic, $"leaves out {change}") : events[0], change);
                events = events[1..];
            }
        }

        if (!events.IsEmpty)
        {
            throw Wrong(Law.Filtered, $"delivers {events[0]}, which it did not request");
        }

        Require(
            headerRevision >= last && headerRevision <= History.Revision,
            Law.Faithful,
            "The revision of a response is below its events, or above the store's revision.");
        return last + 1;
    }

    /// <summary>Checks that a progress response neither goes back nor overtakes an event.</summary>
    /// <returns>The new value of <see cref="Next"/>.</returns>
    public long CheckProgress(long revision)
    {
        if (revision + 1 < Next || revision > History.Revision)
        {
            throw Wrong(Law.Bookmarkable, $"reports progress at {revision}, while the store is at {History.Revision}");
        }

        return FindOwed(revision) is { } skipped
            ? throw Wrong(Law.Bookmarkable, $"reports progress at {revision} before {skipped}")
            : revision + 1;
    }

    /// <summary>Checks that the watch needs a revision that was compacted.</summary>
    public void CheckCompactionError(long compactRevision)
    {
        if (Next >= compactRevision || compactRevision > Compacted)
        {
            throw Wrong(Law.CompactionError, $"fails for a compaction at {compactRevision}");
        }
    }

    /// <summary>Checks that the watch has delivered every event.</summary>
    public void CheckAtRest()
    {
        if (FindOwed(History.Revision) is { } missing)
        {
            throw Wrong(Law.Convergence, $"never delivers {missing}");
        }
    }

    private void CheckEvent(WatchEvent actual, Change expected)
    {
        if (actual.Type != expected.Type || actual.Kv != expected.Kv)
        {
            var property = actual.Revision > expected.Revision ? Law.Reliable : Law.Faithful;
            throw Wrong(property, $"delivers {actual} instead of {expected}");
        }

        var mayBeCompacted = actual.PrevKv is null && expected.Revision <= Compacted;
        if (actual.PrevKv != (Watch.PrevKv ? expected.PrevKv : null) && !mayBeCompacted)
        {
            throw Wrong(Law.PrevKvRight, $"delivers {expected} with the previous pair '{actual.PrevKv}'");
        }
    }

    private Change? FindOwed(long lastRevision)
    {
        foreach (var change in History.Changes)
        {
            if (IsOwed(change, lastRevision))
            {
                return change;
            }
        }

        return null;
    }

    private bool IsOwed(Change change, long lastRevision) =>
        change.Revision >= Next && change.Revision <= lastRevision && Watch.Wants(change);

    private StateViolationException Wrong(Law property, string what) =>
        new(property, $"The watch of {Watch.Range} must continue at revision {Next}, but {what}.");
}
