using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <content>Leases.</content>
public sealed partial class VigilStore
{
    /// <summary>Grants a lease. When the lease expires, the keys that you put with its ID are deleted.</summary>
    /// <param name="timeToLive">
    /// The time to live, which must be greater than zero. It is rounded up to whole seconds, and to at least two
    /// seconds.
    /// </param>
    /// <param name="cancellationToken">
    /// A token that cancels the wait. The lease may still be granted, in which case it expires normally.
    /// </param>
    /// <remarks>A lease's time to live does not run down while a durable store is closed.</remarks>
    /// <exception cref="StoreException">The time to live exceeds 9,000,000,000 seconds.</exception>
    public Task<LeaseInfo> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeToLive, TimeSpan.Zero);
        var seconds = (long)Math.Ceiling(timeToLive.TotalSeconds);
        return _backend.GrantLeaseAsync(seconds, cancellationToken);
    }

    /// <summary>Revokes a lease and deletes its keys at a single revision.</summary>
    /// <exception cref="StoreException">The lease does not exist.</exception>
    public Task<LeaseRevokeResult> RevokeLeaseAsync(long leaseId, CancellationToken cancellationToken = default) =>
        _backend.RevokeLeaseAsync(leaseId, cancellationToken);

    /// <summary>Gets a lease with its remaining time and its keys.</summary>
    /// <returns>The lease, or <see langword="null"/> if the lease does not exist.</returns>
    public Task<LeaseInfo?> GetLeaseAsync(long leaseId, CancellationToken cancellationToken = default) =>
        _backend.GetLeaseAsync(leaseId, cancellationToken);

    /// <summary>Lists the IDs of all leases.</summary>
    public Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken = default) =>
        _backend.ListLeasesAsync(cancellationToken);

    /// <summary>Renews a lease once, for its full time to live.</summary>
    /// <returns>The new time to live, or zero if the lease has expired or does not exist.</returns>
    public Task<TimeSpan> KeepLeaseAliveOnceAsync(long leaseId, CancellationToken cancellationToken = default) =>
        _backend.KeepLeaseAliveOnceAsync(leaseId, cancellationToken);

    /// <summary>Renews a lease repeatedly, for as long as you enumerate the result.</summary>
    /// <returns>
    /// A sequence that contains the time to live after each renewal. If the lease has expired or does not exist, the
    /// sequence yields zero and ends.
    /// </returns>
    /// <remarks>The lease is renewed whenever a third of its time to live has passed.</remarks>
    /// <exception cref="IOException">The server has not renewed the lease within its time to live.</exception>
    public IAsyncEnumerable<TimeSpan> KeepLeaseAliveAsync(
        long leaseId, CancellationToken cancellationToken = default) =>
        new CallerStream<TimeSpan>(token => _backend.KeepLeaseAliveAsync(leaseId, token), cancellationToken);
}
