namespace Vigil.Core;

/// <summary>The state of a store at one moment, except for its keys.</summary>
/// <param name="Revision">The store's revision, and the last one in the snapshot.</param>
/// <param name="CompactRevision">The store's compacted revision.</param>
/// <param name="Leases">The leases that existed.</param>
/// <param name="Grants">The number of leases that were ever granted.</param>
internal readonly record struct SnapshotMetadata(
    long Revision, long CompactRevision, IReadOnlyList<LeaseInfo> Leases, long Grants)
{
    /// <summary>The epochs that have written the revisions.</summary>
    public Timeline Timeline { get => field ?? Timeline.Empty; init; }
}
