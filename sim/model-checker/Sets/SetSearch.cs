using System.Runtime.InteropServices;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;
using static Vigil.Sim.ModelChecker.Diagrams;

namespace Vigil.Sim.ModelChecker;

/// <summary>Searches a <see cref="SlotSpace"/> by sets of states, on one thread.</summary>
/// <remarks>
/// The search starts breadth first, which finds shallow bugs, and continues by <see cref="Saturation"/>. If that finds
/// a violation, a second breadth-first search finds a shortest path to it.
/// </remarks>
internal sealed class SetSearch
{
    /// <summary>The number of advances of the saturation between two looks at the limits.</summary>
    private const int CheckInterval = 256;

    private readonly SlotSpace _space;
    private readonly StateSearchOptions _options;
    private readonly Programs _programs;
    private readonly long _start = Watchdog.RealClock.GetTimestamp();
    private SetActions _actions;
    private StateSearchLimit _limit;
    private long _states;
    private int _depth;

    /// <summary>Whether a violation is certain. Only a lack of memory or a stop can then end the search.</summary>
    private bool _hasViolation;

    /// <summary>Prepares a search.</summary>
    public SetSearch(SlotSpace space, StateSearchOptions options)
    {
        (_space, _options, _programs) = (space, options, new Programs(space));
        _actions = new SetActions(space, _programs);
    }

    private Diagrams Sets => _actions.Sets;

    /// <summary>Runs the search. Call this method once.</summary>
    public StateSearchResult Run()
    {
        StateSearchResult? result = null;
        Watchdog.GuardSteps(() =>
        {
            var found = SearchWithinMemory();
            result = _space.Conclude(found, _limit, _options) with { States = _states, Depth = _depth };
        });
        return result ?? throw Invariant.Unreachable("A search that ends has a result.");
    }

    private Counterexample? SearchWithinMemory()
    {
        try
        {
            return Search();
        }
        catch (OutOfMemoryException)
        {
            (_actions, _limit) = (new SetActions(_space, _programs), StateSearchLimit.Memory);
            return null;
        }
    }

    private Counterexample? Search()
    {
        var (path, reached) = SearchLayers(FindViolation, isShallow: _options.MaxStates == int.MaxValue);
        if (path is null && _limit == StateSearchLimit.None)
        {
            var saturation = new Saturation(_space, _actions, reached);
            for (var advances = 1; !saturation.HasFailed && saturation.TryAdvance(); advances++)
            {
                // Counting takes time in proportion to the search so far.
                if (int.IsPow2(advances / CheckInterval) && advances % CheckInterval == 0)
                {
                    Count(saturation.Reached);
                }

                if (advances % CheckInterval == 0 && HasReachedLimit())
                {
                    break;
                }
            }

            (_hasViolation, reached) = (saturation.HasFailed, saturation.Reached);
            Count(reached);
            if (_hasViolation || (_actions.SeemsEndless && _limit == StateSearchLimit.None))
            {
                _actions = new SetActions(_space, _programs);
                (path, reached) = SearchLayers(FindViolation, isShallow: false);
                Invariant.Holds(path is not null || !_hasViolation || HasReachedLimit(), "A violation has no path.");
            }
        }

        return path is not null ? Retrace(path, isCycle: false)
            : _limit == StateSearchLimit.None && FindCycle(reached) is { } lasso ? Retrace(lasso, isCycle: true)
            : null;
    }

    /// <summary>Searches breadth first for a goal.</summary>
    /// <param name="findGoal">Returns a goal among the states at a depth; null if there is none.</param>
    /// <param name="isShallow">Whether to stop early.</param>
    /// <returns>A shortest path to a goal, or null; and the states so far.</returns>
    private (List<int[]>? Path, int Reached) SearchLayers(Func<int, int, int[]?> findGoal, bool isShallow)
    {
        // The first set is the union of the others, which are the layers.
        List<int> sets = [Sets.Of(_space.InitialStates[0]), Sets.Of(_space.InitialStates[0])];
        for (var depth = 0; sets[^1] != Empty; depth++)
        {
            Count(sets[0]);
            if (findGoal(sets[^1], depth) is { } goal)
            {
                List<int[]> path = [goal];
                for (var layer = depth; layer > 0; layer--)
                {
                    path.Insert(0, FindPredecessor(sets[layer], path[0], onlyFair: false));
                }

                return (path, sets[0]);
            }

            _depth = Math.Max(_depth, depth);
            if (HasReachedLimit() || (isShallow && Sets.Size > _space.MaxShallowSize))
            {
                break;
            }

            sets.Add(Sets.Minus(_actions.Image(sets[^1], onlyFair: false).Successors, sets[0]));
            sets[0] = Sets.Union(sets[0], sets[^1]);
            if (_actions.HasGarbage)
            {
                _actions.Keep(CollectionsMarshal.AsSpan(sets));
            }
        }

        return (null, sets[0]);
    }

