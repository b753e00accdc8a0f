using Google.Protobuf;

namespace Vigil.Client.Concurrency;

/// <summary>Represents a distributed mutual-exclusion lock that is granted in request order.</summary>
/// <remarks>
/// The lock is not reentrant: a holder that tries to acquire it again deadlocks. Callers of etcd's <c>Lock</c> service
/// and of the <c>Mutex</c> in etcd's clients wait in the same queue as callers of this class. This class is
/// thread-safe.
/// </remarks>
/// <param name="session">The session that holds the lock. The lock is released when the session ends.</param>
/// <param name="name">
/// The name of the lock, which can contain any bytes. All participants must use the same name. The lock's keys begin
/// with the name and a slash.
/// </param>
public sealed class DistributedMutex(Session session, ByteString name)
{
    private readonly Claims _claims = new(session, Keys.Below(name), new Rivals(Keys.Below(name)), places: 1);

    /// <summary>Initializes a new instance of the <see cref="DistributedMutex"/> class with a string name.</summary>
    /// <param name="session">The session that holds the lock. The lock is released when the session ends.</param>
    /// <param name="name">The name of the lock, which is encoded as UTF-8.</param>
    public DistributedMutex(Session session, string name)
        : this(session, StrictUtf8.Encode(name))
    {
    }

    /// <summary>Acquires the lock, waiting until it is available.</summary>
    /// <returns>A handle that releases the lock when it is disposed.</returns>
    /// <exception cref="SessionLostException">The session ended before the lock was acquired.</exception>
    /// <exception cref="Grpc.Core.RpcException">The server rejected the request.</exception>
    public Task<LockHandle> LockAsync(CancellationToken cancellationToken) => _claims.OwnAsync(cancellationToken);

    /// <summary>Acquires the lock if it is available, without waiting for another holder.</summary>
    /// <returns>
    /// A handle that releases the lock when it is disposed, or <see langword="null"/> if the lock is already held.
    /// </returns>
    /// <inheritdoc cref="LockAsync"/>
    public Task<LockHandle?> TryLockAsync(CancellationToken cancellationToken) =>
        _claims.TryOwnAsync(cancellationToken);
}
