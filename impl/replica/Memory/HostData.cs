namespace Vigil.Replica;

/// <summary>Estimates the application's own data from the collections that the runtime runs. Not thread-safe.</summary>
/// <remarks>
/// The stores' memory at the moment of a collection isn't known, only its range since the previous estimate. The
/// estimate changes as little as that range allows.
/// </remarks>
internal sealed class HostData(IHeap heap)
{
    private long _collection;
    private (long Min, long Max) _storeBytes;

    /// <summary>The estimate.</summary>
    public long Bytes { get; private set; }

    /// <summary>Records the bounds of the stores' present memory, and takes a new collection into account.</summary>
    public void Update(long minStoreBytes, long maxStoreBytes)
    {
        var (min, max) = (Math.Min(_storeBytes.Min, minStoreBytes), Math.Max(_storeBytes.Max, maxStoreBytes));
        _storeBytes = (min, max);
        if (heap.LastCollection is var (number, live) && number != _collection)
        {
            Bytes = Math.Max(0, Math.Clamp(Bytes, live - max, live - min));
            (_collection, _storeBytes) = (number, (minStoreBytes, maxStoreBytes));
        }
    }

    /// <summary>Lowers the estimate if the heap has shrunk without a full collection.</summary>
    public void Limit(long minStoreBytes) => Bytes = Math.Clamp(heap.UsedBytes - minStoreBytes, 0, Bytes);
}
