using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Vigil.Seams;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>Searches a state space breadth first, so that a counterexample is as short as possible.</summary>
/// <remarks>
/// States are numbered in the order of their discovery, which is also the order of their expansion. Only two levels of
/// states are in memory. An earlier state leaves only its hash, its parent and its fair transitions. Workers
/// expand blocks of a level. One thread numbers the successors in the order of the blocks, so the result doesn't depend
/// on the number of workers.
/// </remarks>
internal sealed class BreadthFirstSearch<TState, TAction>(StateSpace<TState, TAction> space, StateSearchOptions options)
{
    /// <summary>The number of expanded states between two looks at the clock.</summary>
    private const int CheckInterval = 64;

    /// <summary>The number of successors whose slots are loaded together.</summary>
    private const int PrefetchCount = 64;

    /// <summary>The blocks of a level for each worker, as far as the limits of their size allow.</summary>
    private const int BlocksPerWorker = 8;
    private const int MinBlockStates = 32;

    private readonly IWorkers _workers = ThreadWorkers.Of(options.Workers);
    private readonly ConcurrentBag<ExpandedBlock<TState, TAction>> _idleBlocks = [];
    private readonly long _start = Watchdog.RealClock.GetTimestamp();
    private readonly StateNumbers _numbers = new();
    private readonly StateGraph _graph = new();
    private Level<TState> _nextLevel = new();
    private long _transitions;
    private int _expanded;
    private int _depth = -1;
    private StateSearchLimit _limit;
    private Failure? _failure;

    /// <summary>Runs the search. Call this method once.</summary>
    public StateSearchResult Run()
    {
        StateSearchResult? result = null;
        Watchdog.GuardSteps(() => result = Search());
        return result ?? throw Invariant.Unreachable("A search that ends has a result.");
    }

    private StateSearchResult Search()
    {
        Counterexample? found = null;
        try
        {
            DiscoverInitialStates();
            ExpandLevels();
            _nextLevel = new();
            found = _failure is null ? space.FindLivenessViolation(_expanded, FindCycle) : Retrace(_failure);
        }
        catch (OutOfMemoryException)
        {
            (_nextLevel, _limit) = (new(), StateSearchLimit.Memory);
        }

        return space.Conclude(found, _limit, options) with
        {
            States = _numbers.Count,
            Transitions = _transitions,
            Depth = Math.Max(0, _depth),
        };
    }

    private void DiscoverInitialStates()
    {
        try
        {
            foreach (var initial in space.InitialStates)
            {
                Discover(initial, space.Hash(initial), StateGraph.NoParent);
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
            (var level, _nextLevel) = (_nextLevel, new());
            _depth++;
            ExpandLevel(level);
        }
    }

    private void ExpandLevel(Level<TState> level)
    {
        if (_depth == space.MaxDepth)
        {
            _failure = new Failure(space.Endless, _graph.PathTo(_expanded));
            return;
        }

        // A power of two, so that no block spans two pages.
        var share = Math.Clamp(
            level.Count / (BlocksPerWorker * options.Workers), MinBlockStates, Level<TState>.PageStates);
        var (size, added) = (1 << int.Log2(share), 0);
        var count = ((level.Count - 1) / size) + 1;
        var workers = count == 1 ? OneWorker.Instance : _workers;
        foreach (var block in workers.InOrder(count, Expand))
        {
            if (!TryAdd(block))
            {
                return;
            }

            level.FreeBefore(added += block.States.Count);
            _idleBlocks.Add(block);
        }

        ExpandedBlock<TState, TAction> Expand(int index)
        {
            var block = _idleBlocks.TryTake(out var idle) ? idle : new ExpandedBlock<TState, TAction>(space);
            var takesActions = Volatile.Read(ref _failure) is null;
            Watchdog.GuardSteps(() => block.Expand(
                level.Slice(index * size, size),
                takesActions,
                done => takesActions && done % CheckInterval == 0 && FindInterruption() != StateSearchLimit.None));
            return block;
        }
    }

    private StateSearchLimit FindInterruption() => options.Stop.IsCancellationRequested ? StateSearchLimit.Stop
        : Watchdog.RealClock.GetElapsedTime(_start) >= options.Time ? StateSearchLimit.Time
        : StateSearchLimit.None;

    /// <summary>Adds the states of a block in order, and returns whether the level continues.</summary>
    private bool TryAdd(ExpandedBlock<TState, TAction> block)
    {
        // After a failing action, the other states of the level are still checked. Their paths are one step shorter.
        var taken = 0;
        foreach (var state in block.States)
        {
            if (_failure is null && _numbers.Count > options.MaxStates)
            {
                _limit = StateSearchLimit.States;
                return false;
            }

            for (var index = 0; index < state.ActionCount && _failure is null; index++)
            {
                AddTransition(block, taken++, index, state);
            }

            _graph.EndExpansion();
            _expanded++;
        }

        if (block.FailedState is { } thrown)
        {
            _failure = new Failure(space.Describe(thrown), _graph.PathTo(_expanded));
            return false;
        }

        options.OnProgress?.Invoke(_numbers.Count);
        _limit = block.IsInterrupted ? FindInterruption()
            : _failure is null && Watchdog.HeapExceeds(options.MaxHeapBytes) ? StateSearchLimit.Memory
            : StateSearchLimit.None;
        return _limit == StateSearchLimit.None;
    }

    private void AddTransition(ExpandedBlock<TState, TAction> block, int successor, int index, ExpandedState state)
    {
        _transitions++;
        var hashes = CollectionsMarshal.AsSpan(block.Hashes)[successor..];
        if (hashes.IsEmpty)
        {
            var violation = space.Describe(block.FailedAction ?? throw Invariant.Unreachable("No action failed."));
            _failure = new Failure(violation, _graph.PathTo(_expanded), (index, state.ActionCount));
            return;
        }

        if (successor % PrefetchCount == 0)
        {
            _numbers.Prefetch(hashes[..Math.Min(PrefetchCount, hashes.Length)]);
        }

        var next = Discover(CollectionsMarshal.AsSpan(block.Successors)[successor], hashes[0], _expanded);
        if (index < state.FairCount)
        {
            _graph.AddFairTransition(next);
        }
    }

    private int Discover(in TState state, ulong hash, int parent)
    {
        if (_numbers.TryAdd(hash, out var number))
        {
            _graph.AddState(parent);
            _nextLevel.Add(state);
        }

        return number;
    }

    private Counterexample? FindCycle() =>
        _graph.FindPathAroundFairCycle() is { } lasso ? Retrace(new Failure(space.Livelock, lasso)) : null;

    /// <summary>Finds the actions between the states of a path, which the search did not keep.</summary>
    private Counterexample Retrace(Failure failure)
    {
        if (failure.Path is [])
        {
            return new Counterexample(failure.Violation, Choices: [], Steps: 0);
        }

        var steps = space.FindChoices(failure.Path, (number, state) => _numbers.Find(space.Hash(state)) == number);
        return Counterexample.Of(failure.Violation, failure.LastAction is { } last ? [.. steps, last] : steps);
    }

    /// <summary>A violation in the last state of a path, or in an action of that state.</summary>
    /// <param name="Violation">The violation.</param>
    /// <param name="Path">The numbers of the states; empty if no initial state could be created.</param>
    /// <param name="LastAction">The index of the failing action, and the number of actions.</param>
    private sealed record Failure(StateViolation Violation, List<int> Path, (int Index, int Count)? LastAction = null);
}
