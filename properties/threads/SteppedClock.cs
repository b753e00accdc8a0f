namespace Vigil.Properties.Threads;

/// <summary>A clock that operations advance. Several threads can fire its single timer at once.</summary>
internal sealed class SteppedClock : TimeProvider
{
    private const long Never = long.MaxValue;

    private long _now;
    private long _due = Never;
    private Action? _callback;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>The time until the timer is due; negative if it is overdue.</summary>
    public TimeSpan UntilDue => TimeSpan.FromTicks(Volatile.Read(ref _due) - GetTimestamp());

    public override long GetTimestamp() => Volatile.Read(ref _now);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Assert.Null(_callback);
        _callback = () => callback(state);
        var timer = new SteppedTimer(this);
        timer.Change(dueTime, period);
        return timer;
    }

    public void Advance(int seconds) => Interlocked.Add(ref _now, seconds * TimeSpan.TicksPerSecond);

    /// <summary>Runs the timer's callback, even if the timer is not due.</summary>
    public void Fire()
    {
        Volatile.Write(ref _due, Never);
        _callback?.Invoke();
    }

    private sealed class SteppedTimer(SteppedClock clock) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var due = dueTime == Timeout.InfiniteTimeSpan ? Never : clock.GetTimestamp() + dueTime.Ticks;
            Volatile.Write(ref clock._due, due);
            return true;
        }

        public void Dispose() => Volatile.Write(ref clock._due, Never);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
