using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server.Mapping;

namespace Vigil.Server.Concurrency;

/// <summary>
/// Determines the owner of a lock or an election: each caller has a key with a lease under its name, and the oldest
/// key is the owner. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// All state is in the store, so any member can serve any caller. Permissions are checked by the calls of <c>KV</c>
/// and <c>Lease</c> that are made here on behalf of the caller.
/// </para>
/// <para>
/// A caller whose connection broke can retry with the same lease, and still owns its existing key. So each call
/// writes the key again, and a cancelled call only deletes the key if no other call can own it. etcd deletes it in any
/// case, after which there can be two owners at once.
/// </para>
/// <para>Source: etcd <c>client/v3/concurrency</c>.</para>
/// </remarks>
internal sealed class Claims(
    LocalMember member,
    KvService kv,
    LeaseService leases,
    TimeProvider time,
    CancellationToken stopping)
{
    /// <summary>The TTL of a lease for a caller without one. The same as in etcd.</summary>
    private const long LeaseSeconds = 60;

    /// <summary>The time between attempts to delete a key while there is no leader.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The memory of a waiting call: its state, its copies of the name, and two copies of a value.</summary>
    /// <remarks>The minimum lets an observer receive a short value without reserving more.</remarks>
    public static long SizeOfCall(ByteString name, int valueBytes) =>
        4096 + Math.Max(2048, (8L * name.Length) + (2L * valueBytes));

    /// <summary>Reserves the memory of a call that waits for a name.</summary>
    /// <exception cref="RpcException">The call doesn't fit.</exception>
    public StreamMemory Reserve(ByteString name, int valueBytes) =>
        new StreamMemory(member.Memory).Cover(SizeOfCall(name, valueBytes));

    /// <summary>Acquires a name; waits until there are no older claims.</summary>
    /// <param name="name">The name of the lock or election.</param>
    /// <param name="lease">The lease that limits the ownership; 0 to grant one.</param>
    /// <param name="value">The key's value.</param>
    /// <param name="lost">The error if the key is deleted before it becomes the oldest.</param>
    /// <param name="context">The caller's context. If the call is cancelled, its claim is removed.</param>
    /// <returns>The claim, and the header of the response that confirmed the ownership.</returns>
    public async Task<(Claim Claim, ResponseHeader Header)> OwnAsync(
        ByteString name, long lease, ByteString value, EtcdError lost, ServerCallContext context)
    {
        using var memory = Reserve(name, value.Length);
        var making = MakeAsync(name, lease, value, new UncancelableCall(context));
        try
        {
            var claim = await making.WaitAsync(context.CancellationToken);
            var header = claim.IsOldest
                ? claim.Header
                : await WhileServedAsync(name, context, ending => WaitAsync(name, claim, lost, context, ending));
            context.CancellationToken.ThrowIfCancellationRequested();
            return (claim, header);
        }
        catch
        {
            member.Supervisor.Run("claim.withdraw", () => WithdrawAsync(name, making));
            throw;
        }
    }

    /// <summary>Reads the oldest claim to a name; null if there is no owner.</summary>
    public Task<(Api.KeyValue? Claim, ResponseHeader Header)> OldestAsync(ByteString name, ServerCallContext context) =>
        FindAsync(name, limit => WithoutStatusCode(kv.Range(ClaimRequests.Oldest(name, limit), context)));

    /// <summary>Releases what a key owns.</summary>
    public Task<DeleteRangeResponse> ReleaseAsync(ByteString key, ServerCallContext context) =>
        WithoutStatusCode(kv.DeleteRange(new DeleteRangeRequest { Key = key }, context));

    /// <summary>Runs a transaction on claims.</summary>
    public Task<TxnResponse> TxnAsync(TxnRequest request, ServerCallContext context) =>
        WithoutStatusCode(kv.Txn(request, context));

    /// <summary>Watches changes of keys from a revision on.</summary>
    public KeyChanges Watch(long revision, params ReadOnlySpan<KeyRange> ranges) => new(member, revision, ranges);

    /// <summary>Waits until the caller cancels or this member can't serve the call any more.</summary>
    /// <exception cref="RpcException">
    /// The member stops, the caller may no longer read the name's keys, or there is no leader and the caller requires
    /// one.
    /// </exception>
    public async Task<T> WhileServedAsync<T>(
        ByteString name, ServerCallContext context, Func<CancellationToken, Task<T>> wait)
    {
        // The wait begins with a read, which checks the current permissions. The guard checks later changes.
        var who = await WithoutStatusCode(member.Authenticator.FindAsync(context).AsTask());
        using var guard = new ReadGuard(member.Auth, who, () => [ClaimRequests.RangeOf(name)]);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, stopping, guard.Revoked, member.LeaderlessFor(context));
        try
        {
            return await wait(ending.Token);
        }
        catch (OperationCanceledException) when (!context.CancellationToken.IsCancellationRequested)
        {
            throw stopping.IsCancellationRequested ? EtcdErrors.Stopped.ToException()
                : guard.Failure ?? EtcdErrors.NoLeader.ToException();
        }
    }

    private async Task<Claim> MakeAsync(ByteString name, long lease, ByteString value, ServerCallContext context)
    {
        if (lease != 0)
        {
            return await MakeAsync(name, lease, isLeaseOwn: false, value, context);
        }

        var grant = await WithoutStatusCode(leases.LeaseGrant(new LeaseGrantRequest { TTL = LeaseSeconds }, context));
        try
        {
            return await MakeAsync(name, grant.ID, isLeaseOwn: true, value, context);
        }
        catch
        {
            member.Supervisor.Run("claim.withdraw", () => ProposeAsync(new RevokeLeaseCommand(grant.ID)));
            throw;
        }
    }

    private async Task<Claim> MakeAsync(
        ByteString name, long lease, bool isLeaseOwn, ByteString value, ServerCallContext context)
    {
        var key = ClaimRequests.KeyOf(name, lease);
        var txn = new TxnRequest();
        txn.Success.Add(new RequestOp
        {
            RequestPut = new PutRequest { Key = key, Value = value, Lease = lease, PrevKv = true },
        });
        txn.Success.Add(new RequestOp { RequestRange = ClaimRequests.Oldest(name, limit: 1) });
        var made = await TxnAsync(txn, context);
        var revision = made.Header.Revision;
        return new Claim(
            key,
            lease,
            isLeaseOwn,
            made.Responses[0].ResponsePut.PrevKv?.CreateRevision ?? revision,
            revision,
            made.Header,
            IsOldest: made.Responses[1].ResponseRange.Kvs[0].Key == key);
    }

    private async Task<ResponseHeader> WaitAsync(
        ByteString name, Claim claim, EtcdError lost, ServerCallContext context, CancellationToken ending)
    {
        while (true)
        {
            var (older, header) = await FindAsync(name, ReadOlderAsync);
            if (older is null)
            {
                return header;
            }

            // Watches only the next older claim, so that the end of a claim wakes one caller; and the own claim,
            // which may end first.
            using var changes = Watch(
                header.Revision + 1, KeyRange.Exact(older.Key.ToStore()), KeyRange.Exact(claim.Key.ToStore()));
            await changes.NextAsync(ending);
        }

        // A single transaction checks that the claim still exists and whether there is an older one.
        async Task<RangeResponse> ReadOlderAsync(long limit)
        {
            var range = ClaimRequests.NewestBefore(name, claim.CreateRevision, limit);
            var look = new TxnRequest { Compare = { ClaimRequests.IsAsMade(claim.Key, claim.CreateRevision) } };
            look.Success.Add(new RequestOp { RequestRange = range });
            var found = await TxnAsync(look, context);
            return found.Succeeded
                ? new RangeResponse(found.Responses[0].ResponseRange) { Header = found.Header }
                : throw lost.ToException();
        }
    }

    /// <summary>Finds the first claim of a read, and raises its limit while other keys fill the response.</summary>
    private static async Task<(Api.KeyValue? Claim, ResponseHeader Header)> FindAsync(
        ByteString name, Func<long, Task<RangeResponse>> read)
    {
        for (var limit = 1L; ; limit *= ClaimKeys.LimitGrowth)
        {
            var found = await read(limit);
            var claim = ClaimRequests.FirstIn(found, name);
            if (claim is not null || !found.More)
            {
                return (claim, found.Header);
            }
        }
    }

    /// <summary>Removes the claim of a cancelled call, in the background since no caller waits.</summary>
    private async Task WithdrawAsync(ByteString name, Task<Claim> making)
    {
        Claim claim;
        try
        {
            claim = await making;
        }
        catch (Exception e) when (e is RpcException or Storage.StorageException)
        {
            // The write was refused, or its outcome is unknown: in that case it may still take effect until the lease
            // expires. If the disk failed while the response was read, this member stops, and can't withdraw.
            return;
        }

        if (claim.IsLeaseOwn)
        {
            await ProposeAsync(new RevokeLeaseCommand(claim.Lease));
        }
        else if (claim.CreateRevision == claim.ModRevision)
        {
            await ProposeAsync(Deletion(claim, older: null));
        }
        else
        {
            await WithdrawUnlessOldestAsync(name, claim);
        }
    }

    /// <summary>
    /// An earlier write created the key. That may be a retry which overtook this call and was told that it owns the
    /// name, so the key is deleted only while an older claim exists.
    /// </summary>
    private async Task WithdrawUnlessOldestAsync(ByteString name, Claim claim)
    {
        var read = new RangeOp(ClaimRequests.RangeOf(name))
        {
            KeysOnly = true,
            MaxCreateRevision = claim.CreateRevision - 1,
        };

        // If the older claim has ended before the deletion, the next one is tried.
        Api.Compare? tried = null;
        while (FindOlder() is { } older && !older.Equals(tried))
        {
            await ProposeAsync(Deletion(claim, tried = older));
        }

        Api.Compare? FindOlder() => member.Store.Range(read).Value.Kvs
            .Where(other => ClaimRequests.IsClaim(name, other.Key.Span, other.Lease))
            .Select(static other => ClaimRequests.IsAsMade(other.Key.ToWire(), other.CreateRevision))
            .FirstOrDefault();
    }

    /// <summary>
    /// Proposes a command until a leader accepts it or this member stops, which waits for this. Repeating it is
    /// harmless.
    /// </summary>
    private async Task ProposeAsync(StoreCommand command)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await member.Cluster.ProposeAsync(command, stopping);
                return;
            }
            catch (RpcException e) when (EtcdErrors.Stopped.Is(e))
            {
                return;
            }
            catch (RpcException)
            {
                await LongTimers.DelayAsync(Pause, time, stopping);
            }
        }
    }

    /// <summary>Deletes the key unless a later call has written it.</summary>
    /// <param name="claim">The claim of the cancelled call.</param>
    /// <param name="older">The condition that an older claim exists; null for none.</param>
    private static WriteCommand Deletion(Claim claim, Api.Compare? older)
    {
        var txn = new TxnRequest();
        txn.Compare.Add(new Api.Compare
        {
            Key = claim.Key,
            Target = Api.Compare.Types.CompareTarget.Mod,
            ModRevision = claim.ModRevision,
        });
        txn.Compare.Add(older is null ? [] : new[] { older });
        txn.Success.Add(new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = claim.Key } });
        return new WriteCommand(txn.ToOp());
    }

    /// <summary>
    /// Converts an error of an inner call: as in etcd's service, the text is kept but the code is lost.
    /// </summary>
    private static async Task<T> WithoutStatusCode<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (RpcException refusal)
        {
            throw new RpcException(new Status(StatusCode.Unknown, refusal.Status.Detail));
        }
    }
}
