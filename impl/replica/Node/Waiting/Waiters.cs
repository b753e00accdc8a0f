namespace Vigil.Replica;

/// <summary>
/// All callers that wait for an answer of this member. Every wait ends: with an answer, at its deadline, or when the
/// member stops.
/// </summary>
/// <remarks>
/// A timer checks the deadlines, not the node's loop, which may be blocked by a disk that does not respond.
/// Thread-safe.
/// </remarks>
/// <param name="time">The clock; only monotonic time matters.</param>
internal sealed class Waiters(TimeProvider time)
{
    /// <summary>Guards the fields below and every waiter's place; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();

    /// <summary>Ordered by deadline, earliest first.</summary>
    private readonly LinkedList<IWaiter> _waiting = new();
    private Exception? _end;

    /// <summary>The number of waiting callers.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _waiting.Count;
            }
        }
    }

    /// <summary>Sends a request with <paramref name="post"/> and waits for its answer.</summary>
    /// <param name="waiter">A new waiter.</param>
    /// <param name="timeout">The time-out.</param>
    /// <param name="post">
    /// Sends the request. Called once, unless the member has stopped; throws if it can't send.
    /// </param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask<T> WaitAsync<T>(
        Waiter<T> waiter, TimeSpan timeout, Action<Waiter<T>> post, CancellationToken cancellationToken)
    {
        Enter(waiter, timeout);
        try
        {
            post(waiter);
            if (!cancellationToken.CanBeCanceled)
            {
                return await waiter.Task;
            }

            await using var canceled = cancellationToken.UnsafeRegister(
                static (state, token) => ((Waiter<T>?)state)?.TrySetCanceled(token), waiter);
            return await waiter.Task;
        }
        finally
        {
            // If the request could not be sent, nobody awaits the exception that Close may have given the waiter.
            Leave(waiter);
            waiter.TrySetCanceled(CancellationToken.None);
            _ = waiter.Task.Exception;
        }
    }

    /// <summary>Registers a waiter; after <see cref="Close"/> its wait ends at once.</summary>
    public void Enter(IWaiter waiter, TimeSpan timeout)
    {
        var now = time.GetTimestamp();
        waiter.Times = (now, now + (long)(timeout.TotalSeconds * time.TimestampFrequency));
        Exception end;
        lock (_gate)
        {
            if (_end is null)
            {
                Insert(waiter);
                return;
            }

            end = _end;
        }

        waiter.TrySetException(end);
    }

    /// <summary>Removes a waiter whose wait has ended. Does nothing if it was already removed.</summary>
    public void Leave(IWaiter waiter)
    {
        lock (_gate)
        {
            if (waiter.Place is { List: not null } place)
            {
                _waiting.Remove(place);
            }
        }
    }

    /// <summary>Ends the waits whose deadline has passed.</summary>
    /// <param name="late">Returns the error for a wait that started at the given timestamp.</param>
    public void Expire(Func<long, Exception> late)
    {
        var now = time.GetTimestamp();
        while (TakeLate(now) is { } waiter)
        {
            waiter.TrySetException(late(waiter.Times.Begin));
        }
    }

    /// <summary>Ends all waits, including those that start later.</summary>
    public void Close(Exception end)
    {
        IWaiter[] left;
        lock (_gate)
        {
            _end = end;
            left = [.. _waiting];
            _waiting.Clear();
        }

        foreach (var waiter in left)
        {
            waiter.TrySetException(end);
        }
    }

    private IWaiter? TakeLate(long now)
    {
        lock (_gate)
        {
            if (_waiting.First is not { } first || first.Value.Times.Deadline > now)
            {
                return null;
            }

            _waiting.Remove(first);
            return first.Value;
        }
    }

    /// <summary>Nearly all waits have the same time-out, so searching from the end finds the place at once.</summary>
    private void Insert(IWaiter waiter)
    {
        var before = _waiting.Last;
        while (before is not null && before.Value.Times.Deadline > waiter.Times.Deadline)
        {
            before = before.Previous;
        }

        waiter.Place = before is null ? _waiting.AddFirst(waiter) : _waiting.AddAfter(before, waiter);
    }
}