    /// <summary>A violation at rest comes first, because its path is one action shorter.</summary>
    private int[]? FindViolation(int layer, int depth)
    {
        Func<int, bool>[] checks =
            [_ => depth == _space.MaxDepth, _actions.FailsAtRest, set => _actions.Image(set, onlyFair: false).Fails];
        return Array.Find(checks, fails => fails(layer)) is { } failed ? Sets.Find(layer, failed) : null;
    }

    /// <summary>Bisection needs no actions that run backward.</summary>
    private int[] FindPredecessor(int set, int[] state, bool onlyFair) =>
        Sets.Find(set, part => Sets.Contains(_actions.Image(part, onlyFair).Successors, state));

    /// <summary>Returns a shortest path to a cycle of fair actions, followed by the cycle; null for none.</summary>
    private List<int[]>? FindCycle(int reached)
    {
        if (CyclicEffects.Find(_programs) is not { } cyclic)
        {
            return null;
        }

        // Remove the states without a predecessor, until each remaining state can be reached from a cycle.
        (var all, _programs.Effects, _programs.IsFrozen) = (_programs.Effects, cyclic, true);
        int[] sets = [Empty, reached];
        while (sets[0] != sets[1] && !HasReachedLimit())
        {
            _actions.Keep(sets);
            sets = [sets[1], _actions.Image(sets[1], onlyFair: true).Successors];
        }

        if (sets[1] == Empty || _limit != StateSearchLimit.None)
        {
            return null;
        }

        List<int[]> cycle = [Sets.Find(sets[1], static _ => true)];
        while (cycle.FindLastIndex(state => state.SequenceEqual(cycle[0])) == 0)
        {
            cycle.Insert(0, FindPredecessor(sets[1], cycle[0], onlyFair: true));
        }

        cycle = cycle[..cycle.FindLastIndex(state => state.SequenceEqual(cycle[0]))];
        (_programs.Effects, _programs.IsFrozen, _hasViolation) = (all, false, true);
        _actions = new SetActions(_space, _programs);
        var (path, _) = SearchLayers((layer, _) => cycle.Find(state => Sets.Contains(layer, state)), isShallow: false);
        var next = path is null ? 0 : 1 + cycle.IndexOf(path[^1]);
        return path is null ? null : [.. path, .. cycle[next..], .. cycle[..next]];
    }

    /// <summary>Follows a path by single states, which confirms it.</summary>
    private Counterexample Retrace(List<int[]> path, bool isCycle)
    {
        var steps = _space.FindChoices(path, static (one, other) => one.SequenceEqual(other));
        if (isCycle || path.Count > _space.MaxDepth)
        {
            return Counterexample.Of(isCycle ? _space.Livelock : _space.Endless, steps);
        }

        var actions = new List<SlotOp>();
        try
        {
            _space.Expand(path[^1], actions);
            steps.Add(default);
            foreach (var (index, action) in actions.Index())
            {
                steps[^1] = (index, actions.Count);
                _space.Next(path[^1], action, trace: null);
            }
        }
        catch (Exception thrown) when (StateSpace.IsFailure(thrown))
        {
            return Counterexample.Of(_space.Describe(thrown), steps);
        }

        throw Invariant.Unreachable("An action fails in a set of states, but not in a single state.");
    }

    private void Count(int reached) => _states = Math.Max(_states, Sets.Count(reached));

    private bool HasReachedLimit()
    {
        _options.OnProgress?.Invoke(_states);
        _limit = _options.Stop.IsCancellationRequested ? StateSearchLimit.Stop
            : Watchdog.HeapExceeds(_options.MaxHeapBytes) ? StateSearchLimit.Memory
            : _hasViolation ? StateSearchLimit.None
            : Watchdog.RealClock.GetElapsedTime(_start) >= _options.Time ? StateSearchLimit.Time
            : _states > _options.MaxStates && _options.MaxStates < int.MaxValue ? StateSearchLimit.States
            : StateSearchLimit.None;
        return _limit != StateSearchLimit.None;
    }
}
