using Vigil.Api;
using Vigil.Client.Leases;
using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>Renews and releases the leases of a store in this process, where no failure is worth a retry.</summary>
internal sealed class LocalLeaseIssuer(LocalBackend backend) : ILeaseIssuer
{
    public TimeProvider Time => backend.Time;

    public CancellationToken Closed => backend.Closed;

    public TimeSpan RequestTimeout => Timeout.InfiniteTimeSpan;

    public void Follow(long leaseId, CancellationToken ending)
    {
        // An open store keeps its history.
    }

    public Exception ClosedException() => backend.Engine.ClosedException();

    public async Task<(LeaseKeepAliveResponse Answer, long Since)> RenewAsync(
        long leaseId, TimeSpan failover, Action<Exception> onRetry, CancellationToken cancellationToken)
    {
        var since = Time.GetTimestamp();
        var timeToLive = await backend.KeepLeaseAliveOnceAsync(leaseId, cancellationToken);
        return (new LeaseKeepAliveResponse { ID = leaseId, TTL = (long)timeToLive.TotalSeconds }, since);
    }

    public async Task ReleaseAsync(long leaseId, CancellationToken cancellationToken)
    {
        try
        {
            await backend.RevokeLeaseAsync(leaseId, cancellationToken);
        }
        catch (Exception e) when (e is StoreException or OperationCanceledException || backend.Engine.IsClosed)
        {
            // The lease has ended already, or will expire since it is no longer renewed.
        }
    }
}
