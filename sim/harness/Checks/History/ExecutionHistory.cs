using System.Collections.Frozen;

namespace Vigil.Sim.Harness;

/// <summary>
/// What the clients of one execution did and observed, in one total order. It contains nothing from inside the
/// server.
/// </summary>
/// <param name="Operations">The operations, in order of invocation.</param>
/// <param name="Watches">The watches, in order of invocation.</param>
/// <param name="Faults">The faults, in order.</param>
/// <param name="FinalRevision">The store's revision after everything ended; null when it could not be read.</param>
/// <param name="Converged">
/// True when the execution continued after the last fault was healed until every live watch had time to receive
/// everything.
/// </param>
internal sealed record ExecutionHistory(
    IReadOnlyList<Operation> Operations,
    IReadOnlyList<WatchRecord> Watches,
    IReadOnlyList<FaultRecord> Faults,
    long? FinalRevision,
    bool Converged)
{
    /// <summary>The snapshots that watches received in place of compacted history, in order.</summary>
    public IReadOnlyList<SnapshotRecord> Snapshots { get; init; } = [];

    /// <summary>The most revision numbers that the store may have skipped; 0 if each write takes the next.</summary>
    public int MaxSkippedRevisions { get; init; }

    /// <summary>The hashes that members reported of their key-value history, in order.</summary>
    public IReadOnlyList<HashRecord> Hashes { get; init; } = [];

    /// <summary>What else helps to read its story, such as what servers did. No law looks at it.</summary>
    internal IReadOnlyList<HistoryNote> Notes { get; init; } = [];

    /// <summary>The periods in which an operator waited for a transfer of leadership.</summary>
    internal IReadOnlyList<(TimeSpan Begin, TimeSpan End)> Transfers { get; init; } = [];

    /// <summary>The features that have had an effect. No law looks at them.</summary>
    public IReadOnlySet<CrossedFeature> Features { get; init; } = FrozenSet<CrossedFeature>.Empty;

    /// <summary>How often a user of a watch crashed and resumed from a saved position.</summary>
    public int Revivals { get; init; }

    /// <summary>How often a watch was created with the ID of an ended watch of the same stream.</summary>
    public int Recreations { get; init; }
}
