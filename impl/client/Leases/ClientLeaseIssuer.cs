using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client.Leases;

/// <summary>Renews and releases leases on the servers of a client.</summary>
/// <param name="Client">The client.</param>
/// <param name="Keeper">The client's stream of renewals.</param>
/// <param name="Histories">The writes of the client's leases. A renewal counts only if the store has them.</param>
/// <param name="Closed">Canceled when the client is disposed.</param>
internal sealed record ClientLeaseIssuer(
    VigilClient Client, LeaseKeeper Keeper, LeaseHistories Histories, CancellationToken Closed) : ILeaseIssuer
{
    public TimeProvider Time => Client.Time;

    public TimeSpan RequestTimeout => Client.RequestTimeout;

    public void Follow(long leaseId, CancellationToken ending) => Histories.Follow(leaseId, ending);

    public Exception ClosedException() => new ObjectDisposedException(nameof(VigilClient));

    public async Task<(LeaseKeepAliveResponse Answer, long Since)> RenewAsync(
        long leaseId, TimeSpan failover, Action<Exception> onRetry, CancellationToken cancellationToken)
    {
        var renewal = await Keeper.RepeatAsync(leaseId, failover, onRetry, cancellationToken);
        await Histories.VerifyAsync(
            leaseId, renewal.Answer.Header, probe => Client.RetryForever.GetAsync(probe, cancellationToken));
        return renewal;
    }

    public async Task ReleaseAsync(long leaseId, CancellationToken cancellationToken)
    {
        try
        {
            await Client.RetryForever.RevokeLeaseAsync(leaseId, cancellationToken);
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException or ObjectDisposedException)
        {
            // The lease has ended already, or will expire since it is no longer renewed.
        }
    }
}
