using System.Runtime.InteropServices;
using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>Searches a state space breadth first, so that a counterexample is as short as possible.</summary>
/// <remarks>
/// States are numbered in the order of their discovery, which is also the order of their expansion. Only two levels of
/// states are in memory. An earlier state leaves only its hash, its parent and its fair transitions.
/// </remarks>
internal sealed class StateSearch<TState, TAction>(StateSpace<TState, TAction> space, StateSearchOptions options)
{
    private const int ProgressInterval = 4096;

    private readonly StateNumbers _numbers = new();
    private readonly StateGraph _graph = new();
    private readonly List<TAction> _actions = [];
    private List<TState> _level = [];
    private List<TState> _nextLevel = [];
    private long _transitions;
    private int _expanded;
    private int _depth = -1;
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
        foreach (var initial in space.InitialStates)
        {
            Discover(initial, StateGraph.NoParent);
        }

        ExpandLevels();
        if (_failure is null && _graph.FindPathAroundFairCycle() is { } lasso)
        {
            _failure = new Failure(StateViolation.Cycle, lasso);
        }

        return new StateSearchResult(_numbers.Count, _transitions, _depth, space.Reached)
        {
            IsComplete = _failure is null && _expanded == _numbers.Count,
            Counterexample = _failure is null ? null : Retrace(_failure),
            ComponentSteps = space.Components.Sum(static component => component.Steps),
            Audit = _failure is null ? HashAudit.Of(space.Components, options.MaxAuditedSteps) : default,
        };
    }

    private void ExpandLevels()
    {
        while (_nextLevel.Count > 0 && _failure is null && _numbers.Count <= options.MaxStates)
        {
            (_level, _nextLevel) = (_nextLevel, _level);
            _nextLevel.Clear();
            _depth++;
            ExpandLevel();
        }
    }

    private void ExpandLevel()
    {
        if (_depth == StateSpace.MaxDepth)
        {
            _failure = new Failure(StateViolation.Endless, _graph.PathTo(_expanded));
            return;
        }

        foreach (ref readonly var state in CollectionsMarshal.AsSpan(_level))
        {
            if (_numbers.Count > options.MaxStates || !TryExpand(state))
            {
                return;
            }

            if (++_expanded % ProgressInterval == 0)
            {
                options.OnProgress?.Invoke(_numbers.Count);
            }
        }
    }

    /// <returns>False if the state itself violates a property.</returns>
    private bool TryExpand(in TState state)
    {
        int fairCount;
        try
        {
            fairCount = space.Expand(state, _actions);
        }
        catch (Exception thrown) when (StateViolation.Of(thrown) is { } violation)
        {
            _failure = new Failure(violation, _graph.PathTo(_expanded));
            return false;
        }

        // After a failing action, the other states of the level are still checked. Their paths are one step shorter.
        for (var index = 0; index < _actions.Count && _failure is null; index++)
        {
            Take(state, index, isFair: index < fairCount);
        }

        _graph.EndExpansion();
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
        catch (Exception thrown) when (StateViolation.Of(thrown) is { } violation)
        {
            _failure = new Failure(violation, _graph.PathTo(_expanded), (index, _actions.Count));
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

    /// <summary>Finds the actions between the states of a path, which the search did not keep.</summary>
    private Counterexample Retrace(Failure failure)
    {
        var (index, state) = Find(failure.Path[0], space.InitialStates);
        var steps = new List<(int Index, int Count)> { (index, space.InitialStates.Count) };
        foreach (var number in failure.Path.Skip(1))
        {
            var before = state;
            space.Expand(before, _actions);
            (index, state) = Find(number, _actions.Select(action => space.Next(before, action, trace: null)));
            steps.Add((index, _actions.Count));
        }

        return Counterexample.Of(failure.Violation, failure.LastAction is { } last ? [.. steps, last] : steps);
    }

    private (int Index, TState State) Find(int number, IEnumerable<TState> candidates) =>
        candidates.Index().First(candidate => _numbers.Find(space.Hash(candidate.Item)) == number);

    /// <summary>A violation in the last state of a path, or in an action of that state.</summary>
    private sealed record Failure(StateViolation Violation, List<int> Path, (int Index, int Count)? LastAction = null);
}
