namespace Vigil.Replica;

/// <summary>A caller that waits for an answer. The first answer wins.</summary>
internal interface IWaiter
{
    /// <summary>The start and the deadline of the wait, as timestamps of the clock of <see cref="Waiters"/>.</summary>
    (long Begin, long Deadline) Times { get; set; }

    /// <summary>
    /// The node in the list of waiting callers; null if it is not in the list. Used by <see cref="Waiters"/> only.
    /// </summary>
    LinkedListNode<IWaiter>? Place { get; set; }

    /// <summary>Ends the wait with an error; false if it had ended before.</summary>
    bool TrySetException(Exception error);
}

/// <summary>A caller that waits for a <typeparamref name="T"/>.</summary>
internal class Waiter<T>()
    : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously), IWaiter
{
    /// <inheritdoc/>
    public (long Begin, long Deadline) Times { get; set; }

    /// <inheritdoc/>
    public LinkedListNode<IWaiter>? Place { get; set; }
}
