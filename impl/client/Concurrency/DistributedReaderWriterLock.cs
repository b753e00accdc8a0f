using Google.Protobuf;

namespace Vigil.Client.Concurrency;

/// <summary>Represents a distributed lock that is held either by multiple readers or by one writer.</summary>
/// <remarks>
/// The lock is fair: a reader that arrives after a waiting writer waits for that writer. The lock is not reentrant.
/// Callers of etcd's <c>client/v3/experimental/recipes/rwmutex.go</c> wait in the same queue as callers of this class.
/// This class is thread-safe.
/// </remarks>
/// <param name="session">The session that holds the lock. The lock is released when the session ends.</param>
/// <param name="name">
/// The name of the lock. All participants must use the same name. The lock's keys begin with the name and a slash.
/// </param>
public sealed class DistributedReaderWriterLock(Session session, string name)
{
    private readonly Claims _readers = new(session, Reads(name), new Rivals(Writes(name)), places: 1);

    private readonly Claims _writers = new(
        session,
        Writes(name),
        new Rivals(KeySelector.Prefix($"{name}/"), Reads(name), Writes(name)),
        places: 1);

    /// <summary>Acquires the lock for reading. Other readers can hold the lock at the same time.</summary>
    /// <returns>A handle that releases the lock when it is disposed.</returns>
    /// <exception cref="SessionLostException">The session ended before the lock was acquired.</exception>
    /// <exception cref="Grpc.Core.RpcException">The server rejected the request.</exception>
    public Task<LockHandle> ReadLockAsync(CancellationToken cancellationToken) => _readers.OwnAsync(cancellationToken);

    /// <summary>Acquires the lock exclusively, for writing.</summary>
    /// <inheritdoc cref="ReadLockAsync"/>
    public Task<LockHandle> WriteLockAsync(CancellationToken cancellationToken) => _writers.OwnAsync(cancellationToken);

    private static ByteString Reads(string name) => StrictUtf8.Encode($"{name}/read/");

    private static ByteString Writes(string name) => StrictUtf8.Encode($"{name}/write/");
}
