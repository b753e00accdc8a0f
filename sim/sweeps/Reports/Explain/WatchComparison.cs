using Vigil.Model;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>Compares the events that a watch delivered with the certified order, and labels every difference.</summary>
/// <remarks>
/// Unlike <see cref="WatchLaws"/> it does not stop at the first difference, because a page shows all of them, and
/// which ones the violation refers to.
/// </remarks>
internal sealed class WatchComparison
{
    private readonly CertifiedOrder? _order;
    private readonly IReadOnlyList<Violation> _violations;
    private readonly bool _hasConverged;
    private readonly WatchRecord _watch;
    private readonly IReadOnlyDictionary<long, int> _momentOf;
    private readonly List<DeliveredItem> _delivered = [];
    private readonly List<(WatchEvent Event, int Moment)> _events = [];
    private readonly List<(long Revision, int Moment, bool IsBroken)> _progress = [];
    private readonly List<WatchEvent> _expected;
    private readonly long _start;

    /// <summary>Prepares the comparison of one watch.</summary>
    /// <param name="watch">The watch.</param>
    /// <param name="order">The order of the writes; null if none was found.</param>
    /// <param name="violations">The violations of the execution.</param>
    /// <param name="hasConverged">Whether a live watch must have delivered everything.</param>
    /// <param name="momentOf">The moment for each sequence number of the history.</param>
    public WatchComparison(
        WatchRecord watch,
        CertifiedOrder? order,
        IReadOnlyList<Violation> violations,
        bool hasConverged,
        IReadOnlyDictionary<long, int> momentOf)
    {
        (_watch, _order, _violations, _hasConverged, _momentOf) = (watch, order, violations, hasConverged, momentOf);
        _start = StartOf(watch);
        _expected = _start > 0 && order is not null
            ? [.. new WatchChecker(watch.Request).From(_start).Undelivered(RecordedStore.Of(order, new([])))]
            : [];
    }

    private static long StartOf(WatchRecord watch)
    {
        if (watch.Request.StartRevision > 0)
        {
            return watch.Request.StartRevision;
        }

        var created = watch.Items.OfType<WatchCreated>().FirstOrDefault();
        var first = watch.Items.OfType<WatchEvents>().FirstOrDefault();
        return created?.HeaderRevision + 1 ?? first?.Events[0].Revision ?? 0;
    }

    /// <summary>Returns the row of the watch, whose user runs in the given process.</summary>
    public WatchRow Compare(string lane)
    {
        foreach (var item in _watch.Items)
        {
            Take(item);
        }

        return new WatchRow(
            _watch.Id,
            lane,
            _watch.Request.ToString(),
            _momentOf[_watch.Invoked],
            [.. _expected.Select(ToExpected).OfType<ExpectedEvent>()],
            _delivered);
    }

    private void Take(WatchItem item)
    {
        var moment = _momentOf[item.Seq];
        var isBroken = HistoryTrace.IsAbout(_violations, _watch, item);
        switch (item)
        {
            case WatchEvents events:
                var before = _delivered.Count;
                foreach (var e in events.Events)
                {
                    Take(e, moment, isBroken);
                }

                if (isBroken && !_delivered.Skip(before).Any(item => item.IsBroken))
                {
                    // The violation is not a difference between events, so label it with the law's name.
                    _delivered[before] = _delivered[before] with { Mark = BrokenLaw(item).Name, IsBroken = true };
                }

                break;
            case WatchProgress progress:
                var isEarly = NextUndelivered() is { } next && next.Revision <= progress.HeaderRevision;
                var mark = isEarly ? "too early" : isBroken ? BrokenLaw(item).Name : "";
                _progress.Add((progress.HeaderRevision, moment, isBroken));
                Add("progress", progress.HeaderRevision, $"progress at {progress.HeaderRevision}", moment,
                    mark, isBroken);
                break;
            case WatchCreated created:
                Add("created", created.HeaderRevision, "created", moment, "", isBroken);
                break;
            case WatchReconnected:
                Add("resumed", LastDelivered, "new stream", moment, "", isBroken);
                break;
            default:
                var law = isBroken ? BrokenLaw(item).Name : "";
                Add("ended", LastDelivered, HistoryTrace.Describe(item), moment, law, isBroken);
                break;
        }
    }

