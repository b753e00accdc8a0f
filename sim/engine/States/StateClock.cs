using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>The clock of a state search. Until code reads the time, any pending timer can fire next.</summary>
/// <remarks>
/// Time makes almost all states differ, so it starts only at the first read. From then on, the timers fire in the order
/// of their due times. The time advances to each in a separate step, so that other code can run just before the timer.
/// </remarks>
/// <param name="advances">False if the time never starts.</param>
/// <param name="uses">Receives <see cref="WasRead"/> and <see cref="HasAdvanced"/>; null if nobody asks.</param>
internal sealed class StateClock(bool advances = false, NameSet? uses = null) : TimeProvider
{
    /// <summary>Says that code has read the time.</summary>
    public const string WasRead = "the clock is read";

    /// <summary>Says that the time has advanced.</summary>
    public const string HasAdvanced = "the clock advances";

    /// <summary>The pending timers, from the one that was set first.</summary>
    private readonly List<PendingTimer> _timers = [];

    /// <summary>The time since the first read; null before it.</summary>
    private TimeSpan? _now;

    /// <summary>Draws no jitter, which would only multiply the states.</summary>
    public static IEntropy NoJitter { get; } = new ZeroEntropy();

    /// <summary>The number of pending timers.</summary>
    public int PendingTimers => _timers.Count;

    /// <summary>The indexes of the timers that can fire next.</summary>
    public IEnumerable<int> NextTimers => Enumerable.Range(0, _timers.Count)
        .Where(index => _now is null || _timers.TrueForAll(other => other.DueIn >= _timers[index].DueIn));

    /// <summary>The timer that was set first; null if none is pending. A timer that is set again is new.</summary>
    public object? OldestTimer => _timers is [var oldest, ..] ? oldest : null;

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <inheritdoc/>
    public override long GetTimestamp()
    {
        uses?.Add(WasRead);
        _now ??= advances ? TimeSpan.Zero : null;
        return _now?.Ticks ?? 0;
    }

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddTicks(GetTimestamp());

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new StateTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Returns the object that a pending timer passes to its callback, such as the task of a delay.</summary>
    public object? StateOf(int index) => _timers[index].Timer.State;

    /// <summary>Returns the time that must pass before a pending timer can fire.</summary>
    public TimeSpan TimeUntil(int index) => _now is null ? TimeSpan.Zero : _timers[index].DueIn;

    /// <summary>Advances the time until one of <see cref="NextTimers"/> is due, or fires it if it is due.</summary>
    public void Fire(int index)
    {
        if (TimeUntil(index) is { Ticks: > 0 } passed)
        {
            uses?.Add(HasAdvanced);
            _now += passed;
            _timers.ForEach(pending => pending.DueIn -= passed);
            return;
        }

        var (timer, period) = (_timers[index].Timer, _timers[index].Period);
        timer.Change(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, period);
        timer.Fire();
    }

    private void Set(StateTimer timer, TimeSpan dueTime, TimeSpan period)
    {
        _timers.RemoveAll(pending => pending.Timer == timer);
        if (dueTime != Timeout.InfiniteTimeSpan)
        {
            _timers.Add(new PendingTimer(timer, period) { DueIn = advances ? dueTime : TimeSpan.Zero });
        }
    }

    private sealed record PendingTimer(StateTimer Timer, TimeSpan Period)
    {
        public TimeSpan DueIn { get; set; }
    }

    private sealed class StateTimer(StateClock clock, TimerCallback callback, object? state) : ITimer
    {
        public object? State => state;

        public void Fire() => callback(state);

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            clock.Set(this, dueTime, period);
            return true;
        }

        public void Dispose() => Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }

    private sealed class ZeroEntropy : IEntropy
    {
        public int Next(string site, int bound) => 0;
    }
}
