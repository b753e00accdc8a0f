using Grpc.Core;
using Vigil.Api;
using Vigil.Client.Leases;
using Vigil.Seams;

namespace Vigil.Client;

/// <content>Leases, whose keys are deleted unless the lease is kept alive.</content>
public sealed partial class VigilClient
{
    /// <summary>Renews and releases the leases of this client.</summary>
    internal ClientLeaseIssuer LeaseIssuer => new(this, _leases, _leaseHistories, _ending.Token);

    /// <summary>Grants a lease, and renews it in the background until it is lost or you dispose it.</summary>
    /// <param name="timeToLive">
    /// The requested time to live (TTL), which must be positive and is rounded up to whole seconds. The server can
    /// grant a longer TTL.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the grant. It has no effect on the renewals.</param>
    /// <returns>The lease. Dispose it to revoke the lease.</returns>
    /// <exception cref="Grpc.Core.RpcException">No server granted the lease. You can retry the call.</exception>
    public Task<LeaseHandle> HoldLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeToLive, TimeSpan.Zero);
        var since = _time.GetTimestamp();
        return CallerContext.SelectAsync(
            GrantLeaseAsync(timeToLive, cancellationToken),
            grant => new LeaseHandle(LeaseIssuer, grant.ID, grant.TTL, since));
    }

    /// <summary>Grants a lease. The keys attached to a lease are deleted when the lease expires.</summary>
    /// <param name="timeToLive">
    /// The requested time to live (TTL), which is rounded up to whole seconds. The server can grant a longer TTL. The
    /// response contains the granted TTL.
    /// </param>
    /// <param name="cancellationToken">
    /// A token that cancels the call. The lease might still be granted, and then expires after its TTL.
    /// </param>
    public Task<LeaseGrantResponse> GrantLeaseAsync(
        TimeSpan timeToLive, CancellationToken cancellationToken = default) =>
        GrantLeaseAsync(GrantOf(timeToLive), cancellationToken);

    /// <summary>Grants a lease, using the options in the specified request.</summary>
    /// <remarks>If the ID in the request is 0, the server chooses an ID.</remarks>
    public Task<LeaseGrantResponse> GrantLeaseAsync(
        LeaseGrantRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(request, isRead: false, SendGrant, cancellationToken);

    /// <summary>Revokes a lease and deletes all of its keys in a single revision.</summary>
    public Task<LeaseRevokeResponse> RevokeLeaseAsync(long leaseId, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new LeaseRevokeRequest { ID = leaseId },
            isRead: false,
            static (endpoint, revoke, options) => endpoint.Lease.LeaseRevokeAsync(revoke, options),
            cancellationToken);

    /// <summary>
    /// Gets the remaining time to live (TTL) of a lease and, optionally, the keys attached to the lease.
    /// </summary>
    /// <returns>The server's response. A TTL of -1 means that the lease does not exist.</returns>
    public Task<LeaseTimeToLiveResponse> GetLeaseAsync(
        long leaseId,
        bool withKeys,
        CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new LeaseTimeToLiveRequest { ID = leaseId, Keys = withKeys },
            isRead: true,
            static (endpoint, query, options) => endpoint.Lease.LeaseTimeToLiveAsync(query, options),
            cancellationToken);

    /// <summary>Lists the IDs of all leases.</summary>
    public Task<LeaseLeasesResponse> ListLeasesAsync(CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new LeaseLeasesRequest(),
            isRead: true,
            static (endpoint, list, options) => endpoint.Lease.LeaseLeasesAsync(list, options),
            cancellationToken);

    /// <summary>Renews a lease once, for its full time to live (TTL).</summary>
    /// <remarks>All lease renewals of a client share one stream to the server.</remarks>
    /// <returns>The server's response. A TTL of 0 means that the lease has expired or was revoked.</returns>
    public Task<LeaseKeepAliveResponse> KeepLeaseAliveOnceAsync(
        long leaseId, CancellationToken cancellationToken = default)
    {
        using (CallerContext.Leave())
        {
            return _leases.RenewAsync(leaseId, cancellationToken);
        }
    }

    /// <summary>Keeps a lease alive for as long as you enumerate the returned sequence.</summary>
    /// <remarks>
    /// The client renews the lease each time a third of its time to live (TTL) has passed. All lease renewals of a
    /// client share one stream. If that stream fails, the client opens a new stream to the next server. The lease isn't
    /// renewed while the body of your loop runs. To renew in the background, call <see cref="HoldLeaseAsync"/>.
    /// </remarks>
    /// <returns>
    /// The response to each renewal. The sequence ends after a response with a TTL of 0, which means that the lease has
    /// expired or was revoked.
    /// </returns>
    /// <exception cref="Grpc.Core.RpcException">
    /// A server rejected a renewal. Or, with the status <c>Unavailable</c>, no server has renewed the lease for its
    /// TTL, so it may have expired. Until the first response gives the TTL, the limit is one
    /// <see cref="VigilClientOptions.RequestTimeout"/> for each endpoint.
    /// </exception>
    /// <exception cref="OperationCanceledException">
    /// <paramref name="cancellationToken"/> was canceled. The lease remains valid until it expires.
    /// </exception>
    public IAsyncEnumerable<LeaseKeepAliveResponse> KeepLeaseAliveAsync(
        long leaseId,
        CancellationToken cancellationToken = default) =>
        new CallerStream<LeaseKeepAliveResponse>(
            token => _leases.KeepAsync(LeaseIssuer, leaseId, token), cancellationToken);

    /// <summary>Grants a lease even if the store is full, because the session may be that of a consumer.</summary>
    internal Task<LeaseGrantResponse> GrantSessionAsync(TimeSpan timeToLive, CancellationToken cancellationToken) =>
        _reserveRequests.SendAsync(GrantOf(timeToLive), isRead: false, SendGrant, cancellationToken);

    private static LeaseGrantRequest GrantOf(TimeSpan timeToLive) =>
        new() { TTL = (long)Math.Ceiling(timeToLive.TotalSeconds) };

    private static AsyncUnaryCall<LeaseGrantResponse> SendGrant(
        Endpoint endpoint, LeaseGrantRequest grant, CallOptions options) =>
        endpoint.Lease.LeaseGrantAsync(grant, options);
}
