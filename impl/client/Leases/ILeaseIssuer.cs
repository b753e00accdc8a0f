using Vigil.Api;

namespace Vigil.Client.Leases;

/// <summary>The client or the store through which a lease is renewed and released. Thread-safe.</summary>
internal interface ILeaseIssuer
{
    /// <summary>The clock that measures the time to live.</summary>
    TimeProvider Time { get; }

    /// <summary>Canceled when the issuer is disposed or has failed.</summary>
    CancellationToken Closed { get; }

    /// <summary>The longest time for which a holder waits for a release.</summary>
    TimeSpan RequestTimeout { get; }

    /// <summary>Makes the renewals of a new lease fail if the store loses its keys, until the token ends.</summary>
    void Follow(long leaseId, CancellationToken ending);

    /// <summary>Creates the exception that says why <see cref="Closed"/> was canceled.</summary>
    Exception ClosedException();

    /// <summary>Renews a lease once. It repeats the attempt until it is answered, rejected or canceled.</summary>
    /// <param name="leaseId">The lease.</param>
    /// <param name="failover">The longest wait for a silent server if there is another one; zero for no limit.</param>
    /// <param name="onRetry">Receives the failure of each attempt that is repeated.</param>
    /// <param name="cancellationToken">Cancels the renewal.</param>
    /// <returns>The response, and the timestamp at which the successful attempt began.</returns>
    Task<(LeaseKeepAliveResponse Answer, long Since)> RenewAsync(
        long leaseId, TimeSpan failover, Action<Exception> onRetry, CancellationToken cancellationToken);

    /// <summary>Revokes a lease if possible. Otherwise, the lease has ended already or is left to expire.</summary>
    Task ReleaseAsync(long leaseId, CancellationToken cancellationToken);
}
