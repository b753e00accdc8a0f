namespace Vigil.Tests.Support;

/// <summary>A clock whose timers the test fires, with the same maximum duration as .NET's. Thread-safe.</summary>
internal sealed class ManualClock : TimeProvider
{
    private static readonly TimeSpan LongestTimer = TimeSpan.FromMilliseconds(uint.MaxValue - 1);

    private readonly object _gate = new();
    private readonly List<ManualTimer> _set = [];
    private readonly SemaphoreSlim _settings = new(0);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new ManualTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Waits until a timer is set, fires it, and returns its duration.</summary>
    public async Task<TimeSpan> FireAsync(CancellationToken timeout)
    {
        await _settings.WaitAsync(timeout);
        ManualTimer timer;
        lock (_gate)
        {
            timer = _set[^1];
            _set.Remove(timer);
        }

        // The callback may set the timer again.
        var due = timer.Due;
        timer.Fire();
        return due;
    }

    private void Set(ManualTimer timer)
    {
        lock (_gate)
        {
            _set.Remove(timer);
            _set.Add(timer);
        }

        _settings.Release();
    }

    private void Stop(ManualTimer timer)
    {
        lock (_gate)
        {
            _set.Remove(timer);
        }
    }

    private sealed class ManualTimer(ManualClock clock, TimerCallback callback, object? state) : ITimer
    {
        public TimeSpan Due { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(dueTime, LongestTimer);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(period, LongestTimer);
            Due = dueTime;
            if (dueTime == Timeout.InfiniteTimeSpan)
            {
                clock.Stop(this);
            }
            else
            {
                clock.Set(this);
            }

            return true;
        }

        public void Fire() => callback(state);

        public void Dispose() => clock.Stop(this);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
