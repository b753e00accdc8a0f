using Vigil.Seams;

namespace Vigil.Sim.Engine;

/// <summary>A clock on which any pending timer can fire next. Time would make almost all states differ.</summary>
internal sealed class TimelessClock : TimeProvider
{
    private readonly List<PendingTimer> _timers = [];

    /// <summary>Draws no jitter, which has no effect on this clock.</summary>
    public static IEntropy NoJitter { get; } = new ZeroEntropy();

    /// <summary>The number of timers that can fire.</summary>
    public int PendingTimers => _timers.Count;

    /// <inheritdoc/>
    public override long GetTimestamp() => 0;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch;

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new PendingTimer(_timers, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Fires a timer, by its index in the order in which the timers were set.</summary>
    public void Fire(int index) => _timers[index].Fire();

    private sealed class PendingTimer(List<PendingTimer> pending, TimerCallback callback, object? state) : ITimer
    {
        private bool _isPeriodic;

        public void Fire()
        {
            if (!_isPeriodic)
            {
                pending.Remove(this);
            }

            callback(state);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _isPeriodic = period > TimeSpan.Zero;
            pending.Remove(this);
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                pending.Add(this);
            }

            return true;
        }

        public void Dispose() => pending.Remove(this);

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
