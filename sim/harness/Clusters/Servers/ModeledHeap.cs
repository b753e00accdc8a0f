using Vigil.Replica;

namespace Vigil.Sim.Harness;

/// <summary>A heap that is either full, or holds an idle member and the memory that calls have reserved.</summary>
internal sealed class ModeledHeap(long heapBytes, bool isFull) : IHeap
{
    /// <summary>The member's account, once it exists.</summary>
    public MemoryAccount? Account { get; set; }

    /// <inheritdoc/>
    public long UsedBytes => isFull ? heapBytes : (heapBytes / 8) + (Account?.UsedBytes ?? 0);

    /// <inheritdoc/>
    public long MeasureLiveBytes() => UsedBytes;

    /// <inheritdoc/>
    public void KeepRoom(long bytes)
    {
        // All free memory of the model is usable.
    }
}
