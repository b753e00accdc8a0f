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

    /// <summary>Whether every cycle of fair actions violates liveness.</summary>
    public virtual bool MustRest => true;

    /// <summary>Whether states have goals. See <see cref="StateSpace{TState, TAction}.UnmetGoals"/>.</summary>
    public virtual bool HasGoals => false;

    /// <summary>The violation of a path that has reached <see cref="MaxDepth"/>.</summary>
    public abstract StateViolation Endless { get; }

    /// <summary>Whether an exception comes from the system or its checks, instead of from the search.</summary>
    public static bool IsFailure(Exception thrown) => thrown is not (OutOfMemoryException or ReplayDivergedException);

    /// <summary>Returns the violation that an exception of an action or a check shows.</summary>
    public abstract StateViolation Describe(Exception thrown);

    /// <summary>Visits every state once, up to the first violation or limit.</summary>
    public abstract StateSearchResult Search(StateSearchOptions options);

    /// <summary>Follows one path, with the same checks as the search.</summary>
    /// <param name="choices">Selects the initial state and each action.</param>
    /// <param name="trace">Receives the actions and their effects.</param>
    /// <returns>The violation that ended the path; null if no action was left, or if a state occurred again.</returns>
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

    /// <summary>Returns a bit for each goal that a state doesn't meet. Fair actions must lead to each.</summary>
    public virtual uint UnmetGoals(in TState state) => 0;

    /// <summary>Returns the violation of a state on a cycle of fair actions; null if the cycle is harmless.</summary>
    public abstract StateViolation? CheckCycle(in TState state);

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
    public sealed override StateSearchResult Search(StateSearchOptions options) =>
        new BreadthFirstSearch<TState, TAction>(this, options).Run();

    /// <inheritdoc/>
    public sealed override StateViolation? Walk(ChoiceStream choices, StateTrace trace)
    {
        var actions = new List<TAction>();
        var depths = new Dictionary<ulong, int>();
        var fairFrom = 0;
        try
        {
            var state = InitialStates[Counterexample.Choose(choices, InitialStates.Count)];
            for (var depth = 0; depth < MaxDepth; depth++)
            {
                if (!depths.TryAdd(Hash(state), depth))
                {
                    return depths[Hash(state)] >= fairFrom ? CheckCycle(state) : null;
                }

                var fairCount = Expand(state, actions);
                if (actions.Count == 0)
                {
                    return null;
                }

                var index = Counterexample.Choose(choices, actions.Count);
                fairFrom = index < fairCount ? fairFrom : depth + 1;
                trace.BeginStep(choices.Made.Count);
                state = Next(state, actions[index], trace);
            }

            return Endless;
        }
        catch (Exception thrown) when (IsFailure(thrown))
        {
            return Describe(thrown);
        }
    }
}
