using System.Collections.Concurrent;

namespace Vigil.Properties.Threads.Clients;

/// <summary>A client's clock, whose timers fire when an operation says so.</summary>
/// <remarks>The backoff timer fires at once, so that the client has reconnected when all threads wait.</remarks>
internal sealed class ClientClock : TimeProvider
{
    public static readonly TimeSpan Skipped = TimeSpan.FromMilliseconds(1);

    private readonly ConcurrentQueue<PendingTimer> _timers = new();

    /// <summary>Fires the pending timers that were created with a due time.</summary>
    public void Fire(TimeSpan dueTime)
    {
        foreach (var timer in _timers.Where(timer => timer.DueTime == dueTime))
        {
            timer.Fire();
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new PendingTimer(() => callback(state), dueTime);
        if (dueTime == Skipped)
        {
            ThreadPool.QueueUserWorkItem(_ => timer.Fire());
        }
        else
        {
            _timers.Enqueue(timer);
        }

        return timer;
    }

    private sealed class PendingTimer(Action callback, TimeSpan dueTime) : ITimer
    {
        private Action? _callback = callback;

        public TimeSpan DueTime => dueTime;

        public void Fire() => Interlocked.Exchange(ref _callback, null)?.Invoke();

        public bool Change(TimeSpan dueTime, TimeSpan period) => true;

        public void Dispose() => Volatile.Write(ref _callback, null);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
