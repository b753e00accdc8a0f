namespace Vigil.Sim.Engine;

/// <summary>The successors of consecutive states. A worker computes them, and the search numbers them.</summary>
internal sealed class ExpandedBlock<TState, TAction>(StateSpace<TState, TAction> space)
{
    private readonly List<TAction> _actions = [];

    /// <summary>The states that passed their own checks, in order.</summary>
    public List<ExpandedState> States { get; } = [];

    /// <summary>The result of each action of those states, up to the first action that failed.</summary>
    public List<TState> Successors { get; } = [];

    /// <summary>The hash of each successor.</summary>
    public List<ulong> Hashes { get; } = [];

    /// <summary>The failure of the action after the last successor; null if no action failed.</summary>
    public Exception? FailedAction { get; private set; }

    /// <summary>The failure of the state after the last one; null if no state failed.</summary>
    public Exception? FailedState { get; private set; }

    /// <summary>Whether the block has ended early, without a failure.</summary>
    public bool IsInterrupted { get; private set; }

    /// <summary>Replaces the content with the expansion of some states.</summary>
    /// <param name="states">The states.</param>
    /// <param name="takesActions">False to check only the states themselves.</param>
    /// <param name="isInterrupted">Ends the block early. It receives the number of states so far.</param>
    public void Expand(ReadOnlySpan<TState> states, bool takesActions, Func<int, bool> isInterrupted)
    {
        States.Clear();
        Successors.Clear();
        Hashes.Clear();
        (FailedAction, FailedState, IsInterrupted) = (null, null, false);
        try
        {
            for (var index = 0; index < states.Length && !isInterrupted(index); index++)
            {
                ref readonly var state = ref states[index];
                var fairCount = space.Expand(state, _actions);
                if (takesActions && FailedAction is null)
                {
                    TakeActions(state);
                }

                States.Add(new ExpandedState(_actions.Count, fairCount));
            }

            IsInterrupted = States.Count < states.Length;
        }
        catch (Exception thrown) when (StateSpace.IsFailure(thrown))
        {
            FailedState = thrown;
        }
    }

    private void TakeActions(in TState state)
    {
        try
        {
            foreach (var action in _actions)
            {
                var next = space.Next(state, action, trace: null);
                Hashes.Add(space.Hash(next));
                Successors.Add(next);
            }
        }
        catch (Exception thrown) when (StateSpace.IsFailure(thrown))
        {
            FailedAction = thrown;
        }
    }
}

/// <summary>The number of actions of a state, and how many of the first are fair.</summary>
internal readonly record struct ExpandedState(int ActionCount, int FairCount);
