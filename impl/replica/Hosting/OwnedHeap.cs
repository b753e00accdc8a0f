namespace Vigil.Replica.Hosting;

/// <summary>The heap of <c>vigil serve</c>, which may pause its process to collect garbage. Thread-safe.</summary>
/// <param name="time">The clock; only monotonic time matters.</param>
internal sealed class OwnedHeap(TimeProvider time) : IHeap
{
    /// <summary>The pause after a forced collection, in times its duration: they take a tenth at most.</summary>
    private const int PauseFactor = 9;

    /// <summary>The uncommitted memory that is enough for a heap of any size.</summary>
    private const long AmpleBytes = 128 << 20;

    private readonly object _lock = new();
    private long _nextCollection = long.MinValue;

    /// <summary>The index of the last collection that <see cref="KeepRoom"/> has forced.</summary>
    private long _decommittingIndex;

    /// <inheritdoc/>
    public long UsedBytes => GC.GetTotalMemory(forceFullCollection: false);

    /// <inheritdoc/>
    /// <remarks>It counts the garbage if the last collection was too recent.</remarks>
    public long MeasureLiveBytes()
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

        return UsedBytes;
    }

    /// <inheritdoc/>
    /// <remarks>
    /// The runtime keeps freed regions committed for a while, and they count against the heap limit. It doesn't release
    /// them when an allocation of another kind fails. Only an aggressive collection releases them at once.
    /// </remarks>
    public void KeepRoom(long bytes = 0)
    {
        if (!IsCramped(GC.GetGCMemoryInfo(), bytes, decommittingIndex: -1))
        {
            return;
        }

        lock (_lock)
        {
            if (IsCramped(GC.GetGCMemoryInfo(), bytes, _decommittingIndex))
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                _decommittingIndex = GC.GetGCMemoryInfo().Index;
            }
        }
    }

    /// <summary>Whether allocations would leave little uncommitted memory, and a collection can release much.</summary>
    private bool IsCramped(GCMemoryInfo last, long bytes, long decommittingIndex)
    {
        var (limit, survived) = (last.TotalAvailableMemoryBytes, last.HeapSizeBytes - last.FragmentedBytes);
        if (limit - last.TotalCommittedBytes - bytes > 8 * AmpleBytes)
        {
            // The next collection comes first, and measuring a large heap takes microseconds.
            return false;
        }

        var allocated = Math.Max(0, UsedBytes - survived);
        var committed = allocated + (last.Index == decommittingIndex ? survived : last.TotalCommittedBytes);
        return limit - committed - bytes < Math.Min(limit / 4, AmpleBytes) && committed - survived > limit / 8;
    }
}
