using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>The memory and the disk of an application, with the store's sizes at 1/256 of production.</summary>
/// <param name="HeapBytes">The memory that the process may use.</param>
/// <param name="DiskBytes">The size of the disk, including the files of other programs.</param>
internal sealed record MachineLimits(long HeapBytes, long DiskBytes)
{
    /// <summary>The bytes that stand for one MiB.</summary>
    public const int Unit = 4096;

    /// <summary>Limits that no workload reaches.</summary>
    public static MachineLimits Large { get; } = new(1 << 30, 1 << 30);

    /// <summary>The sizes of the store. A chunk must be small against the heap.</summary>
    public StoreScale Scale => new()
    {
        SegmentBytes = 32 * Unit,
        ChunkBytes = HeapBytes < Large.HeapBytes ? Unit / 8 : Unit,
        GarbageBytes = Unit,
        MergedBytes = 8 * Unit,
        HistoryChunk = 16,
        PageBits = 4,
        IndexOrder = 16,
    };

    /// <summary>Lets the store measure the limits, as it does in production.</summary>
    public StoreEnvironment Apply(StoreEnvironment environment, DiskImage disk) => environment with
    {
        Heap = new(new(HeapBytes)),
        Storage = environment.Storage with
        {
            ReadDisk = () => (Math.Max(0, (disk.Faults.CapacityBytes ?? DiskBytes) - disk.UsedBytes), DiskBytes),
        },
    };
}
