using Vigil.Server.Memory;

namespace Vigil.Server.Hosting;

/// <summary>The heap of this process. Thread-safe.</summary>
/// <param name="time">The clock; only monotonic time matters.</param>
internal sealed class LiveHeap(TimeProvider time) : IHeap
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

    /// <inheritdoc/>
    /// <remarks>
    /// The runtime keeps freed regions committed for a while, and they count against the heap limit. It doesn't release
    /// them when an allocation of another kind fails. Only an aggressive collection releases them at once.
    /// </remarks>
    public void KeepRoom()
    {
        if (!IsCramped(GC.GetGCMemoryInfo()))
        {
            return;
        }

        lock (_lock)
        {
            if (GC.GetGCMemoryInfo() is var last && IsCramped(last) && last.Index != _decommittingIndex)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                _decommittingIndex = GC.GetGCMemoryInfo().Index;
            }
        }
    }

    /// <summary>Whether a collection has left little uncommitted memory, and much that is committed but free.</summary>
    private static bool IsCramped(GCMemoryInfo last)
    {
        var (limit, committed) = (last.TotalAvailableMemoryBytes, last.TotalCommittedBytes);
        var used = last.HeapSizeBytes - last.FragmentedBytes;
        return limit - committed < Math.Min(limit / 4, AmpleBytes) && committed - used > limit / 8;
    }
}
