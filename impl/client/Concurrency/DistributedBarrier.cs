using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>
/// Represents a distributed barrier. One client closes the barrier, and opening it releases all waiters at once.
/// </summary>
/// <remarks>
/// The barrier keeps its state after the session ends. It is compatible with the barrier in etcd's
/// <c>client/v3/experimental/recipes/barrier.go</c>. This class is thread-safe.
/// </remarks>
/// <param name="session">The session that commits each change exactly once.</param>
/// <param name="name">The key of the barrier. All participants must use the same name.</param>
public sealed class DistributedBarrier(Session session, string name)
{
    private readonly ByteString _key = StrictUtf8.Encode(name);

    /// <summary>Closes the barrier, so that callers of <see cref="WaitAsync"/> wait until it is opened.</summary>
    /// <remarks>This method corresponds to etcd's <c>Hold</c>.</remarks>
    /// <returns>
    /// <see langword="true"/> if this call closed the barrier; <see langword="false"/> if it was already closed.
    /// </returns>
    /// <exception cref="SessionLostException">
    /// The session has ended. The call might or might not have closed the barrier, but it can't take effect later.
    /// </exception>
    public Task<bool> CloseAsync(CancellationToken cancellationToken)
    {
        var txn = new TxnRequest
        {
            Compare = { Keys.IsAsMade(_key, createRevision: 0) },
            Success = { Keys.Put(_key, ByteString.Empty, lease: 0) },
        };
        return session.ToEndAsync(async _ => (await session.CommitToEndAsync(txn)).Succeeded, cancellationToken);
    }

    /// <summary>Opens the barrier and releases all waiters.</summary>
    /// <remarks>This method corresponds to etcd's <c>Release</c>.</remarks>
    /// <exception cref="SessionLostException">
    /// The session has ended. The call might or might not have opened the barrier, but it can't take effect later.
    /// </exception>
    public Task OpenAsync(CancellationToken cancellationToken) =>
        session.CommitAsync(new TxnRequest { Success = { Keys.Delete(_key) } }, cancellationToken);

    /// <summary>Waits until the barrier is opened. If the barrier is already open, the method does not wait.</summary>
    /// <exception cref="SessionLostException">The session ended before the barrier was opened.</exception>
    public Task WaitAsync(CancellationToken cancellationToken) =>
        session.WhileOpenAsync(OpenedAsync, cancellationToken);

    private async Task<bool> OpenedAsync(CancellationToken cancellationToken)
    {
        var changes = new ClientWatchOptions { Key = _key, NoPut = true };
        var closedAt = 0L;
        while (true)
        {
            var found = await session.Client.RetryForever.GetAsync(
                new RangeRequest { Key = _key }, cancellationToken);

            // If the barrier was opened and closed again in the meantime, that still releases its waiters.
            if (found.Kvs is not [var key] || (closedAt > 0 && key.CreateRevision != closedAt))
            {
                return true;
            }

            closedAt = key.CreateRevision;
            await Keys.ChangeAsync(session, changes, found.Header, cancellationToken);
        }
    }
}
