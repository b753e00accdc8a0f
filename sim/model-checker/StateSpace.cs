using Vigil.Sim.Engine;

namespace Vigil.Sim.ModelChecker;

/// <summary>The states of a system, and the actions that lead from one state to the next. Not thread-safe.</summary>
internal abstract class StateSpace
{
    /// <summary>A trace with this many actions counts as endless. Correct code needs far fewer actions.</summary>
    public const int MaxDepth = 500;

    /// <summary>The situations that have occurred in any state or transition so far.</summary>
    public Situations Reached { get; protected set; }

    /// <summary>The components that run the real code.</summary>
    public abstract IReadOnlyList<IComponent> Components { get; }

    /// <summary>Visits every state once, up to the first violation.</summary>
    public abstract StateSearchResult Search(StateSearchOptions options);

    /// <summary>Follows one path, with the same checks as the search.</summary>
    /// <param name="choices">Selects the initial state and each action.</param>
    /// <param name="trace">Receives the actions and their effects.</param>
    /// <returns>The violation that ended the path; null if no action was left.</returns>
    public abstract StateViolation? Walk(ChoiceStream choices, StateTrace trace);
}

/// <inheritdoc cref="StateSpace"/>
/// <remarks>
/// An action is <em>fair</em> if the system eventually takes it without outside help, such as delivering a message. A
/// state without a fair action is <em>at rest</em>. Liveness holds if fair actions form no cycle, and nothing is owed
/// at rest. A check reports a violation by throwing a <see cref="StateViolationException"/>.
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
        new StateSearch<TState, TAction>(this, options).Run();

    /// <inheritdoc/>
    public sealed override StateViolation? Walk(ChoiceStream choices, StateTrace trace)
    {
        var actions = new List<TAction>();
        var sinceOptionalAction = new HashSet<ulong>();
        try
        {
            var state = InitialStates[Counterexample.Choose(choices, InitialStates.Count)];
            for (var depth = 0; depth < MaxDepth; depth++)
            {
                if (!sinceOptionalAction.Add(Hash(state)))
                {
                    return StateViolation.Cycle;
                }

                var fairCount = Expand(state, actions);
                if (actions.Count == 0)
                {
                    return null;
                }

                var index = Counterexample.Choose(choices, actions.Count);
                if (index >= fairCount)
                {
                    sinceOptionalAction.Clear();
                }

                trace.BeginStep(choices.Made.Count);
                state = Next(state, actions[index], trace);
            }

            return StateViolation.Endless;
        }
        catch (Exception thrown) when (StateViolation.Of(thrown) is { } violation)
        {
            return violation;
        }
    }
}
