using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;

namespace Vigil.Sim.Harness.Checks.Oracle;

/// <summary>
/// Checks one logical watch by comparing the delivered events with the expected ones: the certified order, restricted
/// to the watch's keys, filters and start revision. Stops at the first violation, because later ones usually follow
/// from it.
/// </summary>
internal sealed class WatchLaws
{
    /// <summary>The number of missing revisions that a violation lists, and whose writes it refers to.</summary>
    private const int MaxListedRevisions = 8;

    private readonly WatchRecord _watch;
    private readonly ExecutionHistory _history;
    private readonly CertifiedOrder _order;
    private readonly CompactionBounds _bounds;
    private readonly OracleOptions _options;
    private readonly WatchExpectation _expected;
    private long _progress;
    private long _lastEvent;
    private bool _isCreated;
    private bool _isEnded;
    private bool _isResumed;

    private WatchLaws(
        WatchRecord watch,
        ExecutionHistory history,
        CertifiedOrder order,
        CompactionBounds bounds,
        OracleOptions options)
    {
        _watch = watch;
        _history = history;
        _order = order;
        _bounds = bounds;
        _options = options;
        _expected = new WatchExpectation(watch.Request, order);
    }

    /// <summary>Returns the first violation of a watch; null when there is none.</summary>
    /// <param name="watch">The watch.</param>
    /// <param name="history">The history that the watch belongs to.</param>
    /// <param name="order">The order of the writes.</param>
    /// <param name="bounds">The compaction bounds of the same history.</param>
    /// <param name="returnedRevision">The largest revision that had been returned when the watch was requested.</param>
    /// <param name="options">How strictly to check.</param>
    public static Violation? Check(
        WatchRecord watch,
        ExecutionHistory history,
        CertifiedOrder order,
        CompactionBounds bounds,
        long returnedRevision,
        OracleOptions options) =>
        new WatchLaws(watch, history, order, bounds, options).Check(returnedRevision);

    private Violation? Check(long returnedRevision)
    {
        foreach (var item in _watch.Items)
        {
            if (_isEnded)
            {
                return Wrong(Law.Ordered, item, $"{_watch} delivered something after it had ended.");
            }

            var violation = item switch
            {
                WatchCreated created => CheckCreated(created, returnedRevision),
                WatchEvents events => CheckEvents(events),
                WatchProgress progress => CheckProgress(progress),
                WatchCompacted compacted => CheckCompacted(compacted),
                WatchReconnected => Resume(),
                WatchCanceled canceled => CheckCanceled(canceled),
                _ => End(),
            };
            if (violation is not null)
            {
                return violation;
            }
        }

        return CheckEnd();
    }

    private Violation? Resume()
    {
        _isResumed = true;
        return null;
    }

    private Violation? End()
    {
        _isEnded = true;
        return null;
    }

    private Violation? CheckCreated(WatchCreated created, long returnedRevision)
    {
        if (_isCreated)
        {
            return Wrong(Law.Unique, created, $"{_watch} was created twice.");
        }

        _isCreated = true;
        if (_watch.Request.StartRevision != 0)
        {
            return null;
        }

        _expected.StartAt(created.HeaderRevision + 1);
        return _options.SingleMember && created.HeaderRevision < returnedRevision
            ? Wrong(Law.Reliable, created, $"{_watch} starts after revision {created.HeaderRevision}, though revision "
                + $"{returnedRevision} had been returned before it was requested.")
            : null;
    }

    private Violation? CheckEvents(WatchEvents events)
    {
        if (MustBeCompacted() is { } compacted)
        {
            return Wrong(Law.CompactionError, events, $"{_watch} delivered events, though a compaction at {compacted}"
                + " had returned before it was requested: it must get the compaction error.");
        }

        var batchFirst = _expected.Delivered;
        if (!_expected.IsStarted && events.Events.Count > 0)
        {
            _expected.StartAt(events.Events[0].Revision);
        }

        foreach (var e in events.Events)
        {
            if (CheckEvent(events, e, batchFirst) is { } violation)
            {
                return violation;
            }

            _lastEvent = e.Revision;
        }

        if (_expected.Next is { } rest && rest.Revision == _lastEvent && events.Events.Count > 0)
        {
            var evidence = $"it delivered revision {rest.Revision} without {rest}. A revision must arrive complete, in"
                + " one response";
            return Gap(Law.Atomic, events, rest, through: rest.Revision, evidence);
        }

        return events.HeaderRevision < _lastEvent && events.Events.Count > 0
            ? Wrong(Law.Ordered, events, $"{_watch} delivered revision {_lastEvent} in a response whose header says"
                + $" {events.HeaderRevision}.", _lastEvent)
            : null;
    }

    private Violation? CheckEvent(WatchEvents events, WatchEvent e, int batchFirst)
    {
        var next = _expected.Next;
        if (next is null || !IsSame(next, e))
        {
            return Misplaced(events, e, next, batchFirst);
        }

        _expected.MarkDelivered();
        return CheckContent(events, e, next);
    }

