using System.Runtime.CompilerServices;
using Vigil.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>A change of a server-side watcher's state or next revision.</summary>
/// <param name="Place">The position among the messages and history records.</param>
/// <param name="Server">The name of the server's process.</param>
/// <param name="Text">The description in a trace.</param>
internal sealed record WatcherChange(LogPlace Place, string Server, string Text);

/// <summary>Records the state changes of server-side watchers, to explain a violation that concerns a watch.</summary>
/// <remarks>
/// It exists only for an execution with a <see cref="MessageLog"/>. It reads the watchers whenever a store releases its
/// lock, and does not change the execution.
/// </remarks>
internal sealed class WatcherTrace
{
    private static readonly ConditionalWeakTable<MessageLog, WatcherTrace> ByLog = [];

    private readonly MessageLog _log;
    private readonly HashSet<WatchableStore> _stores = [];
    private readonly Dictionary<Watcher, Observation> _latest = [];
    private readonly List<Observation> _observations = [];

    private WatcherTrace(MessageLog log) => _log = log;

    /// <summary>Returns the trace that is attached to a log, and creates it on first use.</summary>
    public static WatcherTrace Of(MessageLog log) => ByLog.GetValue(log, static key => new WatcherTrace(key));

    /// <summary>Starts to record the watchers of a store. Ignores null, and a store that is already recorded.</summary>
    public void Observe(string server, WatchableStore? store)
    {
        if (store is not null && _stores.Add(store))
        {
            store.Lock.OnReleased += () => Record(server, store);
        }
    }

    /// <summary>Returns the history with a note for each change that <see cref="Explaining"/> selects.</summary>
    public ExecutionHistory Annotate(ExecutionHistory history, IReadOnlyList<Violation> violations)
    {
        var notes = Explaining(history, violations).Select(
            static change => new HistoryNote(change.Place.Seq, change.Server, () => change.Text, IsViolation: false)
            {
                Place = change.Place,
            });
        return history with { Notes = [.. history.Notes, .. notes] };
    }

    /// <summary>Returns the changes that led to the first violation by a watch; empty if there is none.</summary>
    /// <remarks>
    /// A server does not know which logical watch a watcher serves, so watchers are matched by key range and creation
    /// time. They are numbered, because a watch has a new one after each reconnect.
    /// </remarks>
    public IReadOnlyList<WatcherChange> Explaining(ExecutionHistory history, IReadOnlyList<Violation> violations)
    {
        if (violations.FirstOrDefault(static found => found.Watch is not null) is not { Watch: { } id } violation)
        {
            return [];
        }

        var watch = history.Watches[id];
        var end = violation.Seq ?? long.MaxValue;
        var changes = _observations
            .Where(observed => observed.Place.Seq < end)
            .GroupBy(static observed => observed.Watcher)
            .Where(life => MayServe(life.First(), watch))
            .SelectMany(static (life, index) => life.Select(observed => Describe(observed, number: index + 1)));
        return [.. changes.OrderBy(static change => change.Place.Order)];
    }

    private static bool MayServe(Observation creation, WatchRecord watch)
    {
        var served = creation.Watcher.Options.Range;
        var requested = watch.Request.Range;
        var hasSameRange = FirstKey(served.Key.Span).SequenceEqual(FirstKey(requested.Key.Span))
            && served.End.Span.SequenceEqual(requested.RangeEnd.Span);
        var isCreatedAfterRequest = creation.Place.Seq >= watch.Invoked;
        return hasSameRange && (isCreatedAfterRequest || watch.Request.MayShare);

        // An empty key stands for the smallest key.
        static ReadOnlySpan<byte> FirstKey(ReadOnlySpan<byte> key) => key.IsEmpty ? KeyRange.All.Key.Span : key;
    }

    private static WatcherChange Describe(Observation observed, int number)
    {
        var state = NameOf(observed.State);
        var transition = observed.Previous switch
        {
            null => $"starts {state}",
            { } previous when previous == observed.State => $"stays {state}",
            { } previous => $"{NameOf(previous)} → {state}",
        };
        var text = $"watcher #{number} {transition}, next revision {observed.NextRevision}";
        return new WatcherChange(observed.Place, observed.Server, text);

        static string NameOf(WatcherState state) => state.ToString().ToLowerInvariant();
    }

    private void Record(string server, WatchableStore store)
    {
        foreach (var watcher in store.Streams.SelectMany(static stream => stream.Watchers.Values))
        {
            var last = _latest.GetValueOrDefault(watcher);
            if (last is null || last.State != watcher.State || last.NextRevision != watcher.NextRevision)
            {
                var observed = new Observation(
                    _log.Here(), server, watcher, last?.State, watcher.State, watcher.NextRevision);
                _latest[watcher] = observed;
                _observations.Add(observed);
            }
        }
    }

    private sealed record Observation(
        LogPlace Place, string Server, Watcher Watcher, WatcherState? Previous, WatcherState State, long NextRevision);
}
