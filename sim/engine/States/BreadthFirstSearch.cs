using System.Runtime.InteropServices;
using Vigil.Seams;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Searches a state space breadth first, so that a counterexample is as short as possible.</summary>
/// <remarks>
/// States are numbered in the order of their discovery, which is also the order of their expansion. Only two levels of
/// states are in memory. An earlier state leaves only its hash, its parent and its fair transitions.
/// </remarks>
internal sealed class BreadthFirstSearch<TState, TAction>(StateSpace<TState, TAction> space, StateSearchOptions options)
{
    /// <summary>The number of expanded states between two looks at the clock and the heap.</summary>
    private const int CheckInterval = 64;

    private readonly long _start = Watchdog.RealClock.GetTimestamp();
    private readonly StateNumbers _numbers = new();
    private readonly StateGraph _graph = new();
    private readonly List<TAction> _actions = [];
    private List<TState> _level = [];
    private List<TState> _nextLevel = [];
    private long _transitions;
    private int _expanded;
    private int _depth = -1;
    private StateSearchLimit _limit;
    private Failure? _failure;

    /// <summary>Runs the search. Call this method once.</summary>
    public StateSearchResult Run()
    {
        // A state can hold the ID of its thread, so the audit must run on the same thread as the search.
        StateSearchResult? result = null;
        Watchdog.GuardSteps(() => result = Search());
        return result ?? throw Invariant.Unreachable("A search that ends has a result.");
    }

    private StateSearchResult Search()
    {
        try
        {
            DiscoverInitialStates();
            ExpandLevels();
            (_level, _nextLevel) = ([], []);
            _failure ??= FindCycle();
        }
        catch (OutOfMemoryException)
        {
            (_level, _nextLevel, _limit) = ([], [], StateSearchLimit.Memory);
        }

        var isAudited = _failure is null && _limit != StateSearchLimit.Memory;
        return new StateSearchResult
        {
            States = _numbers.Count,
            Transitions = _transitions,
            Depth = Math.Max(0, _depth),
            Limit = _failure is null ? _limit : StateSearchLimit.None,
            Counterexample = _failure is null ? null : Retrace(_failure),
            Unreached = space.Unreached,
            LeftOut = [.. space.LeftOut],
            ComponentSteps = space.Components.Sum(static component => component.Steps),
            Audit = isAudited ? HashAudit.Of(space.Components, options.MaxAuditedSteps) : default,
        };
    }

    private void DiscoverInitialStates()
    {
        try
        {
            foreach (var initial in space.InitialStates)
            {
                Discover(initial, StateGraph.NoParent);
            }
        }
        catch (Exception thrown) when (StateSpace.IsFailure(thrown))
        {
            _failure = new Failure(space.Describe(thrown), Path: []);
        }
    }

    private void ExpandLevels()
    {
        while (_nextLevel.Count > 0 && _failure is null && _limit == StateSearchLimit.None)
        {
            (_level, _nextLevel) = (_nextLevel, _level);
            _nextLevel.Clear();
            _depth++;
            ExpandLevel();
        }
    }

    private void ExpandLevel()
    {
        if (_depth == space.MaxDepth)
        {
            _failure = new Failure(space.Endless, _graph.PathTo(_expanded));
            return;
        }

        foreach (ref readonly var state in CollectionsMarshal.AsSpan(_level))
        {
            _limit = _failure is null ? FindLimit() : StateSearchLimit.None;
            if (_limit != StateSearchLimit.None || !TryExpand(state))
            {
                return;
            }

            _expanded++;
        }
    }

    private StateSearchLimit FindLimit()
    {
        if (_numbers.Count > options.MaxStates)
        {
            return StateSearchLimit.States;
        }

        if (_expanded % CheckInterval != 0)
        {
            return StateSearchLimit.None;
        }

        options.OnProgress?.Invoke(_numbers.Count);
        return options.Stop.IsCancellationRequested ? StateSearchLimit.Stop
            : Watchdog.RealClock.GetElapsedTime(_start) >= options.Time ? StateSearchLimit.Time
            : Watchdog.HeapExceeds(options.MaxHeapBytes) ? StateSearchLimit.Memory
            : StateSearchLimit.None;
    }

    /// <returns>False if the state itself violates a property.</returns>
    private bool TryExpand(in TState state)
    {
        int fairCount;
        try
        {
            fairCount = space.Expand(state, _actions);
        }
        catch (Exception thrown) when (StateSpace.IsFailure(thrown))
        {
            _failure = new Failure(space.Describe(thrown), _graph.PathTo(_expanded));
            return false;
        }

        // After a failing action, the other states of the level are still checked. Their paths are one step shorter.
        for (var index = 0; index < _actions.Count && _failure is null; index++)
        {
            Take(state, index, isFair: index < fairCount);
        }

        _graph.EndExpansion(space.HasGoals ? space.UnmetGoals(state) : null);
        return true;
    }

    private void Take(in TState state, int index, bool isFair)
    {
        _transitions++;
        try
        {
            var next = Discover(space.Next(state, _actions[index], trace: null), _expanded);
            if (isFair)
            {
                _graph.AddFairTransition(next);
            }
        }
        catch (Exception thrown) when (StateSpace.IsFailure(thrown))
        {
            _failure = new Failure(space.Describe(thrown), _graph.PathTo(_expanded), (index, _actions.Count));
        }
    }

    private int Discover(in TState state, int parent)
    {
        if (_numbers.TryAdd(space.Hash(state), out var number))
        {
            _graph.AddState(parent);
            _nextLevel.Add(state);
        }

        return number;
    }

    private Failure? FindCycle() =>
        (space.MustRest ? _graph.FindPathAroundFairCycle() : _graph.FindPathAwayFromGoal()) is { } lasso
            ? new Failure(Violation: null, lasso)
            : null;

    /// <summary>Finds the actions between the states of a path, which the search did not keep.</summary>
    private Counterexample Retrace(Failure failure)
    {
        if (failure is { Path: [], Violation: { } initial })
        {
            return new Counterexample(initial, Choices: [], Steps: 0);
        }

        var (index, state) = Find(failure.Path[0], space.InitialStates);
        var steps = new List<(int Index, int Count)> { (index, space.InitialStates.Count) };
        foreach (var number in failure.Path.Skip(1))
        {
            var before = state;
            space.Expand(before, _actions);
            (index, state) = Find(number, _actions.Select(action => space.Next(before, action, trace: null)));
            steps.Add((index, _actions.Count));
        }

        var violation = failure.Violation ?? space.CheckCycle(state) ?? throw Invariant.Unreachable("No violation.");
        return Counterexample.Of(violation, failure.LastAction is { } last ? [.. steps, last] : steps);
    }

    private (int Index, TState State) Find(int number, IEnumerable<TState> candidates) =>
        candidates.Index().First(candidate => _numbers.Find(space.Hash(candidate.Item)) == number);

    /// <summary>A violation in the last state of a path, or in an action of that state.</summary>
    /// <param name="Violation">The violation; null if the path ends in a cycle that is the violation.</param>
    /// <param name="Path">The numbers of the states; empty if no initial state could be created.</param>
    /// <param name="LastAction">The index of the failing action, and the number of actions.</param>
    private sealed record Failure(StateViolation? Violation, List<int> Path, (int Index, int Count)? LastAction = null);
}
