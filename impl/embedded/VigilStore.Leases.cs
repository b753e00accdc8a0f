using Vigil.Core;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <content>Leases.</content>
public sealed partial class VigilStore
{
    /// <summary>Grants a lease, and renews it in the background until it is lost or you dispose it.</summary>
    /// <param name="timeToLive">
    /// The time to live, as for <see cref="GrantLeaseAsync"/>. It is the longest time for which the lease's keys
    /// outlive this process, and for which an outage goes unnoticed.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the grant. It has no effect on the renewals.</param>
    /// <returns>The lease. Dispose it before the store, to revoke the lease.</returns>
    /// <exception cref="StoreException">The time to live exceeds 9,000,000,000 seconds.</exception>
    public Task<LeaseHandle> HoldLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        var issuer = _backend.LeaseIssuer;
        var since = issuer.Time.GetTimestamp();
        return CallerContext.SelectAsync(
            GrantLeaseAsync(timeToLive, cancellationToken),
            granted =>
            {
                var lease = new LeaseHandle(issuer, granted.Id, granted.Seconds, since);
                _telemetry?.Follow(lease);
                return lease;
            });
    }

    /// <summary>Grants a lease. When the lease expires, the keys that you put with its ID are deleted.</summary>
    /// <param name="timeToLive">
    /// The time to live, which must be greater than zero. It is rounded up to whole seconds, and to at least two
    /// seconds.
    /// </param>
    /// <param name="cancellationToken">
    /// A token that cancels the wait. The lease may still be granted, in which case it expires normally.
    /// </param>
    /// <remarks>A lease's time to live also runs down while a durable store is closed.</remarks>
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
    /// <remarks>
    /// The lease is renewed whenever a third of its time to live has passed, but not while the body of your loop runs.
    /// To renew in the background, call <see cref="HoldLeaseAsync"/>.
    /// </remarks>
    /// <exception cref="IOException">No renewal has succeeded within the time to live.</exception>
    public IAsyncEnumerable<TimeSpan> KeepLeaseAliveAsync(
        long leaseId, CancellationToken cancellationToken = default) =>
        new CallerStream<TimeSpan>(token => _backend.KeepLeaseAliveAsync(leaseId, token), cancellationToken);
}
