namespace Vigil.Replica;

/// <summary>The part of the heap that the member doesn't use, and that calls can borrow. Thread-safe.</summary>
/// <param name="heap">Measures the heap.</param>
/// <param name="heapBytes">The size of the heap.</param>
internal sealed class FreeMemory(IHeap heap, long heapBytes)
{
    /// <summary>The loans of all shares. They count beside the heap, since they may not be allocated yet.</summary>
    private long _lentBytes;

    /// <summary>The use of the heap up to which memory is lent. All shares together can fill the rest later.</summary>
    private long MaxUsedBytes => heapBytes / 8 * 3;

    /// <summary>Whether there is room for a further loan.</summary>
    public bool CanLend(long bytes) => heap.UsedBytes + Interlocked.Read(ref _lentBytes) + bytes <= MaxUsedBytes;

    /// <summary>Records a loan, or a repayment if the amount is negative.</summary>
    public void Lend(long bytes) => Interlocked.Add(ref _lentBytes, bytes);

    /// <summary>Frees the garbage if that could make a loan possible. Call it outside all locks.</summary>
    public void PrepareLoan(long bytes)
    {
        if (Interlocked.Read(ref _lentBytes) + bytes < MaxUsedBytes && !CanLend(bytes))
        {
            // The measurement frees the garbage, if that is allowed.
            _ = heap.MeasureLiveBytes();
        }
    }

    /// <summary>Whether a single large response fits.</summary>
    /// <remarks>Frees the garbage if the answer depends on it, so call it outside all locks.</remarks>
    public bool HasRoomFor(long bytes)
    {
        var maxUsedBytes = MemoryPlan.UsableOf(heapBytes) - bytes;
        return maxUsedBytes > 0 && (heap.UsedBytes <= maxUsedBytes || heap.MeasureLiveBytes() <= maxUsedBytes);
    }
}
