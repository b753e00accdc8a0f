using Google.Protobuf;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Concurrency;

/// <summary>Represents a distributed first-in, first-out queue.</summary>
/// <remarks>
/// <para>
/// Each item is enqueued and dequeued exactly once, even if responses are lost. Items stay in the queue after the
/// session ends. This class is thread-safe.
/// </para>
/// <para>
/// If a consumer crashes, the item that it dequeued is lost. If the work must survive a crash, record it elsewhere
/// until it is complete.
/// </para>
/// </remarks>
/// <param name="session">The session that commits each change exactly once.</param>
/// <param name="name">
/// The name of the queue. All participants must use the same name. The queue's keys begin with the name and a slash.
/// </param>
public sealed class DistributedQueue(Session session, string name)
{
    private readonly KeySelector _items = KeySelector.Prefix(name + "/");

    /// <summary>Adds an item to the end of the queue.</summary>
    /// <param name="item">The item, which can contain any bytes.</param>
    /// <param name="cancellationToken">A token that cancels the wait. The item might still be added.</param>
    /// <returns>The revision at which the item was added. The queue orders items by this revision.</returns>
    /// <exception cref="SessionLostException">
    /// The session has ended. The call might or might not have added the item, but it can't take effect later.
    /// </exception>
    /// <exception cref="Grpc.Core.RpcException">The server rejected the request.</exception>
    public Task<long> EnqueueAsync(ReadOnlyMemory<byte> item, CancellationToken cancellationToken)
    {
        var key = ByteString.CopyFromUtf8($"{name}/{session.NewName()}");
        var txn = new TxnRequest { Success = { Keys.Put(key, ByteString.CopyFrom(item.Span), lease: 0) } };
        return session.ToEndAsync(async _ => (await session.CommitToEndAsync(txn)).Revision, cancellationToken);
    }

    /// <summary>Removes and returns the oldest item. If the queue is empty, the method waits for an item.</summary>
    /// <param name="cancellationToken">
    /// A token that cancels the wait while the queue is empty. After the removal of an item has begun, the call
    /// completes only when the outcome is known.
    /// </param>
    /// <exception cref="SessionLostException">
    /// The session has ended. An item might have been removed and lost.
    /// </exception>
    /// <exception cref="Grpc.Core.RpcException">The server rejected the request.</exception>
    public Task<ReadOnlyMemory<byte>> DequeueAsync(CancellationToken cancellationToken)
    {
        using (CallerContext.Leave())
        {
            return TakeAsync(cancellationToken);
        }
    }

    private async Task<ReadOnlyMemory<byte>> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var oldest = await session.WhileOpenAsync(FindAsync, cancellationToken);
            var take = new TxnRequest { Success = { Keys.Delete(oldest.Key) } };
            take.Compare.Add(Keys.IsAsMade(oldest.Key, oldest.CreateRevision));

            if ((await session.CommitAsync(take, CancellationToken.None)).Succeeded)
            {
                return oldest.Value.Memory;
            }
        }
    }

    private async Task<KeyValue> FindAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var found = await session.Client.RetryForever.GetAsync(
                Keys.ByAge(_items, newestFirst: false, limit: 1), cancellationToken);
            if (found.Kvs is [var oldest, ..])
            {
                return oldest;
            }

            var arrivals = ClientWatchOptions.For(_items) with { NoDelete = true };
            await Keys.ChangeAsync(session, arrivals, found.Header, cancellationToken);
        }
    }
}
