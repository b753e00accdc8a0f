using Vigil.Server.Memory;

namespace Vigil.Server.Hosting;

/// <summary>The heap of this process. Thread-safe.</summary>
/// <param name="time">The clock; only monotonic time matters.</param>
internal sealed class LiveHeap(TimeProvider time) : IHeap
{
    /// <summary>The pause after a forced collection, in times its duration: they take a tenth at most.</summary>
    private const int PauseFactor = 9;

    private readonly Lock _lock = new();
    private long _nextCollection = long.MinValue;

    /// <inheritdoc/>
    public long UsedBytes => GC.GetTotalMemory(forceFullCollection: false);

    /// <inheritdoc/>
    public void Collect()
    {
        lock (_lock)
        {
            var begin = time.GetTimestamp();
            if (begin >= _nextCollection)
            {
                GC.Collect();
                var end = time.GetTimestamp();
                _nextCollection = end + (PauseFactor * (end - begin));
            }
        }
    }
}
