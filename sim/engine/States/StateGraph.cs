namespace Vigil.Sim.Engine;

/// <summary>The parent and the fair transitions of each state, by the numbers of the states.</summary>
internal sealed class StateGraph
{
    /// <summary>The parent of an initial state.</summary>
    public const int NoParent = -1;

    private readonly List<int> _parents = [];

    /// <summary>The targets of all fair transitions, grouped by their source.</summary>
    private readonly List<int> _targets = [];

    /// <summary>Where each group starts in <see cref="_targets"/>, followed by the end of the last group.</summary>
    private readonly List<int> _groupStarts = [0];

    private enum Visit : byte
    {
        NotStarted,
        OnStack,
        Finished,
    }

    /// <summary>Adds the next state, with the state from which the search first reached it.</summary>
    public void AddState(int parent) => _parents.Add(parent);

    /// <summary>Adds a fair transition from the state that is being expanded.</summary>
    public void AddFairTransition(int target) => _targets.Add(target);

    /// <summary>Ends the transitions of the state that is being expanded.</summary>
    public void EndExpansion() => _groupStarts.Add(_targets.Count);

    /// <summary>Returns a shortest path from an initial state to a state, including both.</summary>
    public List<int> PathTo(int state)
    {
        var path = new List<int>();
        for (; state != NoParent; state = _parents[state])
        {
            path.Add(state);
        }

        path.Reverse();
        return path;
    }

    /// <summary>Finds a cycle of fair transitions among the expanded states, by a depth-first search.</summary>
    /// <returns>A shortest path to the cycle, followed by one round of the cycle; null if there is no cycle.</returns>
    public List<int>? FindPathAroundFairCycle()
    {
        var visits = new Visit[_groupStarts.Count - 1];
        var stack = new Stack<(int State, int Transition)>();
        for (var root = 0; root < visits.Length; root++)
        {
            Enter(root);
            while (stack.TryPop(out var top))
            {
                if (top.Transition == _groupStarts[top.State + 1])
                {
                    visits[top.State] = Visit.Finished;
                    continue;
                }

                stack.Push((top.State, top.Transition + 1));
                var target = _targets[top.Transition];
                if (target < visits.Length && visits[target] == Visit.OnStack)
                {
                    return PathAround(target, [.. stack.Reverse().Select(static frame => frame.State)]);
                }

                Enter(target);
            }
        }

        return null;

        void Enter(int state)
        {
            if (state < visits.Length && visits[state] == Visit.NotStarted)
            {
                visits[state] = Visit.OnStack;
                stack.Push((state, _groupStarts[state]));
            }
        }
    }

    private List<int> PathAround(int repeated, List<int> stack)
    {
        var cycle = stack[stack.IndexOf(repeated)..];

        // The state with the lowest number is the nearest to an initial state.
        var entry = cycle.IndexOf(cycle.Min());
        return [.. PathTo(cycle[entry]), .. cycle[(entry + 1)..], .. cycle[..(entry + 1)]];
    }
}
