namespace Vigil.Sim.Engine;

/// <summary>
/// A timer in virtual time. Its callback runs as a separate step, in the execution context of the timer's creator.
/// </summary>
internal sealed class SimTimer(Scheduler scheduler, SimClock clock, Lane lane, TimerCallback callback, object? state)
    : ITimer
{
    private static readonly SendOrPostCallback FireStep =
        static timer => ((SimTimer)(timer ?? throw new InvalidOperationException())).Fire();

    /// <summary>The longest time that .NET's timers support.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(uint.MaxValue - 1);

    private readonly ExecutionContext? _context = ExecutionContext.Capture();
    private readonly ContextCallback _callback = new(callback);
    private TimeSpan _period = Timeout.InfiniteTimeSpan;
    private bool _isDue;
    private bool _isDisposed;

    /// <summary>The ID of the step in which the timer fires, which derives from the step that set the timer.</summary>
    private (StepId Id, StepId Cause) _firing;

    /// <summary>Distinguishes the current setting from older ones that are still in the scheduler's queue.</summary>
    public int Setting { get; private set; }

    public Lane Lane => lane;

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        dueTime = Checked(dueTime, nameof(dueTime));
        period = Checked(period, nameof(period));
        if (_isDisposed)
        {
            return false;
        }

        Setting++;
        _isDue = false;
        _period = period;
        if (dueTime != Timeout.InfiniteTimeSpan)
        {
            _firing = scheduler.NextId();
            scheduler.SetTimer(this, clock.UntilFired(dueTime));
        }

        return true;
    }

    public void Dispose()
    {
        _isDisposed = true;
        Setting++;
        _isDue = false;
        _period = Timeout.InfiniteTimeSpan;
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    internal void BecomeDue()
    {
        _isDue = true;
        scheduler.Post(lane, FireStep, this, new Footprint(lane.Resource, Writes: true), _firing);
    }

    /// <summary>Refuses what .NET's timers refuse.</summary>
    private static TimeSpan Checked(TimeSpan time, string name)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, Timeout.InfiniteTimeSpan, name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(time, Longest, name);
        return time < TimeSpan.Zero && time != Timeout.InfiniteTimeSpan ? TimeSpan.Zero : time;
    }

    private void Fire()
    {
        // The timer was stopped or changed after its step was enabled.
        if (!_isDue)
        {
            return;
        }

        _isDue = false;
        lane.Process.TimersFired++;
        if (_period >= TimeSpan.FromMilliseconds(1))
        {
            Setting++;
            _firing = scheduler.NextId();
            scheduler.SetTimer(this, clock.UntilFired(_period));
        }

        if (_context is null)
        {
            _callback(state);
        }
        else
        {
            ExecutionContext.Run(_context, _callback, state);
        }

        if (Scheduler.Threads is null)
        {
            lane.Process.OnWork?.Invoke();
        }
    }
}
