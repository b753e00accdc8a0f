namespace Vigil.Sim.Engine;

/// <summary>The conditions that a declared system must eventually meet from every state.</summary>
[Flags]
internal enum Goals : ulong
{
    /// <summary>No goal.</summary>
    None = 0,

    /// <summary>Every action has finished, unless it may wait.</summary>
    ActionsFinish = 1,

    /// <summary>No task waits for a lock, or some task can continue.</summary>
    LocksAreFree = 2,

    /// <summary>These goals must only stay reachable, and optional actions may help.</summary>
    NoDeadlock = ActionsFinish | LocksAreFree,

    /// <summary>No fair step is left.</summary>
    Rest = 4,

    /// <summary>The first condition that the user has declared. The others have the next bits.</summary>
    FirstDeclared = 8,
}

/// <summary>Finds the deadlocks and the livelocks of a declared system.</summary>
/// <remarks>
/// A deadlock is a state from which a goal can't be reached. A livelock is a cycle that never meets a goal, and is
/// weakly fair: no fair step stays enabled without being taken. In a livelock, a timeout expires only while nothing
/// else can happen. Otherwise, every retry after a timeout would be a livelock.
/// </remarks>
internal sealed class Liveness(Component<Move, ulong, DeclaredView> instances)
{
    /// <summary>Lists the steps of a state, with the fair steps first.</summary>
    public static IEnumerable<Move> MovesOf(DeclaredView view) =>
        view.Fair.Select(static fair => fair.Move).Concat(view.Optional);

    /// <summary>Finds a shortest path to a deadlock or a livelock, continued until it rests or repeats.</summary>
    /// <param name="count">The number of states whose steps are known, in breadth-first order.</param>
    /// <returns>The steps, each with its state; null if there is no such path.</returns>
    public List<(int From, Move Move)>? FindPath(int count)
    {
        var arrivals = new Dictionary<int, (int From, Move Move)>();
        var states = Explore(0, state => MovesOf(instances[state]), arrivals).Take(count).ToList();
        var unmet = states.ToDictionary(static state => state, state => instances[state].Unmet);
        var all = unmet.Values.Aggregate(Goals.None, static (some, more) => some | more);

        // Most steps lead to later states, so few passes from the end are needed.
        for (var hasChanged = true; hasChanged;)
        {
            hasChanged = false;
            foreach (var state in Enumerable.Reverse(states).Where(state => unmet[state] != Goals.None))
            {
                // A state whose steps aren't known might lead to any goal.
                var left = MovesOf(instances[state]).Aggregate(unmet[state], (goals, move) =>
                    goals & (unmet.GetValueOrDefault(Next(state, move)) | UnaffectedBy(state, move)));
                (hasChanged, unmet[state]) = (hasChanged || left != unmet[state], left);
            }
        }

        if (states.FindIndex(state => unmet[state] != Goals.None) is >= 0 and var first)
        {
            var (path, state) = (PathTo(states[first], arrivals), states[first]);
            for (HashSet<int> seen = []; seen.Add(state) && instances[state].Fair is [var fair, ..];)
            {
                path.Add((state, fair.Move));
                state = Next(state, fair.Move);
            }

            return path;
        }

        var cycle = Enumerable.Range(0, 64).Select(bit => (Goals)(1UL << bit) & all & ~Goals.NoDeadlock)
            .Where(static goal => goal != Goals.None)
            .Select(goal => FindFairCycle(states.FindAll(state => instances[state].Unmet.HasFlag(goal))))
            .FirstOrDefault(static found => found is not null);
        return cycle is null ? null : [.. PathTo(cycle[0].From, arrivals), .. cycle];
    }

    /// <summary>Returns the goals that can't be reached from a state.</summary>
    /// <param name="start">The state.</param>
    /// <param name="maxDepth">The length of a path beyond which any goal might be reached.</param>
    public Goals FindUnreachable(int start, int maxDepth)
    {
        return Find(Goals.NoDeadlock, state => MovesOf(instances[state]))
            | Find(~Goals.NoDeadlock, state => instances[state].Fair.Select(static fair => fair.Move));

        Goals Find(Goals goals, Func<int, IEnumerable<Move>> movesOf)
        {
            var arrivals = new Dictionary<int, (int From, Move Move)>();
            using var states = Explore(start, movesOf, arrivals).GetEnumerator();
            try
            {
                while (goals != Goals.None && states.MoveNext())
                {
                    var isDeep = PathTo(states.Current, arrivals).Count >= maxDepth;
                    goals &= isDeep ? Goals.None : instances[states.Current].Unmet;
                }

                return goals;
            }
            catch (Exception thrown) when (StateSpace.IsFailure(thrown))
            {
                // A path that takes the failing step reports it.
                return Goals.None;
            }
        }
    }

