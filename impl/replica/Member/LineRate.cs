namespace Vigil.Replica;

/// <summary>
/// Limits the rate of log lines, so that a flood of requests does not flood the log, and counts the omitted lines.
/// Thread-safe.
/// </summary>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="maxLines">The maximum number of lines in each window.</param>
/// <param name="window">The length of a window, which starts with its first line.</param>
internal sealed class LineRate(TimeProvider time, int maxLines, TimeSpan window)
{
    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private long? _windowBegan;
    private int _lines;
    private long _leftOut;

    /// <summary>Requests permission to write a line.</summary>
    /// <returns>
    /// The number of lines omitted since the last permitted one; null if this one must be omitted too.
    /// </returns>
    public long? Take()
    {
        lock (_gate)
        {
            if (_windowBegan is not { } began || time.GetElapsedTime(began) >= window)
            {
                (_windowBegan, _lines) = (time.GetTimestamp(), 0);
            }

            if (_lines == maxLines)
            {
                _leftOut++;
                return null;
            }

            _lines++;
            var leftOut = _leftOut;
            _leftOut = 0;
            return leftOut;
        }
    }
}
