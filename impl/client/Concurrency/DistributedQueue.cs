using Google.Protobuf;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Concurrency;

/// <summary>A first-in, first-out queue, each of whose items is dequeued once. Thread-safe.</summary>
/// <remarks>
/// An item is enqueued and dequeued exactly once, even if responses are lost. A consumer that crashes loses the item
/// that it dequeued: if the work must be done regardless, record it elsewhere until it is. Items outlive sessions.
/// </remarks>
/// <param name="session">The session that makes each change exactly once.</param>
/// <param name="name">The same for all participants. The queue's keys begin with the name and a slash.</param>
public sealed class DistributedQueue(Session session, string name)
{
    private readonly KeySelector _items = KeySelector.Prefix(name + "/");

    /// <summary>Appends an item to the queue.</summary>
    /// <param name="item">Any bytes.</param>
    /// <param name="cancellationToken">Cancels the wait; the item may still be added.</param>
    /// <returns>The revision at which the item was added; items are ordered by it.</returns>
    /// <exception cref="SessionLostException">
    /// It is unknown whether the item was added; this call will not add it later.
    /// </exception>
    /// <exception cref="Grpc.Core.RpcException">The server rejected the request.</exception>
    public Task<long> EnqueueAsync(ReadOnlyMemory<byte> item, CancellationToken cancellationToken)
    {
        var key = ByteString.CopyFromUtf8($"{name}/{session.NewName()}");
        var txn = new TxnRequest { Success = { Keys.Put(key, ByteString.CopyFrom(item.Span), lease: 0) } };
        return session.ToEndAsync(async _ => (await session.CommitToEndAsync(txn)).Revision, cancellationToken);
    }

    /// <summary>Removes the oldest item, and waits for one if necessary.</summary>
    /// <param name="cancellationToken">
    /// Cancels the wait while the queue is empty. Once the removal of an item has begun, the call returns only when
    /// its outcome is known.
    /// </param>
    /// <exception cref="SessionLostException">
    /// The session has ended; an item may have been removed and lost.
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
