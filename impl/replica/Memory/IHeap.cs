namespace Vigil.Replica;

/// <summary>The heap of a member's process. Thread-safe.</summary>
internal interface IHeap
{
    /// <summary>The bytes in use, including garbage. This property is cheap, and takes no lock.</summary>
    long UsedBytes { get; }

    /// <summary>Frees the garbage, unless that was done too recently and the caller can wait.</summary>
    void Collect(bool isUrgent = false);

    /// <summary>Makes free memory usable for any allocation. It is cheap unless the heap is nearly full.</summary>
    /// <param name="bytes">The memory that the caller is about to allocate.</param>
    void KeepRoom(long bytes = 0);
}
