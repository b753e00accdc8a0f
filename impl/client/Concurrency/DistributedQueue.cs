using Google.Protobuf;
using Grpc.Core;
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
/// A single consumer gets the items in order. Consumers that collide spread over the oldest items.
/// </para>
/// </remarks>
/// <param name="session">The session that commits each change exactly once.</param>
/// <param name="name">
/// The name of the queue. All participants must use the same name. The queue's keys begin with the name and a slash.
/// </param>
public sealed class DistributedQueue(Session session, string name)
{
    private readonly QueueKeys _keys = new(name);
    private readonly QueueHead _head = new(session.Client, new QueueKeys(name));
    private readonly QueueContention _contention = new(session, new QueueKeys(name));

    /// <summary>Adds an item to the end of the queue.</summary>
    /// <param name="item">The item, which can contain any bytes.</param>
    /// <param name="cancellationToken">A token that cancels the wait. The item might still be added.</param>
    /// <returns>The revision at which the item was added. It determines the item's place in the queue.</returns>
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
    /// The session holds the item while the function runs. If the function throws, the item moves to the end of the
    /// queue, and this method throws the same exception. The item keeps its place if the call is canceled or the
    /// session ends. On a Vigil server, the method also works while the store is full.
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
                await process(new(hold.Item.Value.Memory, hold.Item.CreateRevision, hold.Deliveries), either.Token);
            }
            catch (OperationCanceledException e) when (either.IsCancellationRequested)
            {
                Requests.ThrowIfCanceled(e, cancellationToken);
                throw session.LostKey(hold.Key);
            }
            catch
            {
                // After a cancellation, any exception can be its result.
                hold.HasFailed = !either.IsCancellationRequested;
                throw;
            }
        }

        // The hold comes first: if its deletion were the last event, waiting consumers would expect a free item.
        var remove = new TxnRequest
        {
            Compare = { hold.IsOwner },
            Success = { Keys.Delete(hold.Key), Keys.Delete(hold.Item.Key), Keys.Delete(_keys.CountOf(hold.Item.Key)) },
        };
        var removal = await session.WhileOpenAsync(
            _ => session.CommitToEndAsync(remove, usesReserve: true), CancellationToken.None);
        if (!removal.Succeeded)
        {
            throw session.LostKey(hold.Key);
        }

        hold.IsDeleted = true;
    }

    private async Task<Hold> TakeAsync(CancellationToken cancellationToken)
    {
        HashSet<ByteString> others = [];
        for (var hasWaited = false; ;)
        {
            var (begin, place) = (session.Client.Time.GetTimestamp(), _contention.DrawPlace());
            var look = await _head.FindFreeAsync(place + 1, others, cancellationToken);
            place = look.HasHolds ? place : 0;
            if (look.Free.Count <= (hasWaited ? 0 : place))
            {
                if (hasWaited)
                {
                    _contention.Record(hasWon: false, begin);
                }

                await _contention.WaitForTurnAsync(look, cancellationToken);
                hasWaited = true;
                continue;
            }

            var chosen = look.Free[place % look.Free.Count];
            var (item, deliveries) = await ReadAsync(chosen.Key, cancellationToken);
            if (item is { Lease: not 0 })
            {
                // A claim to a lock that has the queue's name.
                others.Add(item.Key);
                continue;
            }

            var hold = item?.ModRevision == chosen.ModRevision ? await TryHoldAsync(item, deliveries) : null;
            _contention.Record(hasWon: hold is not null, begin);
            if (hold is not null)
            {
                return hold;
            }

            hasWaited = false;
        }
    }

    /// <summary>Reads an item, which is null if it is gone, and the number of its deliveries.</summary>
    private async Task<(KeyValue? Item, long Deliveries)> ReadAsync(ByteString key, CancellationToken cancellationToken)
    {
        var read = new TxnRequest { Success = { Keys.Get(key), Keys.Get(_keys.CountOf(key)) } };
        var found = (await session.Client.RetryForever.TxnAsync(read, cancellationToken)).Responses;
        return (found[0].ResponseRange.Kvs.FirstOrDefault(), found[1].ResponseRange.Kvs.FirstOrDefault()?.Version ?? 0);
    }

    /// <returns>Null if another consumer has taken the item since it was read.</returns>
    private async Task<Hold?> TryHoldAsync(KeyValue item, long deliveries)
    {
        var (key, count) = (_keys.HoldOf(item.Key), _keys.CountOf(item.Key));
        var take = new TxnRequest
        {
            Success = { Keys.Put(key, ByteString.Empty, session.LeaseId), Keys.Put(count, ByteString.Empty, lease: 0) },
        };
        take.Compare.Add(Keys.IsAsMade(item.Key, item.CreateRevision));
        take.Compare.Add(Keys.IsAsMade(key, createRevision: 0));
        take.Compare.Add(Keys.HasVersion(count, deliveries));

        // Not canceled with the caller: only the outcome tells whether there is a hold to release.
        var taken = await session.CommitToEndAsync(take, usesReserve: true);
        return taken.Succeeded ? new Hold(session, key, taken.Revision, item, deliveries + 1) : null;
    }

    /// <summary>A lock on an item. Releasing it makes the item available again.</summary>
    private sealed class Hold(Session session, ByteString key, long fence, KeyValue item, long deliveries)
        : LockHandle(session, key, fence)
    {
        public KeyValue Item => item;

        public long Deliveries => deliveries;

        /// <summary>Whether the release moves the item to the end of the queue.</summary>
        public bool HasFailed { get; set; }

        private protected override async Task ReleaseAsync()
        {
            try
            {
                if (HasFailed)
                {
                    var put = new RequestOp { RequestPut = new PutRequest { Key = item.Key, IgnoreValue = true } };
                    await Session.Client.WithReserve.TxnAsync(
                        new TxnRequest { Compare = { IsOwner }, Success = { put } }, Session.Lost);
                }
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException)
            {
                // The item keeps its place until its next failure. The caller gets the exception of its function.
            }

            await base.ReleaseAsync();
        }
    }
}