    /// <summary>Returns the goals that a cycle never meets, if it is weakly fair.</summary>
    public Goals FindStarved(IReadOnlyList<(int From, Move Move)> cycle) =>
        cycle.Count > 0 && cycle.All(step => TimelyMovesOf(step.From).Contains(step.Move))
        && Postponed(cycle).Count == 0
            ? cycle.Aggregate(~Goals.NoDeadlock, (goals, step) => goals & instances[step.From].Unmet)
            : Goals.None;

    private static List<(int From, Move Move)> PathTo(int state, Dictionary<int, (int From, Move Move)> arrivals)
    {
        var path = new List<(int From, Move Move)>();
        for (; arrivals.TryGetValue(state, out var step); state = step.From)
        {
            path.Add(step);
        }

        path.Reverse();
        return path;
    }

    private int Next(int state, Move move) => instances.Step(state, move).Next;

    private Goals UnaffectedBy(int state, Move move) =>
        instances[state].Optional.Contains(move) ? ~Goals.NoDeadlock : Goals.None;

    /// <summary>Lists the reachable states breadth first, and records the step that first leads to each.</summary>
    private IEnumerable<int> Explore(
        int start, Func<int, IEnumerable<Move>> movesOf, Dictionary<int, (int From, Move Move)> arrivals)
    {
        for (var open = new Queue<int>([start]); open.TryDequeue(out var state);)
        {
            yield return state;
            foreach (var move in movesOf(state))
            {
                if (Next(state, move) is var next && next != start && arrivals.TryAdd(next, (state, move)))
                {
                    open.Enqueue(next);
                }
            }
        }
    }

    private IEnumerable<Move> TimelyMovesOf(int state) =>
        from fair in instances[state].Fair
        where !fair.IsTimeout || Array.TrueForAll(instances[state].Fair, static other => other.IsTimeout)
        select fair.Move;

    /// <summary>Returns the duties that are enabled before each of some steps, and that none of them does.</summary>
    private List<ulong> Postponed(IEnumerable<(int From, Move Move)> steps) => steps
        .Select(step => instances[step.From].Fair
            .Select(static fair => fair.Duty)
            .Except([0UL, Array.Find(instances[step.From].Fair, fair => fair.Move == step.Move).Duty])
            .Except(instances.Step(step.From, step.Move).Outputs)
            .ToList())
        .Aggregate(static (left, next) => [.. left.Intersect(next)]);

    /// <summary>Finds a weakly fair cycle through the earliest possible one of some states.</summary>
    private List<(int From, Move Move)>? FindFairCycle(List<int> states)
    {
        var indexes = states.Index().ToDictionary(static state => state.Item, static state => state.Index);
        var components = StrongComponents.Of(states.Count, index => TimelyMovesOf(states[index])
            .Select(move => indexes.GetValueOrDefault(Next(states[index], move), index)));
        var fair = states.SelectMany(state => InnerMovesOf(state).Select(move => (From: state, Move: move)))
            .GroupBy(step => components[indexes[step.From]])
            .FirstOrDefault(steps => Postponed(steps).Count == 0);
        if (fair is null)
        {
            return null;
        }

        // Go to a step that does a postponed duty until none is left, and then return.
        List<(int From, Move Move)> cycle = [fair.First()];
        while (Postponed(cycle) is [var duty, ..])
        {
            var step = fair.First(step => !Postponed([step]).Contains(duty));
            cycle.AddRange([.. GoTo(step.From), step]);
        }

        return [.. cycle, .. GoTo(cycle[0].From)];

        IEnumerable<Move> InnerMovesOf(int state) => TimelyMovesOf(state).Where(move =>
            indexes.TryGetValue(Next(state, move), out var next) && components[next] == components[indexes[state]]);

        List<(int From, Move Move)> GoTo(int target)
        {
            var arrivals = new Dictionary<int, (int From, Move Move)>();
            var last = Next(cycle[^1].From, cycle[^1].Move);
            return PathTo(Explore(last, InnerMovesOf, arrivals).First(state => state == target), arrivals);
        }
    }
}
