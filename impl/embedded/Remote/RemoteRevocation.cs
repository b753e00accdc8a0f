using Grpc.Core;
using Vigil.Client;
using Vigil.Core;

namespace Vigil.Embedded.Remote;

/// <summary>Revokes a lease on a server, and counts its keys. The server's response doesn't have that number.</summary>
internal sealed class RemoteRevocation(RemoteConnection connection, long leaseId)
{
    private VigilClient Client => connection.Client;

    /// <summary>Revokes the lease, even if the server has no memory to list its keys: revoking frees memory.</summary>
    public async Task<LeaseRevokeResult> RunAsync(CancellationToken cancellationToken)
    {
        var listed = await TryCountListedAsync(cancellationToken);
        var response = await Client.RevokeLeaseAsync(leaseId, cancellationToken);
        var revision = connection.Revisions.Observe(response.Header);
        return new LeaseRevokeResult(revision, listed ?? await CountDeletedAsync(revision, cancellationToken));
    }

    /// <returns>Null if the list is too large, or if the server is overloaded.</returns>
    private async Task<long?> TryCountListedAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await Client.GetLeaseAsync(leaseId, withKeys: true, cancellationToken)).Keys.Count;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.ResourceExhausted)
        {
            return null;
        }
    }

    /// <returns>-1 if the keys can't be counted.</returns>
    /// <remarks>Unlike the list, this needs permission to read all keys, and visits all of them.</remarks>
    private async Task<long> CountDeletedAsync(long revision, CancellationToken cancellationToken)
    {
        try
        {
            // If the lease has lost its keys meanwhile, the revision belongs to another write, which can add keys.
            return Math.Max(0, await CountAtAsync(revision - 1) - await CountAtAsync(revision));
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // The lease is revoked, so the call must not fail.
            return -1;
        }

        async Task<long> CountAtAsync(long at) => (await Client.GetAsync(
            new RangeOp(KeyRange.All) { Revision = at, CountOnly = true }.ToRequest(), cancellationToken)).Count;
    }
}
