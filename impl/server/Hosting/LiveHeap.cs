namespace Vigil.Server.Hosting;

/// <summary>Measures how much of this process's heap is in use. Thread-safe.</summary>
/// <param name="time">The clock; only monotonic time matters.</param>
internal sealed class LiveHeap(TimeProvider time)
{
    /// <summary>The pause after a forced collection, in times its duration: they take a tenth at most.</summary>
    private const int PauseFactor = 9;

    private readonly Lock _lock = new();
    private long _liveBytes;
    private long _nextCollection = long.MinValue;

    /// <summary>Whether at most this many bytes are in use. Collects the garbage if the answer depends on it.</summary>
    public bool IsAtMost(long bytes)
    {
        if (bytes <= 0 || GC.GetTotalMemory(forceFullCollection: false) <= bytes)
        {
            return bytes > 0;
        }

        lock (_lock)
        {
            var begin = time.GetTimestamp();
            if (begin >= _nextCollection)
            {
                GC.Collect();
                _liveBytes = GC.GetTotalMemory(forceFullCollection: false);
                var end = time.GetTimestamp();
                _nextCollection = end + (PauseFactor * (end - begin));
            }

            return _liveBytes <= bytes;
        }
    }
}