    private Violation? CheckContent(WatchEvents events, WatchEvent e, Change change)
    {
        if (!e.Kv.Equals(change.Kv))
        {
            var law = e.Kv.IsCreate != change.Kv.IsCreate ? Law.IsCreateRight : Law.Faithful;
            return Wrong(law, events, $"{_watch} delivered {e}, but the change was {change}.", e.Revision);
        }

        if (e.PrevKv is not null)
        {
            if (!_watch.Request.PrevKv || !e.PrevKv.Equals(change.PrevKv))
            {
                var right = !_watch.Request.PrevKv ? "it did not request the previous pair"
                    : change.PrevKv is null ? "there was none" : $"the correct pair is {change.PrevKv}";
                return Wrong(Law.PrevKvRight, events, $"{_watch} delivered {e} with the previous pair {e.PrevKv}, but"
                    + $" {right}.", e.Revision);
            }

            return null;
        }

        var isMissing = _watch.Request.PrevKv && change.PrevKv is not null
            && _bounds.AtMost(events.Seq) <= e.Revision - 1;
        return isMissing
            ? Wrong(
                Law.PrevKvRight, events, $"{_watch} delivered {e} without the previous pair, {change.PrevKv}, which"
                + " no compaction had removed.", e.Revision)
            : null;
    }

    /// <summary>Describes what is wrong with an event that is not the next expected one.</summary>
    private Violation Misplaced(WatchEvents events, WatchEvent e, Change? next, int batchFirst)
    {
        var violation = DescribeMisplaced(events, e, next, batchFirst);
        var law = violation.Law;
        var isResumption = _isResumed && (law == Law.Unique || law == Law.Ordered || law == Law.Reliable);
        return violation with { Law = isResumption ? Law.Resumable : law, Revision = e.Revision };
    }

    private Violation DescribeMisplaced(WatchEvents events, WatchEvent e, Change? next, int batchFirst)
    {
        var delivered = $"{_watch} delivered {e}";
        if (!_watch.Request.Wants(e.Type, e.Kv.Key))
        {
            return Wrong(Law.Filtered, events, $"{delivered}, which it did not request.");
        }

        var happened = Find(e);
        if (happened is null)
        {
            return Wrong(Law.Faithful, events, $"{delivered}, but no such change was made at revision {e.Revision}.");
        }

        if (e.Revision < _expected.Start)
        {
            return Wrong(Law.NothingBelowStart, events, $"{delivered}, below its start revision, {_expected.Start}.");
        }

        var place = _expected.PlaceOf(happened);
        if (place >= 0 && place < _expected.Delivered)
        {
            return Wrong(Law.Unique, events, $"{delivered} for the second time.");
        }

        if (e.Revision <= _progress)
        {
            return Wrong(Law.Bookmarkable, events, $"{delivered} after a progress notification at {_progress}.");
        }

        if (next is null)
        {
            return Wrong(Law.Reliable, events, $"{delivered}, though no further event was expected.");
        }

        if (IsDeliveredLater(events, next))
        {
            return Wrong(Law.Ordered, events, $"{delivered} before {next}.");
        }

        var isSameRevision = next.Revision == e.Revision && _expected.Delivered >= batchFirst;
        return isSameRevision
            ? Gap(Law.Atomic, events, next, through: e.Revision, $"it delivered {e} without {next}")
            : Gap(Law.Reliable, events, next, through: e.Revision - 1, $"it delivered {e}, but not {next} before it");
    }

    private Violation? CheckProgress(WatchProgress progress)
    {
        if (MustBeCompacted() is { } compacted)
        {
            return Wrong(Law.CompactionError, progress, $"{_watch} reported progress, though a compaction at"
                + $" {compacted} had returned before it was requested: it must get the compaction error.");
        }

        var revision = progress.HeaderRevision;
        if (revision < _watch.Request.StartRevision - 1)
        {
            return Wrong(Law.NothingBelowStart, progress, $"{_watch} reported progress at {revision}, below its"
                + " start revision: a client that resumes there would get events that it did not request.", revision);
        }

        if (revision < _progress || revision < _lastEvent)
        {
            return Wrong(Law.Bookmarkable, progress, $"{_watch} reported progress at {revision}, though it had"
                + $" already reached {Math.Max(_progress, _lastEvent)}.", revision);
        }

        _progress = revision;
        if (_expected.Next is not { } next || next.Revision > revision)
        {
            return null;
        }

        var evidence = $"it reported progress at {revision}, but had not delivered {next}";
        return Gap(Law.Bookmarkable, progress, next, through: revision, evidence) with { Revision = revision };
    }

