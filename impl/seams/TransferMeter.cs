namespace Vigil.Seams;

/// <summary>Measures how far the client of a call has fallen behind a minimum average rate. Thread-safe.</summary>
/// <remarks>
/// Transports report progress in large steps, so one long wait says little about a client. Each wait adds to the lag,
/// and each transferred byte reduces the lag. A client can't build up a lead.
/// </remarks>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="minBytesPerSecond">The minimum rate.</param>
internal sealed class TransferMeter(TimeProvider time, int minBytesPerSecond = TransferMeter.MinBytesPerSecond)
{
    /// <summary>The minimum rate on a real network.</summary>
    public const int MinBytesPerSecond = 16 << 10;

    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private TimeSpan _earlierLag;
    private long? _waitingSince;

    /// <summary>The lag of the client; zero while the server doesn't wait for the client.</summary>
    public TimeSpan Lag
    {
        get
        {
            lock (_gate)
            {
                return _waitingSince is { } since ? _earlierLag + time.GetElapsedTime(since) : TimeSpan.Zero;
            }
        }
    }

    /// <summary>Records the progress since the last call.</summary>
    /// <param name="bytes">The bytes that the client has sent or accepted.</param>
    /// <param name="isWaiting">Whether the server waits for the client from now on.</param>
    public void Record(long bytes, bool isWaiting)
    {
        lock (_gate)
        {
            var waited = _waitingSince is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
            var lag = _earlierLag + waited - TimeSpan.FromSeconds((double)bytes / minBytesPerSecond);
            _earlierLag = lag > TimeSpan.Zero ? lag : TimeSpan.Zero;
            _waitingSince = isWaiting ? time.GetTimestamp() : null;
        }
    }
}
