using Google.Protobuf;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>A barrier that one client closes, and whose opening releases all waiters at once. Thread-safe.</summary>
/// <remarks>
/// Its state outlives sessions. Source: etcd <c>client/v3/experimental/recipes/barrier.go</c>, whose users see the
/// same barrier.
/// </remarks>
/// <param name="session">The session that makes each change exactly once.</param>
/// <param name="name">The barrier's key; the same for all participants.</param>
public sealed class DistributedBarrier(Session session, string name)
{
    private readonly ByteString _key = ByteString.CopyFromUtf8(name);

    /// <summary>
    /// Closes the barrier: callers that wait from now on block until it is opened. etcd's <c>Hold</c>.
    /// </summary>
    /// <returns>False if it was already closed.</returns>
    /// <exception cref="SessionLostException">
    /// It is unknown whether the barrier was closed; this call will not close it later.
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

    /// <summary>Opens the barrier and releases all waiters. etcd's <c>Release</c>.</summary>
    /// <exception cref="SessionLostException">
    /// It is unknown whether the barrier was opened; this call will not open it later.
    /// </exception>
    public Task OpenAsync(CancellationToken cancellationToken) =>
        session.CommitAsync(new TxnRequest { Success = { Keys.Delete(_key) } }, cancellationToken);

    /// <summary>Waits until the barrier is opened; returns at once if it is open.</summary>
    /// <exception cref="SessionLostException">The session ended first.</exception>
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
