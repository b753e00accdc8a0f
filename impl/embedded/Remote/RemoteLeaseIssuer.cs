using Vigil.Api;
using Vigil.Client.Leases;

namespace Vigil.Embedded.Remote;

/// <summary>Renews and releases leases like the store's client, with the lifetime and errors of the store.</summary>
internal sealed class RemoteLeaseIssuer(RemoteConnection connection) : ILeaseIssuer
{
    private readonly ClientLeaseIssuer _client = connection.Client.LeaseIssuer;

    public TimeProvider Time => _client.Time;

    public CancellationToken Closed => connection.Closed;

    public TimeSpan RequestTimeout => _client.RequestTimeout;

    public void Follow(long leaseId, CancellationToken ending) => _client.Follow(leaseId, ending);

    public Exception ClosedException() => new ObjectDisposedException(nameof(VigilStore));

    public Task<(LeaseKeepAliveResponse Answer, long Since)> RenewAsync(
        long leaseId, TimeSpan failover, Action<Exception> onRetry, CancellationToken cancellationToken) =>
        connection.CallAsync(token => _client.RenewAsync(leaseId, failover, onRetry, token), cancellationToken);

    public Task ReleaseAsync(long leaseId, CancellationToken cancellationToken) =>
        _client.ReleaseAsync(leaseId, cancellationToken);
}
