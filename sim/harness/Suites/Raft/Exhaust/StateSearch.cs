namespace Vigil.Sim.Harness.Suites.Raft.Exhaust;

/// <summary>
/// Explores all states of a small cluster, and counts the executions through them without running each.
/// </summary>
/// <remarks>
/// A depth-first search. The number of paths from a state depends only on the state, so it is computed once. With
/// reduction, each state is visited with a sleep set (Godefroid 1996): events whose exploration from here would only
/// repeat executions already covered. Exactly one path of each class is not cut short, so the paths count the
/// classes. Sleep sets preserve the reachability of all states, which is verified by searching without them too.
/// </remarks>
internal sealed class StateSearch
{
    private readonly ClusterMoves _moves;
    private readonly LocalStates _locals;
    private readonly Dictionary<ClusterState, ClusterState> _states = [];
    private readonly Dictionary<(int State, ulong Asleep), UInt128> _paths = [];
    private readonly HashSet<Fingerprint> _ends = [];
    private readonly List<string> _trace = [];
    private readonly Func<long, bool> _onState;
    private readonly bool _reduces;
    private RaftViolation? _violation;
    private bool _isStopped;

    private StateSearch(SmallScope scope, SmallScript script, Func<long, bool> onState, bool reduces)
    {
        _locals = new LocalStates(scope, script);
        _moves = new ClusterMoves(scope, script, _locals);
        _onState = onState;
        _reduces = reduces;
    }

    /// <summary>Searches one script of a scope.</summary>
    /// <param name="scope">The scope.</param>
    /// <param name="script">One of its scripts.</param>
    /// <param name="onState">Called for each new state with the number so far; false abandons the search.</param>
    /// <param name="reduces">
    /// Whether to use sleep sets, so that paths are classes. Otherwise paths are interleavings, and no events are
    /// assumed to be independent.
    /// </param>
    public static SmallResult Run(SmallScope scope, SmallScript script, Func<long, bool> onState, bool reduces)
    {
        var search = new StateSearch(scope, script, onState, reduces);
        var paths = search.Visit(search.Find(search._moves.First()), asleep: 0, depth: 0);
        return new SmallResult
        {
            Classes = reduces ? paths : 0,
            Interleavings = reduces ? 0 : paths,
            Ends = search._ends.Count,
            EndsHash = SmallResult.HashOf(search._ends),
            Visits = search._states.Count,
            Others = search._locals.Count,
            Violation = search._violation,
            Trace = search._trace,
            IsComplete = !search._isStopped,
        };
    }

    /// <param name="state">The state to visit.</param>
    /// <param name="asleep">The sleep set, as one bit for each enabled event.</param>
    /// <param name="depth">The number of events that led to the state.</param>
    private UInt128 Visit(ClusterState state, ulong asleep, int depth)
    {
        if (_paths.TryGetValue((state.Number, asleep), out var known))
        {
            return known;
        }

        var events = _moves.Enabled(state);
        if (events.Count == 0)
        {
            End(state);
        }
        else if (depth == SmallEnd.MaxEvents)
        {
            _violation ??= SmallEnd.Endless;
        }

        if (_violation is not null)
        {
            _isStopped = true;
            return UInt128.Zero;
        }

        var paths = events.Count == 0 ? UInt128.One : UInt128.Zero;
        var tried = asleep;
        for (var i = 0; i < events.Count && !_isStopped; i++)
        {
            if ((asleep & (1UL << i)) != 0)
            {
                continue;
            }

            foreach (var (after, violation) in _moves.Follow(state, events[i]))
            {
                var found = Find(after);
                _violation ??= violation;
                if (_violation is null && !_isStopped)
                {
                    paths = Sum(paths, Visit(found, NextSleepSet(events, tried, i, found), depth + 1));
                }

                if (_violation is not null)
                {
                    _trace.Insert(0, Describe(events[i]));
                    _isStopped = true;
                    return paths;
                }
            }

            tried |= 1UL << i;
        }

        if (!_isStopped)
        {
            _paths.Add((state.Number, asleep), paths);
        }

        return paths;
    }

    /// <summary>
    /// The sleep set of the next state: those of <paramref name="tried"/> that are independent of the event taken.
    /// </summary>
    private ulong NextSleepSet(List<ClusterEvent> events, ulong tried, int taken, ClusterState after)
    {
        var asleep = 0UL;
        List<ClusterEvent>? next = null;
        for (var i = 0; _reduces && i < events.Count; i++)
        {
            if ((tried & (1UL << i)) == 0 || i == taken || events[i].Conflicts(events[taken]))
            {
                continue;
            }

            // The event has a different index in the next state. Among equal messages the first ones are put to sleep
            // first.
            next ??= _moves.Enabled(after);
            var place = 0;
            while ((asleep & (1UL << place)) != 0 || !events[i].IsSame(next[place]))
            {
                place++;
            }

            asleep |= 1UL << place;
        }

        return asleep;
    }

    private static UInt128 Sum(UInt128 one, UInt128 other) =>
        one > UInt128.MaxValue - other ? UInt128.MaxValue : one + other;

    private ClusterState Find(ClusterState state)
    {
        if (_states.TryGetValue(state, out var known))
        {
            return known;
        }

        state.Number = _states.Count;
        _states.Add(state, state);
        _isStopped |= !_onState(_states.Count);
        return state;
    }

    private void End(ClusterState state)
    {
        if (_ends.Add(SmallEnd.Of(state.Locals.Select(local => local.Fingerprint), state.Lanes)))
        {
            _violation ??= SmallEnd.Converge([.. state.Locals.Select(_locals.Rebuild)]);
        }
    }

    private string Describe(ClusterEvent next) =>
        next.Flight < 0 ? next.Event.ToString() : $"{_locals.MessageOf(next.Message)}{(next.IsLost ? "  lost" : "")}";
}