    private long LastDelivered => _events.Count > 0 ? _events[^1].Event.Revision : Math.Max(1, _start - 1);

    private Law BrokenLaw(WatchItem item) =>
        _violations.First(violation => violation.Watch == _watch.Id && violation.Seq == item.Seq).Law;

    private void Add(string kind, long revision, string text, int moment, string mark, bool isBroken) =>
        _delivered.Add(new DeliveredItem(kind, revision, text, "", moment, mark, isBroken));

    private void Take(WatchEvent e, int moment, bool isBroken)
    {
        var mark = MarkOf(e);
        var isIt = isBroken && mark.Length > 0
            && _violations.Any(one => one.Watch == _watch.Id && (one.Revision ?? e.Revision) == e.Revision);
        _delivered.Add(new DeliveredItem(
            "event", e.Revision, EventText.Of(e.Type, e.Kv), e.Kv.Key.ToString(), moment, mark, isIt));
        _events.Add((e, moment));
    }

    private string MarkOf(WatchEvent e)
    {
        if (!_watch.Request.Wants(e.Type, e.Kv.Key))
        {
            return "not requested";
        }

        if (_events.Any(item => e.IsSameChange(item.Event)))
        {
            return "duplicate";
        }

        if (_start > 0 && e.Revision < _start)
        {
            return "below start revision";
        }

        if (_order is null)
        {
            return "";
        }

        var happened = _order.Changes(e.Revision).Select(_watch.Request.EventOf).FirstOrDefault(e.IsSameChange);
        if (happened is null)
        {
            return "never happened";
        }

        var isRight = e == happened || e == happened with { PrevKv = null };
        var isLate = e.Revision < LastDelivered && _events.Count > 0;
        var isAfterProgress = _progress.Any(progress => progress.Revision >= e.Revision);
        return !isRight ? "wrong" : isLate ? "out of order" : isAfterProgress ? "too late" : "";
    }

    private WatchEvent? NextUndelivered() =>
        _expected.FirstOrDefault(change => !_events.Any(item => change.IsSameChange(item.Event)));

    /// <summary>
    /// Returns an expected change with its label; null when the watch ended before the change was due.
    /// </summary>
    private ExpectedEvent? ToExpected(WatchEvent change)
    {
        var isDelivered = _events.Any(item => change.IsSameChange(item.Event));
        var since = isDelivered ? -1 : MissedSince(change);
        var isOwed = _watch.IsLive && _hasConverged;
        if (!isDelivered && since < 0 && !isOwed)
        {
            return null;
        }

        var mark = isDelivered ? "" : "gap";
        return new ExpectedEvent(
            change.Revision,
            EventText.Of(change.Type, change.Kv),
            change.Kv.Key.ToString(),
            mark,
            since,
            mark.Length > 0 && _violations.Any(IsAboutGap));
    }

    private bool IsAboutGap(Violation violation) =>
        violation.Watch == _watch.Id
        && (violation.Law == Law.Reliable || violation.Law == Law.Resumable || violation.Law == Law.Convergence
            || violation.Law == Law.Bookmarkable || violation.Law == Law.Atomic);

    /// <summary>The first moment that showed that a change was skipped; −1 for none.</summary>
    private int MissedSince(WatchEvent change)
    {
        var later = _events.Where(item => item.Event.Revision > change.Revision).Select(item => item.Moment);
        var said = _progress.Where(progress => progress.Revision >= change.Revision).Select(item => item.Moment);
        return later.Concat(said).DefaultIfEmpty(-1).Min();
    }
}
