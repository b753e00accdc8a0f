using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client.Leases;

/// <summary>Renews and releases leases on the servers of a client.</summary>
/// <param name="Client">The client.</param>
/// <param name="Keeper">The client's stream of renewals.</param>
/// <param name="Closed">Canceled when the client is disposed.</param>
internal sealed record ClientLeaseIssuer(VigilClient Client, LeaseKeeper Keeper, CancellationToken Closed)
    : ILeaseIssuer
{
    /// <summary>Checks the header of each renewal, which counts only if the check doesn't throw.</summary>
    public Func<ResponseHeader, CancellationToken, Task>? Verify { get; init; }

    public TimeProvider Time => Client.Time;

    public Exception ClosedException() => new ObjectDisposedException(nameof(VigilClient));

    public async Task<(LeaseKeepAliveResponse Answer, long Since)> RenewAsync(
        long leaseId, TimeSpan failover, Action<Exception> onRetry, CancellationToken cancellationToken)
    {
        var renewal = await Keeper.RepeatAsync(leaseId, failover, onRetry, cancellationToken);
        await (Verify?.Invoke(renewal.Answer.Header, cancellationToken) ?? Task.CompletedTask);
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
