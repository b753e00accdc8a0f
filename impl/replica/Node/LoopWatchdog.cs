namespace Vigil.Replica;

/// <summary>
/// Detects a stalled loop. A member whose loop has not run for an election time-out can't confirm anything.
/// Thread-safe.
/// </summary>
/// <param name="time">Only its monotonic timestamps are used.</param>
/// <param name="timeout">The election time-out: after it the others may have elected another leader.</param>
internal sealed class LoopWatchdog(TimeProvider time, TimeSpan timeout)
{
    private long _turnedAt = time.GetTimestamp();

    /// <summary>Whether the last iteration started longer ago than the election time-out.</summary>
    public bool IsStalled => IsStalledFor(timeouts: 1);

    /// <summary>Whether the last iteration started longer ago than a number of election timeouts.</summary>
    public bool IsStalledFor(int timeouts) => time.GetElapsedTime(Volatile.Read(ref _turnedAt)) / timeouts > timeout;

    /// <summary>Records that the loop starts an iteration.</summary>
    public void Turned() => Volatile.Write(ref _turnedAt, time.GetTimestamp());
}
