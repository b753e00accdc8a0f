namespace Vigil.Replica;

/// <summary>The heap of a member's process. Thread-safe.</summary>
/// <remarks>Only a process that Vigil owns is ever forced to collect its garbage.</remarks>
internal interface IHeap
{
    /// <summary>The bytes in use, including garbage. This property is cheap, and takes no lock.</summary>
    long UsedBytes { get; }

    /// <summary>The number of the last full collection, and the bytes that have survived it.</summary>
    (long Number, long LiveBytes) LastCollection => (0, 0);

    /// <summary>Estimates the bytes in use without garbage. It may collect, so call it outside all locks.</summary>
    long MeasureLiveBytes();

    /// <summary>Makes free memory usable for any allocation. It is cheap unless the heap is nearly full.</summary>
    /// <param name="bytes">The memory that the caller is about to allocate.</param>
    void KeepRoom(long bytes = 0);
}
