using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;

namespace Vigil.Sim.Sweeps;

/// <summary>Turns the facts of a path of the model checker into the same panels that a workload has.</summary>
internal sealed class PathHistory
{
    private readonly HistoryRecorder _recorder;
    private readonly Dictionary<long, int> _momentOf = [];
    private readonly List<(WatchFact.Started Start, WatchRecord Record)> _watches = [];
    private readonly Dictionary<WatchRecord, string> _endings = [];
    private readonly List<(ModelHistory History, PageRevision Revision)> _revisions = [];

    /// <summary>The last history of each run of the store. A reset that loses writes begins a run.</summary>
    private readonly List<ModelHistory> _runs = [];

    /// <summary>The watches whose last item has not passed its check.</summary>
    private List<WatchRecord> _unaccepted = [];
    private int _moment;

    private PathHistory() =>
        _recorder = new HistoryRecorder(new StateClock()) { OnRecorded = seq => _momentOf[seq] = _moment };

    /// <summary>Creates the panels; null if the path has no store.</summary>
    /// <param name="facts">The facts of the path, in order.</param>
    /// <param name="law">The name of the violated law; null for none.</param>
    public static StorePanels? Of(IEnumerable<(int Moment, object Fact)> facts, string? law)
    {
        var path = new PathHistory();
        foreach (var (moment, fact) in facts)
        {
            path._moment = moment;
            path.Add(fact);
        }

        var violated = Law.All.FirstOrDefault(known => known.Name == law);
        return path._runs is [] && path._watches is [] ? null : new StorePanels(
            IsCertified: true,
            [.. path._revisions.Select(static one => one.Revision)],
            [.. path._watches.Select(watch => path.Compare(watch.Start, watch.Record, violated))]);
    }

    private void Add(object fact)
    {
        switch (fact)
        {
            case ModelHistory history:
                Add(history);
                break;
            case WatchFact.Started start:
                _watches.Add((start, _recorder.StartWatch(client: 0, start.Request)));
                break;
            case WatchFact.Delivered { Response: var response }:
                _unaccepted = FindReceivers(response);
                _unaccepted.ForEach(watch => Add(watch, response));
                break;
            case WatchFact.Accepted:
                _unaccepted = [];
                break;
            case WatchFact.Stopped stop when Find(stop.Id) is { IsLive: true } watch:
                _recorder.Closed(watch);
                _endings[watch] = stop.Text;
                break;
            default:
                break;
        }
    }

    private void Add(ModelHistory history)
    {
        var lineage = history.Lineage.Reverse().ToList();
        _runs.RemoveAll(lineage.Contains);
        _runs.Add(history);
        for (var i = 0; i < _revisions.Count; i++)
        {
            if (_revisions[i] is (var earlier, { Lost: null } revision) && !lineage.Contains(earlier))
            {
                _revisions[i] = (earlier, revision with { Lost = _moment });
            }
        }

        var known = _revisions.Where(static one => one.Revision.Lost is null).Select(static one => one.History);
        foreach (var added in lineage.Skip(1).Except(known).ToList())
        {
            var changes = added.Changes[^1].Select(PageChange.Of).ToList();
            _revisions.Add((added, new PageRevision(added.Revision, Writer: "", _moment, changes)));
        }
    }

    private void Add(WatchRecord watch, WatchResponse response)
    {
        _recorder.Add(watch, response);
        if (response is WatchResponse.Snapshot)
        {
            // A snapshot replaces the history up to its revision.
            _endings[watch] = $"snapshot at {response.Revision}";
            Add(_watches[watch.Id].Start with
            {
                Request = watch.Request with { StartRevision = response.Revision + 1 },
            });
        }
    }

    /// <summary>Progress of a stream belongs to all its created watches.</summary>
    private List<WatchRecord> FindReceivers(WatchResponse response) =>
        response is WatchResponse.Progress { WatchId: WatchResponse.NoWatchId }
            ? [.. _watches.Select(static one => one.Record).Where(static one => one is { IsLive: true, Items: not [] })]
            : Find(response.WatchId) is { } watch ? [watch] : [];

    /// <summary>A new watch can get an ID before the reader has seen the end of the earlier watch.</summary>
    private WatchRecord? Find(long id)
    {
        var records = _watches.Where(one => one.Start.Id == id).Select(static one => one.Record).ToList();
        return records.Find(static record => record.IsLive) ?? records.LastOrDefault();
    }

    private WatchRow Compare(WatchFact.Started start, WatchRecord watch, Law? law)
    {
        var isAtRest = law == Law.Convergence && _unaccepted is [];
        List<Violation> violations = law is null ? []
            : _unaccepted.Contains(watch) ? [new(law, "") { Watch = watch.Id, Seq = watch.Items[^1].Seq }]
            : isAtRest ? [new(law, "") { Watch = watch.Id }]
            : [];

        // After a reset, a watch can still deliver the events of the earlier run.
        var events = watch.Items.OfType<WatchEvents>().SelectMany(static item => item.Events);
        var run = _runs.FindLast(run => events.All(one => Contains(run, one))) ?? _runs.LastOrDefault() ?? new();
        var order = new CertifiedOrder(run.Changes, writers: []);
        var row = new WatchComparison(watch, order, violations, isAtRest, _momentOf).Compare(start.Process);
        return row with
        {
            Id = start.Id,
            Delivered = _endings.TryGetValue(watch, out var text)
                ? [.. row.Delivered.Select(item => item.Kind == "ended" ? item with { Text = text } : item)]
                : row.Delivered,
        };

        bool Contains(ModelHistory history, WatchEvent delivered) =>
            history.Changes.SelectMany(static changes => changes).Select(watch.Request.EventOf)
                .Any(delivered.IsSameChange);
    }
}
