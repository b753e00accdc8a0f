namespace Vigil.Client.Concurrency;

/// <summary>
/// Represents a distributed semaphore with a fixed number of permits, which are granted in request order.
/// </summary>
/// <remarks>This class is thread-safe.</remarks>
public sealed class DistributedSemaphore
{
    private readonly Claims _claims;

    /// <summary>
    /// Initializes a new instance of the <see cref="DistributedSemaphore"/> class without contacting the server.
    /// </summary>
    /// <param name="session">
    /// The session that holds the permits. The permits are released when the session ends.
    /// </param>
    /// <param name="name">
    /// The name of the semaphore. All participants must use the same name. The semaphore's keys begin with the name and
    /// a slash.
    /// </param>
    /// <param name="places">
    /// The number of permits, which must be at least 1. All participants must use the same number, because a
    /// participant with a higher number can exceed the limit of the others.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="places"/> is less than 1.</exception>
    public DistributedSemaphore(Session session, string name, int places)
    {
        ArgumentNullException.ThrowIfNull(session);
        ArgumentOutOfRangeException.ThrowIfLessThan(places, 1);
        _claims = new Claims(
            session,
            StrictUtf8.Encode(name + "/"),
            new Rivals(StrictUtf8.Encode(name + "/")),
            places);
    }

    /// <summary>Acquires a permit, waiting until one is available.</summary>
    /// <returns>A handle that releases the permit when it is disposed.</returns>
    /// <exception cref="SessionLostException">The session ended before a permit was acquired.</exception>
    /// <exception cref="Grpc.Core.RpcException">The server rejected the request.</exception>
    public Task<LockHandle> AcquireAsync(CancellationToken cancellationToken) => _claims.OwnAsync(cancellationToken);

    /// <summary>Acquires a permit if one is available, without waiting for other holders.</summary>
    /// <returns>
    /// A handle that releases the permit when it is disposed, or <see langword="null"/> if no permit is available.
    /// </returns>
    /// <inheritdoc cref="AcquireAsync"/>
    public Task<LockHandle?> TryAcquireAsync(CancellationToken cancellationToken) =>
        _claims.TryOwnAsync(cancellationToken);
}
