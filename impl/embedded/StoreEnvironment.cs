using Vigil.Replica;
using Vigil.Seams;
using Vigil.Storage;

namespace Vigil.Embedded;

/// <summary>The dependencies and thresholds of an embedded store that the simulation replaces.</summary>
/// <param name="Time">The clock for background work.</param>
/// <param name="Entropy">The source of lease IDs.</param>
/// <param name="Spawner">Starts background work.</param>
internal sealed record StoreEnvironment(TimeProvider Time, IEntropy Entropy, ISpawner Spawner)
{
    /// <summary>When snapshots are taken.</summary>
    public NodeOptions Node { get; init; } = new();

    /// <summary>The sizes of the WAL's files.</summary>
    public StorageOptions Storage { get; init; } = new();

    /// <summary>The budget that all stores of the process share; null for no limit.</summary>
    public HeapBudget? Heap { get; init; }

    /// <summary>The bytes after which a small store applies retention and takes a snapshot: 1 MiB by default.</summary>
    public long StepBytes => Math.Max(1, Node.SnapshotAfterBytes / 16);
}
