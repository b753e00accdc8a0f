namespace Vigil.Replica;

/// <summary>The dates of an embedded store's lease times: the wall clock, except that it never goes back.</summary>
/// <remarks>
/// Only the wall clock spans restarts. While it is behind an earlier date, the monotonic clock continues from that
/// date, so leases still run down while the store is open. Dates are UTC ticks. Any thread may use the clock.
/// </remarks>
/// <param name="time">The clock by which the leases expire.</param>
internal sealed class LeaseClock(TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private readonly object _gate = new();
    private long _origin;

    /// <summary>The current date.</summary>
    public long Now => Reach(time.GetUtcNow().UtcTicks);

    /// <summary>The date of this clock's start. It grows when the wall clock jumps forward.</summary>
    public long Origin => Now - Uptime;

    /// <remarks>The floating-point error of <c>GetElapsedTime</c> would move the dates forward.</remarks>
    private long Uptime =>
        (long)((Int128)(time.GetTimestamp() - _start) * TimeSpan.TicksPerSecond / time.TimestampFrequency);

    /// <summary>Notes that a date has been reached, and returns the current date.</summary>
    public long Reach(long date)
    {
        lock (_gate)
        {
            var uptime = Uptime;
            _origin = Math.Max(_origin, date - uptime);
            return _origin + uptime;
        }
    }
}
