using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>Merges everything that happened on all processes of an execution into one order.</summary>
internal sealed class Timeline
{
    private readonly ExecutionReport _report;
    private readonly MessageLog _log;
    private readonly KeySpace _keys;
    private readonly List<(double Order, Moment Moment)> _moments = [];

    private Timeline(ExecutionReport report, MessageLog log, KeySpace keys)
    {
        _report = report;
        _log = log;
        _keys = keys;
    }

    /// <summary>Returns the moments of an execution in order.</summary>
    /// <param name="report">The execution's result, with the clients' history.</param>
    /// <param name="log">The recorded network messages.</param>
    /// <param name="keys">The keys of the execution.</param>
    /// <param name="trace">The steps of the printed trace.</param>
    public static IReadOnlyList<Moment> Of(
        ExecutionReport report, MessageLog log, KeySpace keys, IReadOnlyList<TraceStep> trace)
    {
        var timeline = new Timeline(report, log, keys);
        timeline.AddOperations();
        timeline.AddWatches();
        timeline.AddNotes(trace);
        timeline.AddFaults();
        timeline.AddMessages();
        timeline.AddWrites();

        // The step of an operation is its call. Its write and its answer belong to the same step.
        var stepOf = trace.Index().ToDictionary(step => step.Item.Event, step => step.Index + 1);
        var moments = timeline._moments
            .OrderBy(entry => entry.Order)
            .Select((entry, id) => entry.Moment with { Id = id, Step = StepOf(entry.Moment) })
            .ToArray();
        return CausalPast.Mark(moments, report, CausalPast.Target(moments, report, trace));

        int StepOf(Moment moment) => stepOf.GetValueOrDefault(
            moment.Operation >= 0 ? log.History[report.History.Operations[moment.Operation].Invoked].Order
            : moment.Kind == MomentKind.Write ? -1
            : moment.Order);
    }

    /// <summary>Finds the first moment that a step describes.</summary>
    public static Moment FindMoment(IReadOnlyList<Moment> moments, TraceStep step) =>
        moments.First(moment => moment.Order == step.Event && moment.Kind != MomentKind.Write);

    /// <summary>The name of a client's process.</summary>
    public static string LaneOf(int client) => $"client-{client}";

    /// <summary>
    /// The process on which an operation is displayed; a server's own operations are shown on the server.
    /// </summary>
    private string LaneOf(Operation operation) =>
        !operation.IsOfClient ? FirstServer : LaneOf(operation.Client);

    private string FirstServer => ServerNames.First(_report.Workload.World);

    private void Add(LogPlace place, Moment moment) => _moments.Add((place.Order, moment));

    private void AddOperations()
    {
        foreach (var operation in _report.History.Operations)
        {
            var lane = LaneOf(operation);
            var keys = _keys.Of(operation.Request);
            var isBroken = _report.Violations.Any(violation => violation.Operations.Contains(operation.Id));
            var invoked = _log.History[operation.Invoked];
            var text = !operation.IsOfClient
                ? operation.ByItself
                : operation.Request.ToString();
            Add(invoked, Moment.At(invoked, MomentKind.Call, lane, text) with
            {
                Keys = keys,
                Operation = operation.Id,
            });
            if (operation.Returned != long.MaxValue)
            {
                var returned = _log.History[operation.Returned];
                Add(returned, Moment.At(returned, MomentKind.Answer, lane, operation.Outcome.ToString()) with
                {
                    Keys = keys,
                    Operation = operation.Id,
                    IsBroken = isBroken,
                });
            }
        }
    }

    private void AddWatches()
    {
        foreach (var watch in _report.History.Watches)
        {
            var lane = LaneOf(watch.Client);
            var keys = _keys.In(watch.Request.Range);
            var invoked = _log.History[watch.Invoked];
            Add(invoked, Moment.At(invoked, MomentKind.Watch, lane, $"watch {watch.Id} starts: {watch.Request}") with
            {
                Keys = keys,
                WatchId = watch.Id,
            });
            foreach (var item in watch.Items)
            {
                var place = _log.History[item.Seq];
                var text = $"watch {watch.Id} {HistoryTrace.Describe(item)}";
                Add(place, Moment.At(place, MomentKind.Delivered, lane, text) with
                {
                    Keys = keys,
                    WatchId = watch.Id,
                    IsBroken = HistoryTrace.IsAbout(_report.Violations, watch, item),
                });
            }
        }

        foreach (var snapshot in _report.History.Snapshots)
        {
            var watch = _report.History.Watches[snapshot.Watch];
            var place = _log.History[snapshot.Seq];
            var pairs = string.Join("; ", snapshot.Kvs);
            var text = $"watch {watch.Id} delivers a snapshot at revision {snapshot.Revision}: {pairs}";
            _moments.Add((place.Order + 0.5, Moment.At(place, MomentKind.Delivered, LaneOf(watch.Client), text) with
            {
                Keys = _keys.In(watch.Request.Range),
                WatchId = watch.Id,
            }));
        }
    }

