namespace Vigil.Core;

/// <summary>Represents the state of a lease at one point in time.</summary>
/// <param name="Id">The ID of the lease, which is never 0.</param>
/// <param name="Seconds">The time to live that was granted, in seconds.</param>
public sealed record LeaseInfo(long Id, long Seconds)
{
    /// <summary>Gets the sequence number of the grant that created the lease, or 0 if the number is unknown.</summary>
    /// <remarks>
    /// A store numbers its grants from 1. The number distinguishes successive leases that have the same ID.
    /// </remarks>
    public long Grant { get; init; }

    /// <summary>
    /// Gets the keys that are attached to the lease in key order, or an empty list if the keys were not requested.
    /// </summary>
    public IReadOnlyList<Bytes> Keys { get; init; } = [];

    /// <summary>Gets the remaining time of the lease in seconds, rounded down.</summary>
    /// <remarks>
    /// The value is -1 if the lease has expired and its keys are about to be deleted. The remaining time is tracked by
    /// a <see cref="Lessor"/>, so the value is 0 in a lease that comes directly from a <see cref="WatchableStore"/>.
    /// </remarks>
    public long RemainingSeconds { get; init; }
}

/// <summary>Identifies a grant of a lease, since IDs can be reused.</summary>
/// <param name="Id">The ID of the lease.</param>
/// <param name="Grant">See <see cref="LeaseInfo.Grant"/>.</param>
internal readonly record struct LeaseGrant(long Id, long Grant) : ILeaseRow;

/// <summary>Represents the result of granting a lease.</summary>
/// <param name="Revision">The store's revision, which a grant does not change.</param>
/// <param name="Lease">The lease, with its granted time to live.</param>
public sealed record LeaseGrantResult(long Revision, LeaseInfo Lease);

/// <summary>Represents the result of revoking a lease.</summary>
/// <param name="Revision">
/// The revision at which the keys of the lease were deleted, or the store's revision if the lease had no keys.
/// </param>
/// <param name="Deleted">
/// The number of deleted keys, or -1 if the store is on a server that could neither list nor count them.
/// </param>
public sealed record LeaseRevokeResult(long Revision, long Deleted);
