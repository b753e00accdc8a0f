namespace Vigil.Core;

/// <summary>
/// Counts a store's operations, across replacements of its content by snapshots. Guarded by the store's lock.
/// </summary>
internal sealed class OpCounts
{
    /// <summary>Puts, including those in transactions.</summary>
    public long Puts { get; set; }

    /// <summary>Deletions of a key or a range, including those in transactions.</summary>
    public long Deletes { get; set; }

    /// <summary>Reads of a key or a range, including those in transactions.</summary>
    public long Ranges { get; set; }

    /// <summary>Transactions; a nested one counts as part of the outer one.</summary>
    public long Txns { get; set; }

    /// <summary>Granted leases.</summary>
    public long Grants { get; set; }

    /// <summary>Revoked and expired leases.</summary>
    public long Revokes { get; set; }

    /// <summary>
    /// The keys and changes that reads of ranges and of history looked at, and the watchers that
    /// were checked against a compaction.
    /// </summary>
    public long Visited { get; set; }
}
