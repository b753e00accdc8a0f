using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>The states of a system, and the actions that lead from one state to the next.</summary>
/// <remarks>After it has read the initial states, a search expands states on several threads.</remarks>
internal abstract class StateSpace
{
    /// <summary>The message for fair actions that lead back to an earlier state.</summary>
    protected const string Cycle = "The last steps return to an earlier state, so they can repeat forever.";

    /// <summary>A path with this many actions counts as endless.</summary>
    public abstract int MaxDepth { get; }

    /// <summary>The components that run the real code.</summary>
    public abstract IReadOnlyList<IComponent> Components { get; }

    /// <summary>The required situations that haven't occurred in any state or transition so far.</summary>
    public virtual IReadOnlyList<string> Unreached => [];

    /// <inheritdoc cref="StateSearchResult.LeftOut"/>
    public virtual IEnumerable<string> LeftOut => [];

    /// <summary>The violation of a cycle of fair actions.</summary>
    public abstract StateViolation Livelock { get; }

    /// <summary>The violation of a path that has reached <see cref="MaxDepth"/>.</summary>
    public abstract StateViolation Endless { get; }

    /// <summary>Whether an exception comes from the system or its checks, instead of from the search.</summary>
    public static bool IsFailure(Exception thrown) => thrown is not (OutOfMemoryException or ReplayDivergedException);

    /// <summary>Returns the violation that an exception of an action or a check shows.</summary>
    public abstract StateViolation Describe(Exception thrown);

    /// <summary>Says what a complete search should have met, but didn't; null if nothing is missing.</summary>
    public virtual string? FindOmission() => Unreached is [_, ..] unreached
        ? $"The search never reaches these situations: {string.Join(", ", unreached)}. Increase its bounds."
        : null;

    /// <summary>Repeats steps to find state that the search doesn't see; null if there is none.</summary>
    /// <param name="maxSteps">The number of steps to repeat.</param>
    public virtual string? FindHiddenState(int maxSteps) => null;

    /// <summary>Checks liveness after the states were searched. By default, every cycle violates it.</summary>
    /// <param name="expanded">The number of states whose actions were taken, in breadth-first order.</param>
    /// <param name="findCycle">Finds any cycle of fair actions among those states.</param>
    public virtual Counterexample? FindLivenessViolation(int expanded, Func<Counterexample?> findCycle) => findCycle();

    /// <summary>Audits the state hash, and returns the result of a search without its counts of states.</summary>
    public StateSearchResult Conclude(Counterexample? found, StateSearchLimit limit, StateSearchOptions options)
    {
        var isAudited = found is null && limit != StateSearchLimit.Memory;
        return new StateSearchResult
        {
            Limit = found is null ? limit : StateSearchLimit.None,
            Counterexample = found,
            Omission = (isAudited ? FindHiddenState(options.MaxAuditedSteps) : null) ?? FindOmission(),
            LeftOut = [.. LeftOut],
            ComponentSteps = Components.Sum(static component => component.Steps),
            Audit = isAudited ? HashAudit.Of(Components, options.MaxAuditedSteps) : default,
        };
    }

    /// <summary>Visits every state once, up to the first violation or limit.</summary>
    public abstract StateSearchResult Search(StateSearchOptions options);

    /// <summary>Follows one path, with the same checks as the search.</summary>
    /// <param name="choices">Selects the initial state and each action.</param>
    /// <param name="trace">Receives the actions and their effects.</param>
    /// <returns>The violation that ended the path; null if it has ended or repeated without one.</returns>
    public abstract StateViolation? Walk(ChoiceStream choices, StateTrace trace);
}

/// <inheritdoc cref="StateSpace"/>
/// <remarks>
/// An action is <em>fair</em> if the system eventually takes it without outside help, such as delivering a message. A
/// state without a fair action is <em>at rest</em>. Liveness holds if nothing is owed at rest, and no cycle of fair
/// actions is a violation. A check reports a violation by throwing an exception.
/// </remarks>
internal abstract class StateSpace<TState, TAction> : StateSpace
{
    /// <summary>The initial states.</summary>
    public abstract IReadOnlyList<TState> InitialStates { get; }

