using Vigil.Replica;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Decides when to warn about a condition that is normal for a short time. Thread-safe.</summary>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="grace">The time for which the condition must last before the first warning.</param>
internal sealed class Outage(TimeProvider time, TimeSpan grace)
{
    /// <summary>Longer than a connection to a silent member takes to fail.</summary>
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(30);

    private readonly LineRate _lines = new(time, maxLines: 1, TimeSpan.FromMinutes(1));

    /// <summary>Guards the two timestamps.</summary>
    private readonly object _gate = new();
    private long _began = time.GetTimestamp();
    private long _observed = time.GetTimestamp();

    /// <summary>Whether <see cref="TakeWarning"/> has requested a warning.</summary>
    public bool HasWarned { get; private set; }

    /// <summary>The time since the condition was last observed.</summary>
    public TimeSpan SinceObserved => time.GetElapsedTime(Volatile.Read(ref _observed));

    /// <summary>Notes that the condition holds now.</summary>
    /// <returns>The duration of the outage if a warning is due; otherwise, null.</returns>
    public TimeSpan? TakeWarning()
    {
        lock (_gate)
        {
            // Two followers rarely send each other messages, so nothing may have shown the end of an earlier outage.
            var now = time.GetTimestamp();
            _began = SinceObserved > MaxGap ? now : _began;
            _observed = now;
            var duration = time.GetElapsedTime(_began, now);
            var isDue = duration >= grace && _lines.Take() is not null;
            HasWarned |= isDue;
            return isDue ? duration : null;
        }
    }
}