    private Violation? CheckCompacted(WatchCompacted compacted)
    {
        _isEnded = true;
        var revision = compacted.CompactRevision;
        if (!_bounds.MayBe(revision) || _bounds.AtMost(compacted.Seq) < revision)
        {
            return Wrong(Law.CompactionError, compacted, $"{_watch} reported {revision} as the compacted revision,"
                + " but nobody had requested that compaction.", revision);
        }

        var needed = Math.Max(_expected.Start, Math.Max(_lastEvent, _progress) + 1);
        if (_expected.IsStarted && needed >= revision)
        {
            return Wrong(Law.CompactionError, compacted, $"{_watch} was canceled by the compaction at {revision}, but"
                + $" needs no events before revision {needed}.", revision);
        }

        var least = _bounds.AtLeast(_watch.Invoked);
        return _options.SingleMember && revision < least
            ? Wrong(Law.CompactionError, compacted, $"{_watch} reported {revision} as the compacted revision,"
                + $" though a compaction at {least} had returned before it was requested.", revision)
            : null;
    }

    /// <summary>Checks that the server canceled the watch for a valid reason.</summary>
    private Violation? CheckCanceled(WatchCanceled canceled)
    {
        _isEnded = true;
        return _watch.Request.Range.IsEmpty || _watch.Request.StartRevision < 0
            ? null
            : Wrong(Law.Reliable, canceled, $"{_watch} was canceled without reason: {canceled.Reason}.");
    }

    private Violation? CheckEnd()
    {
        if (!_history.Converged || !_watch.IsLive)
        {
            return null;
        }

        if (MustBeCompacted() is { } compacted)
        {
            return Wrong(Law.CompactionError, null, $"{_watch} never got the compaction error, though a compaction at"
                + $" {compacted} had returned before it was requested.");
        }

        if (_watch.Request.StartRevision < 0)
        {
            // The revision does not exist. A server that accepts the watch anyway guarantees nothing for it.
            return null;
        }

        var despiteHealing = _history.Faults.Count > 0 ? ", though all faults were healed" : "";
        if (!_expected.IsStarted)
        {
            return Wrong(Law.Convergence, null, $"{_watch} was never created{despiteHealing}.");
        }

        var last = _history.FinalRevision ?? _order.LastRevision;
        return _expected.Next is { } missing && missing.Revision <= last
            ? Gap(Law.Convergence, null, missing, through: last, $"it never delivered {missing}{despiteHealing}")
            : null;
    }

    /// <summary>Reports missing events, with their revisions and the operations that wrote them.</summary>
    /// <param name="law">The violated law.</param>
    /// <param name="item">The response that skipped the events; null if the watch delivered nothing after them.</param>
    /// <param name="first">The first missing event.</param>
    /// <param name="through">The last revision that the watch should have delivered by then.</param>
    /// <param name="evidence">A clause that says how the gap became visible.</param>
    private Violation Gap(Law law, WatchItem? item, Change first, long through, string evidence)
    {
        List<long> missing = [first.Revision];
        for (var revision = first.Revision + 1; revision <= Math.Min(through, _order.LastRevision); revision++)
        {
            if (_order.Changes(revision).Any(change => _watch.Request.Wants(change.Type, change.Kv.Key)))
            {
                missing.Add(revision);
            }
        }

        var listed = missing.Take(MaxListedRevisions).ToList();
        var noun = missing.Count == 1 ? "revision" : "revisions";
        var rest = missing.Count > listed.Count ? $" and {missing.Count - listed.Count} more" : "";
        var text = $"{_watch} has a gap at {noun} {string.Join(", ", listed)}{rest}: {evidence}.";
        var writers = listed.Select(_order.Writer).Where(static writer => writer >= 0);
        return Wrong(law, item, text, first.Revision) with { Operations = [.. writers] };
    }

    /// <summary>The compaction that must have affected this watch; null when there is none.</summary>
    private long? MustBeCompacted()
    {
        var compacted = _bounds.AtLeast(_watch.Invoked);
        var start = _watch.Request.StartRevision;
        var mustAsk = _options.SingleMember && !_watch.Request.MayShare;
        return mustAsk && start > 0 && start < compacted ? compacted : null;
    }

    private Change? Find(WatchEvent e)
    {
        var changes = _order.Changes(e.Revision);
        for (var i = 0; i < changes.Count; i++)
        {
            if (IsSame(changes[i], e))
            {
                return changes[i];
            }
        }

        return null;
    }

    private bool IsDeliveredLater(WatchEvents since, Change change)
    {
        foreach (var item in _watch.Items)
        {
            if (item.Seq >= since.Seq && item is WatchEvents events && IsAmong(events.Events, change))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsAmong(IReadOnlyList<WatchEvent> events, Change change)
    {
        foreach (var e in events)
        {
            if (IsSame(change, e))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsSame(Change change, WatchEvent e) =>
        change.Revision == e.Revision && change.Type == e.Type && change.Kv.Key == e.Kv.Key;

    private Violation Wrong(Law law, WatchItem? item, string text, long? revision = null) => new(law, text)
    {
        Watch = _watch.Id,
        Revision = revision,
        Seq = item?.Seq,
    };
}