    private void AddNotes(IReadOnlyList<TraceStep> trace)
    {
        foreach (var note in _report.History.Notes)
        {
            AddNote(note.Place, note.Who, note.What());
        }

        if (trace is [.., { Event: int.MaxValue } check])
        {
            var end = new LogPlace(long.MaxValue, check.Event, _report.Choices.Count, _report.Elapsed);
            AddNote(end, check.Who, check.What);
        }

        void AddNote(LogPlace place, string who, string what)
        {
            var lane = ServerNames.Contains(who) || who.StartsWith("client", StringComparison.Ordinal)
                ? who.Replace(' ', '-')
                : FirstServer;
            if (what.Length > 0)
            {
                Add(place, Moment.At(place, MomentKind.Note, lane, what));
            }
        }
    }

    private void AddFaults()
    {
        var faults = _report.History.Faults;
        for (var i = 0; i < faults.Count; i++)
        {
            var place = _log.History[faults[i].Seq];
            Add(place, Moment.At(place, MomentKind.Fault, faults[i].Processes[0], faults[i].Text) with { Fault = i });
        }
    }

    private void AddMessages()
    {
        var keysOfCalls = new SortedDictionary<int, IReadOnlyList<string>>();
        foreach (var message in _log.Messages)
        {
            var words = MessageText.Of(message);
            IReadOnlyList<string> keys = [.. words.Ranges.SelectMany(_keys.In).Distinct()];
            if (keys.Count > 0)
            {
                keysOfCalls.TryAdd(message.Call, keys);
            }
            else
            {
                keys = keysOfCalls.GetValueOrDefault(message.Call, []);
            }

            var sent = Moment.At(message.Sent, MomentKind.Send, message.From, words.Text) with
            {
                Keys = keys,
                Message = message.Id,
                IsRoutine = words.IsRoutine,
                IsBroken = words.CreatesWatch && _report.Violations.Any(one => IsRequestOf(one, message, words)),
            };
            Add(message.Sent, sent);
            if (message.Ended is { } ended)
            {
                var kind = message.IsLost ? MomentKind.Lost : MomentKind.Arrive;
                Add(ended, Moment.At(ended, kind, message.To, words.Text) with
                {
                    Keys = keys,
                    Message = message.Id,
                    IsRoutine = words.IsRoutine,
                });
            }
        }
    }

    /// <summary>Where a watch starts or resumes often causes its violation, but only its messages show that.</summary>
    private bool IsRequestOf(Violation violation, MessageRecord message, MessageText words) =>
        violation.Watch is { } id && _report.History.Watches[id] is var watch
        && message.From == LaneOf(watch.Client) && words.Ranges.Contains(watch.Request.Range)
        && message.Sent.Seq >= watch.Invoked && message.Sent.Seq < (violation.Seq ?? long.MaxValue);

    /// <summary>
    /// Shows each write just before the server's first message that reflects it. It happened then or earlier, and
    /// nothing outside could have told the difference.
    /// </summary>
    private void AddWrites()
    {
        if (_report.Order is not { } order)
        {
            AddClaims();
            return;
        }

        var fromServer = _log.Messages
            .Where(message => ServerNames.Contains(message.From) && !ServerNames.Contains(message.To))
            .Select(message => (message.Sent, MessageText.Of(message).Revision, message.From))
            .Where(sent => sent.Revision > 0)
            .ToArray();
        var last = default(LogPlace);
        for (var revision = 2L; revision <= order.LastRevision; revision++)
        {
            var writer = order.Writer(revision);
            var changes = order.Changes(revision);
            var (known, _, server) = fromServer.FirstOrDefault(sent => sent.Revision >= revision);
            var place = known != default
                ? known
                : writer >= 0 ? _log.History[_report.History.Operations[writer].Invoked] : last;
            last = place.Order < last.Order ? last : place;
            var text = string.Join("; ", changes.Select(change => EventText.Of(change.Type, change.Kv)));
            _moments.Add((last.Order - 0.5, Moment.At(last, MomentKind.Write, server ?? FirstServer, text) with
            {
                Keys = [.. changes.Select(change => change.Kv.Key.ToString()).Distinct()],
                Operation = writer,
                Revision = revision,
                IsBroken = IsMissedByWatch(writer),
            }));
        }
    }

    private bool IsMissedByWatch(int writer) =>
        _report.Violations.Any(violation => violation.Watch is not null && violation.Operations.Contains(writer));

    /// <summary>If no order was found, shows the revisions that the responses to puts claim.</summary>
    private void AddClaims()
    {
        foreach (var operation in _report.History.Operations)
        {
            if (ClaimedWrite.Of(operation) is { } claim)
            {
                var place = _log.History[operation.Returned];
                _moments.Add((place.Order - 0.5, Moment.At(place, MomentKind.Write, FirstServer, claim.Text) with
                {
                    Keys = [claim.Key],
                    Operation = operation.Id,
                    Revision = claim.Revision,
                }));
            }
        }
    }
}