    /// <summary>Returns a well-mixed hash. States with the same hash count as the same state.</summary>
    public abstract ulong Hash(in TState state);

    /// <summary>Adds the enabled fair actions, in an order that depends only on the state.</summary>
    public abstract void AddFairActions(in TState state, List<TAction> actions);

    /// <summary>Adds the enabled actions that might never happen, such as writes and faults.</summary>
    public virtual void AddOptionalActions(in TState state, List<TAction> actions)
    {
    }

    /// <summary>Takes an action and checks its effects.</summary>
    /// <param name="state">The state before the action.</param>
    /// <param name="action">An enabled action.</param>
    /// <param name="trace">Receives the action and its effects; null during a search.</param>
    public abstract TState Next(in TState state, TAction action, StateTrace? trace);

    /// <summary>Checks that nothing is owed in a state at rest.</summary>
    public abstract void CheckAtRest(in TState state);

    /// <summary>Checks the fair actions by which a walk has returned to a state, each with its state.</summary>
    /// <param name="cycle">The steps; empty if the walk has reached a state at rest.</param>
    /// <param name="state">The last state of the walk.</param>
    /// <returns>The violation of liveness; null if there is none.</returns>
    public virtual StateViolation? CheckEnd(IReadOnlyList<(TState From, TAction Action)> cycle, in TState state) =>
        cycle.Count > 0 ? Livelock : null;

    /// <summary>Returns the index and the number of the alternatives for each state of a path.</summary>
    /// <param name="path">Something that identifies each state, from an initial state on.</param>
    /// <param name="identifies">Whether an item of the path identifies a state.</param>
    public List<(int Index, int Count)> FindChoices<T>(List<T> path, Func<T, TState, bool> identifies)
    {
        var (index, state) = InitialStates.Index().First(initial => identifies(path[0], initial.Item));
        var (actions, steps) = (new List<TAction>(), new List<(int, int)> { (index, InitialStates.Count) });
        foreach (var item in path.Skip(1))
        {
            var before = state;
            Expand(before, actions);
            (index, state) = actions.Select(action => Next(before, action, trace: null)).Index()
                .First(next => identifies(item, next.Item));
            steps.Add((index, actions.Count));
        }

        return steps;
    }

    /// <summary>Lists the enabled actions of a state, and checks the state if it is at rest.</summary>
    /// <returns>The number of fair actions, which come first in the list.</returns>
    public int Expand(in TState state, List<TAction> actions)
    {
        actions.Clear();
        AddFairActions(state, actions);
        var fairCount = actions.Count;
        if (fairCount == 0)
        {
            CheckAtRest(state);
        }

        AddOptionalActions(state, actions);
        return fairCount;
    }

    /// <inheritdoc/>
    public override StateSearchResult Search(StateSearchOptions options) =>
        new BreadthFirstSearch<TState, TAction>(this, options).Run();

    /// <inheritdoc/>
    public sealed override StateViolation? Walk(ChoiceStream choices, StateTrace trace)
    {
        var (actions, path) = (new List<TAction>(), new List<(TState, TAction)>());
        var depths = new Dictionary<ulong, int>();
        var fairFrom = 0;
        try
        {
            var state = InitialStates[Counterexample.Choose(choices, InitialStates.Count)];
            for (var depth = 0; depth < MaxDepth; depth++)
            {
                var first = depths.TryAdd(Hash(state), depth) ? depth : depths[Hash(state)];
                if (first < fairFrom)
                {
                    return null;
                }

                var fairCount = Expand(state, actions);
                var violation = first < depth || fairCount == 0 ? CheckEnd(path[first..], state) : null;
                if (violation is not null || actions.Count == 0)
                {
                    return violation;
                }

                var index = Counterexample.Choose(choices, actions.Count);
                fairFrom = index < fairCount ? fairFrom : depth + 1;
                path.Add((state, actions[index]));
                trace.BeginStep(choices.Made.Count);
                state = Next(state, actions[index], trace);
            }

            return depths.Count == MaxDepth ? Endless : null;
        }
        catch (Exception thrown) when (IsFailure(thrown))
        {
            return Describe(thrown);
        }
    }
}
