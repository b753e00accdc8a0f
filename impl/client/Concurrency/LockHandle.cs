using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>
/// Represents a lock or a semaphore permit that is held until the handle is disposed or the lock is lost.
/// </summary>
/// <remarks>The lock is lost when its session ends or its key is deleted. This class is thread-safe.</remarks>
public class LockHandle : IAsyncDisposable
{
    private readonly CancellationTokenSource _lost = new();

    /// <summary>Ends the watch of the key, when the lock is lost or released.</summary>
    private readonly CancellationTokenSource _ending = new();
    private readonly CancellationTokenRegistration _sessionEnd;

    internal LockHandle(Session session, ByteString key, long fence)
    {
        Session = session;
        Key = key;
        Fence = fence;
        _sessionEnd = session.Lost.UnsafeRegister(_ => Lose(), state: null);
        Abandonable.Leave(MonitorAsync());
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

    /// <summary>Gets a token that is canceled if the lock is lost before the handle is disposed.</summary>
    /// <remarks>Pass the token to work that depends on the lock.</remarks>
    public CancellationToken Lost => _lost.Token;

    /// <summary>
    /// Gets a value that indicates whether <see cref="Lost"/> is canceled or the session has ended. See
    /// <see cref="Session.IsLost"/>.
    /// </summary>
    public bool IsLost => _lost.IsCancellationRequested || Session.IsLost;

    /// <summary>Whether the holder has deleted the key itself, so that there is nothing to release.</summary>
    internal bool IsDeleted { get; set; }

    private protected Session Session { get; }

    /// <summary>Releases the lock.</summary>
    /// <remarks>
    /// The operation completes when a server has confirmed the release, or when the session has ended. After
    /// <see cref="VigilClientOptions.RequestTimeout"/>, it completes too, and the release continues in the background.
    /// </remarks>
    /// <exception cref="RpcException">
    /// The user may no longer delete the key. The client keeps trying for as long as the session lasts.
    /// </exception>
    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        using (Seams.CallerContext.Leave())
        {
            _sessionEnd.Unregister();
            _ending.Cancel();
            return IsDeleted ? ValueTask.CompletedTask : new ValueTask(Session.WaitForReleaseAsync(ReleaseAsync()));
        }
    }

    /// <inheritdoc cref="Claims.ReleaseAsync"/>
    private protected virtual Task ReleaseAsync() => Claims.ReleaseAsync(Session, Key, Fence);

    private void Lose()
    {
        _ending.Cancel();
        _lost.Cancel();
    }

    /// <summary>A key that can't be read any more counts as lost, because its deletion would go unnoticed.</summary>
    private async Task MonitorAsync()
    {
        try
        {
            await WaitForDeletionAsync(_ending.Token);
        }
        finally
        {
            if (!_ending.IsCancellationRequested)
            {
                Lose();
            }
        }
    }

    private async Task WaitForDeletionAsync(CancellationToken cancellationToken)
    {
        var deletions = new ClientWatchOptions { Key = Key, NoPut = true };
        var read = new ResponseHeader { Revision = Fence };
        for (var failures = 1; ; failures++)
        {
            try
            {
                await Session.Client.WatchAsync(Keys.After(read, deletions), cancellationToken)
                    .AnyAsync(static response => response.Events.Count > 0, cancellationToken);
                return;
            }
            catch (Exception e) when (e is WatchCanceledException or RpcException)
            {
                // The history was compacted, or the server rejected the watch. A read shows whether the key exists.
                await Session.Client.PauseAsync(failures, cancellationToken);
            }

            var found = await Session.Client.RetryForever.GetAsync(new RangeRequest { Key = Key }, cancellationToken);
            if (found.Kvs.FirstOrDefault()?.CreateRevision != Fence)
            {
                return;
            }

            read = found.Header;
        }
    }
}
