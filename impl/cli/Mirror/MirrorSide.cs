using Vigil.Api;
using Vigil.Client;

namespace Vigil.Cli.Mirror;

/// <summary>The source or the destination of a mirror.</summary>
/// <param name="Client">The client of the cluster.</param>
/// <param name="Retry">Retries calls to the cluster.</param>
internal sealed record MirrorSide(VigilClient Client, RetryUntilReachable Retry)
{
    /// <summary>Makes a call that is safe to repeat, until the cluster responds.</summary>
    public Task<T> CallAsync<T>(Func<VigilClient, Task<T>> call, CancellationToken cancellationToken) =>
        Retry.CallAsync(() => call(Client), cancellationToken);

    /// <summary>Gets the times of a lease. Its granted TTL is 0 if it doesn't exist.</summary>
    public Task<LeaseTimeToLiveResponse> GetLeaseAsync(long id, CancellationToken cancellationToken) =>
        CallAsync(client => client.GetLeaseAsync(id, withKeys: false, cancellationToken), cancellationToken);
}
