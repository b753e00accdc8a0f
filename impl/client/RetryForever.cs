using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client;

/// <summary>
/// Requests that are retried until they are answered or rejected, for as long as no server can be reached.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Only for idempotent requests. A canceled request throws an <see cref="OperationCanceledException"/>, and may have
/// been applied.
/// </remarks>
internal sealed class RetryForever(Requests requests)
{
    public Task<RangeResponse> GetAsync(RangeRequest request, CancellationToken cancellationToken) =>
        requests.RepeatAsync(
            request, static (endpoint, range, options) => endpoint.Kv.RangeAsync(range, options), cancellationToken);

    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken) =>
        requests.RepeatTxnAsync(request, repeatsAfter: null, cancellationToken);

    /// <summary>Also retries after the rejections that <paramref name="repeatsAfter"/> selects.</summary>
    public Task<TxnResponse> InsistAsync(
        TxnRequest request, Func<RpcException, bool> repeatsAfter, CancellationToken cancellationToken) =>
        requests.RepeatTxnAsync(request, repeatsAfter, cancellationToken);

    public Task<LeaseRevokeResponse> RevokeLeaseAsync(long leaseId, CancellationToken cancellationToken) =>
        requests.RepeatAsync(
            new LeaseRevokeRequest { ID = leaseId },
            static (endpoint, revoke, options) => endpoint.Lease.LeaseRevokeAsync(revoke, options),
            cancellationToken);
}
