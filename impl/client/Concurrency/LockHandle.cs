using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>
/// Represents a lock or a semaphore permit that is held until the handle is disposed or the session ends.
/// </summary>
/// <remarks>This class is thread-safe.</remarks>
public class LockHandle : IAsyncDisposable
{
    private protected LockHandle(Session session, ByteString key, long fence)
    {
        Session = session;
        Key = key;
        Fence = fence;
    }

    /// <summary>Gets the key that represents the lock in the store. Deleting the key releases the lock.</summary>
    public ByteString Key { get; }

    /// <summary>
    /// Gets the fencing token, a number that increases from each holder of an exclusive lock to the next.
    /// </summary>
    /// <remarks>
    /// Use the token to protect a resource outside the store. Send the token with each request. The resource must
    /// remember the highest token that it has seen, and reject requests with a lower token.
    /// </remarks>
    public long Fence { get; }

    /// <summary>
    /// Gets a comparison that succeeds only while the lock is held. A transaction that includes the comparison doesn't
    /// run its success operations after the lock is released or its lease expires. This holds whether or not you send
    /// the transaction with <see cref="Session.CommitAsync"/>. This property corresponds to the etcd mutex method
    /// <c>IsOwner</c>.
    /// </summary>
    public Compare IsOwner => Keys.IsAsMade(Key, Fence);

    /// <summary>Gets a token that is canceled when the lock's session ends for any reason.</summary>
    public CancellationToken Lost => Session.Lost;

    /// <summary>Gets a value that indicates whether the session has ended. See <see cref="Session.IsLost"/>.</summary>
    public bool IsLost => Session.IsLost;

    private protected Session Session { get; }

    /// <summary>Releases the lock.</summary>
    /// <remarks>
    /// The operation completes when a server has confirmed the release, or when the session has ended.
    /// </remarks>
    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        using (Seams.CallerContext.Leave())
        {
            return new ValueTask(Claims.ReleaseAsync(Session, Key, Fence));
        }
    }

    internal static LockHandle Of(Session session, ByteString key, long fence) => new(session, key, fence);
}
