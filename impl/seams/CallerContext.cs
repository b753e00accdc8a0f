namespace Vigil.Seams;

/// <summary>Keeps a library's awaits off its caller's synchronization context and task scheduler.</summary>
/// <remarks>
/// Otherwise a UI thread that blocks on a result would deadlock with continuations that wait for that thread. Using
/// <c>ConfigureAwait(false)</c> everywhere would avoid this too, but would also escape the simulator's control. This
/// type is for entry points, and keeps the simulator's context. Awaits inside continue on the thread pool without a
/// context; the caller's own await still returns to the caller's context.
/// </remarks>
internal readonly struct CallerContext : IDisposable
{
    private readonly SynchronizationContext? _left;
    private readonly bool _hasLeft;

    private CallerContext(SynchronizationContext? left)
    {
        _left = left;
        _hasLeft = true;
    }

    /// <summary>
    /// Leaves the context until the result is disposed, which must happen on the same thread: use it around a call,
    /// not across an await.
    /// </summary>
    public static CallerContext Leave()
    {
        var current = SynchronizationContext.Current;
        var isFree = current is null && TaskScheduler.Current == TaskScheduler.Default;
        if (isFree || current is IControlledContext or PoolContext)
        {
            return default;
        }

        SynchronizationContext.SetSynchronizationContext(PoolContext.Instance);
        return new CallerContext(current);
    }

    /// <summary>Converts the result of a task without resuming on the caller's context.</summary>
    public static Task<TResult> SelectAsync<T, TResult>(Task<T> task, Func<T, TResult> select)
    {
        using (Leave())
        {
            return AwaitAsync(task, select);
        }

        static async Task<TResult> AwaitAsync(Task<T> task, Func<T, TResult> select) => select(await task);
    }

    /// <summary>Restores the caller's context.</summary>
    public void Dispose()
    {
        if (_hasLeft)
        {
            SynchronizationContext.SetSynchronizationContext(_left);
        }
    }

    /// <summary>
    /// Posts to the thread pool, like its base class. A separate type, because an await treats the base class itself
    /// as no context, and then uses the current task scheduler.
    /// </summary>
    private sealed class PoolContext : SynchronizationContext
    {
        public static readonly PoolContext Instance = new();
    }
}
