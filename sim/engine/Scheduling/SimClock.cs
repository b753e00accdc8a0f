namespace Vigil.Sim.Engine;

/// <summary>Virtual time: it stands still while any step is enabled, and then jumps to the next timer.</summary>
/// <remarks>
/// The clocks of one execution may differ: a wall clock can jump, which does not affect timers and timestamps, and a
/// clock can run fast or slow, which does. As on Linux, timestamps count nanoseconds, and timers are counted from the
/// last tick of the system, so that they may fire early by less than a tick. Divergence from a real clock: code takes
/// no time, so a timeout fires only when nothing else can happen.
/// </remarks>
internal sealed class SimClock : TimeProvider
{
    private static readonly DateTimeOffset Epoch = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The system's tick: a timer may fire early by less than that.</summary>
    internal static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(4);

    private readonly Scheduler _scheduler;
    private readonly Lane _lane;

    internal SimClock(Scheduler scheduler, Lane lane)
    {
        _scheduler = scheduler;
        _lane = lane;
    }

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.NanosecondsPerTick * TimeSpan.TicksPerSecond;

    /// <summary>
    /// How much the clock runs fast, in thousandths: at 50 it counts 1.05 s per second. Negative for slow; above
    /// -1000. Set before its first use.
    /// </summary>
    public int Drift { get; init; }

    /// <summary>The time since the start of the execution, by this clock.</summary>
    public TimeSpan Elapsed => Drift == 0 ? _scheduler.Now : new TimeSpan(_scheduler.Now.Ticks * (1000 + Drift) / 1000);

    /// <summary>How far <see cref="Jump"/> has moved the wall clock.</summary>
    public TimeSpan Offset { get; private set; }

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => Epoch + Elapsed + Offset;

    /// <inheritdoc/>
    public override long GetTimestamp() => Elapsed.Ticks * TimeSpan.NanosecondsPerTick;

    /// <summary>
    /// Moves the wall clock forward, or back by a negative time, as an administrator or a time server does.
    /// </summary>
    public void Jump(TimeSpan by) => Offset += by;

    /// <summary>The scheduler's time until a timer fires that is set now.</summary>
    /// <param name="due">The duration that was asked for, by this clock.</param>
    /// <remarks>
    /// A wait of less than a millisecond is exact: otherwise code that waits for a rest of time, again and again, would
    /// never see it pass.
    /// </remarks>
    internal TimeSpan UntilFired(TimeSpan due)
    {
        var sinceTick = new TimeSpan(Elapsed.Ticks % Tick.Ticks);
        var exact = TimeSpan.FromMilliseconds(1);
        var wait = due <= exact ? due : TimeSpan.FromTicks(Math.Max(exact.Ticks, (due - sinceTick).Ticks));
        return Drift == 0 ? wait : new TimeSpan(((wait.Ticks * 1000) + 999 + Drift) / (1000 + Drift));
    }

    /// <summary>
    /// The duration to ask for so that a timer does not fire early, as no sleep of a thread ends early.
    /// </summary>
    internal TimeSpan NotBefore(TimeSpan due) =>
        due <= TimeSpan.FromMilliseconds(1) ? due : due + new TimeSpan(Elapsed.Ticks % Tick.Ticks);

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        var timer = new SimTimer(_scheduler, this, _lane, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }
}
