using Google.Protobuf;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client.Concurrency;

/// <summary>Represents a distributed first-in, first-out queue.</summary>
/// <remarks>
/// <para>
/// Each item is enqueued exactly once, even if responses are lost. It stays in the queue until a consumer has processed
/// it. This class is thread-safe.
/// </para>
/// <para>
/// If a consumer fails or crashes, its item is delivered again, even if the consumer has done part or all of the work.
/// </para>
/// </remarks>
/// <param name="session">The session that commits each change exactly once.</param>
/// <param name="name">
/// The name of the queue. All participants must use the same name. The queue's keys begin with the name and a slash.
/// </param>
public sealed class DistributedQueue(Session session, string name)
{
    private readonly QueueKeys _keys = new(name);
    private readonly QueueHead _head = new(new QueueKeys(name));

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
        var key = _keys.NewItem(session);
        var txn = new TxnRequest { Success = { Keys.Put(key, ByteString.CopyFrom(item.Span), lease: 0) } };
        return session.ToEndAsync(async _ => (await session.CommitToEndAsync(txn)).Revision, cancellationToken);
    }

    /// <summary>
    /// Passes the oldest item that no consumer holds to a function, and removes the item when the function succeeds. If
    /// there is no such item, the method waits for one.
    /// </summary>
    /// <remarks>
    /// The session holds the item while the function runs. If the function throws, the item keeps its place in the
    /// queue, and this method throws the same exception. The item also keeps its place if the session ends.
    /// </remarks>
    /// <param name="process">
    /// The function that processes the item. Its token is canceled with <paramref name="cancellationToken"/>, and when
    /// the hold on the item is lost.
    /// </param>
    /// <param name="cancellationToken">
    /// A token that cancels the wait and the function. It doesn't cancel the removal of a processed item.
    /// </param>
    /// <exception cref="SessionLostException">
    /// The session has ended, or the hold on the item was deleted. The item might be delivered again.
    /// </exception>
    /// <exception cref="Grpc.Core.RpcException">The server rejected the request.</exception>
    public Task ProcessNextAsync(Func<QueueItem, CancellationToken, Task> process, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(process);
        using (CallerContext.Leave())
        {
            return ProcessAsync(process, cancellationToken);
        }
    }

    private async Task ProcessAsync(
        Func<QueueItem, CancellationToken, Task> process, CancellationToken cancellationToken)
    {
        await using var hold = await session.WhileOpenAsync(TakeAsync, cancellationToken);
        using (var either = CancellationTokenSource.CreateLinkedTokenSource(hold.Lost, cancellationToken))
        {
            try
            {
                await process(new QueueItem(hold.Item.Value.Memory, hold.Item.CreateRevision), either.Token);
            }
            catch (OperationCanceledException e) when (either.IsCancellationRequested)
            {
                Requests.ThrowIfCanceled(e, cancellationToken);
                throw session.LostKey(hold.Key);
            }
        }

        var remove = new TxnRequest
        {
            Compare = { hold.IsOwner },
            Success = { Keys.Delete(hold.Item.Key), Keys.Delete(hold.Key) },
        };
        if (!(await session.WhileOpenAsync(_ => session.CommitToEndAsync(remove), CancellationToken.None)).Succeeded)
        {
            throw session.LostKey(hold.Key);
        }

        hold.IsDeleted = true;
    }

    private async Task<Hold> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var oldest = await FindAsync(cancellationToken);
            var key = _keys.HoldOf(oldest.Key);
            var take = new TxnRequest { Success = { Keys.Put(key, ByteString.Empty, session.LeaseId) } };
            take.Compare.Add(Keys.IsAsMade(oldest.Key, oldest.CreateRevision));
            take.Compare.Add(Keys.IsAsMade(key, createRevision: 0));

            // Not canceled with the caller: only the outcome tells whether there is a hold to release.
            if (await session.CommitToEndAsync(take) is { Succeeded: true } taken)
            {
                return new Hold(session, key, taken.Revision, oldest);
            }
        }
    }

    /// <summary>Waits for an item that no consumer holds, and returns the oldest.</summary>
    private async Task<KeyValue> FindAsync(CancellationToken cancellationToken)
    {
        await foreach (var key in _head.FindFreeAsync(reads => LookAsync(reads, cancellationToken)))
        {
            if (await ReadAsync(key, cancellationToken) is { } item)
            {
                return item;
            }
        }

        long limit = _head.Limit;
        while (true)
        {
            var items = Keys.ByAge(_keys.Items, newestFirst: false, limit);
            items.KeysOnly = true;
            var (held, reads, header) = await LookAsync([items], cancellationToken);
            var listed = reads[0];
            _head.Remember(listed);
            foreach (var key in listed.Kvs.Select(static kv => kv.Key).Where(_keys.IsItem))
            {
                if (!held.Contains(_keys.HoldOf(key)) && await ReadAsync(key, cancellationToken) is { } item)
                {
                    return item;
                }
            }

            if (listed.More)
            {
                limit *= ClaimKeys.LimitGrowth;
                continue;
            }

            await Keys.ChangeAsync(session, ClientWatchOptions.For(_keys.All), header, cancellationToken);
        }
    }

    /// <summary>Reads the holds and other keys at one revision.</summary>
    private async Task<QueueLook> LookAsync(IEnumerable<RangeRequest> reads, CancellationToken cancellationToken)
    {
        var holds = new RangeRequest { Key = _keys.Holds.Key, RangeEnd = _keys.Holds.RangeEnd, KeysOnly = true };
        var look = new TxnRequest
        {
            Success = { reads.Prepend(holds).Select(static read => new RequestOp { RequestRange = read }) },
        };
        var found = await session.Client.RetryForever.TxnAsync(look, cancellationToken);
        return new QueueLook(
            [.. found.Responses[0].ResponseRange.Kvs.Select(static kv => kv.Key)],
            [.. found.Responses.Skip(1).Select(static response => response.ResponseRange)],
            found.Header);
    }

    /// <summary>Reads an item; null if it is gone.</summary>
    /// <remarks>A key with a lease is a claim to a lock that has the queue's name.</remarks>
    private async Task<KeyValue?> ReadAsync(ByteString key, CancellationToken cancellationToken) =>
        (await session.Client.RetryForever.GetAsync(new RangeRequest { Key = key }, cancellationToken)).Kvs
            is [{ Lease: 0 } item] ? item : null;

    /// <summary>A lock on an item. Releasing it makes the item available again.</summary>
    private sealed class Hold(Session session, ByteString key, long fence, KeyValue item)
        : LockHandle(session, key, fence)
    {
        public KeyValue Item => item;
    }
}
