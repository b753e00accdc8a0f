using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;

namespace Vigil.Client.Concurrency;

/// <summary>
/// A queue of claims, ordered by the creation revision of their keys. A claim owns a place when fewer older rivals
/// are left than there are places.
/// </summary>
/// <remarks>
/// Each claim has its own key, so a session can claim the same resource twice, and a delayed request can't affect a
/// later claim. Source: etcd <c>client/v3/concurrency/mutex.go</c>, whose users wait in the same queue.
/// </remarks>
/// <param name="session">The session whose end releases all claims.</param>
/// <param name="prefix">The prefix of the claims' keys.</param>
/// <param name="rivals">The claims that have precedence if they are older; may be a part of the queue.</param>
/// <param name="places">How many claims may own a place at once; at least 1.</param>
internal sealed class Claims(Session session, ByteString prefix, Rivals rivals, int places)
{
    /// <summary>Acquires a place, and waits for one if necessary.</summary>
    /// <param name="value">The value of the claim's key.</param>
    /// <param name="toHandle">Creates the caller's handle from the claim's key and its creation revision.</param>
    /// <param name="cancellationToken">Cancels the wait and withdraws the claim.</param>
    public Task<T> OwnAsync<T>(
        ByteString value, Func<ByteString, long, T> toHandle, CancellationToken cancellationToken)
        where T : LockHandle => session.WhileOpenAsync(
            async token => await ClaimAsync(value, toHandle, waits: true, token) ?? throw session.LostBy(cause: null),
            cancellationToken);

    /// <inheritdoc cref="OwnAsync{T}"/>
    public Task<LockHandle> OwnAsync(CancellationToken cancellationToken) =>
        OwnAsync(ByteString.Empty, ToHandle, cancellationToken);

    /// <summary>Acquires a place if one is free; otherwise returns null.</summary>
    public Task<LockHandle?> TryOwnAsync(CancellationToken cancellationToken) =>
        session.WhileOpenAsync(token => ClaimAsync(ByteString.Empty, ToHandle, waits: false, token), cancellationToken);

    /// <summary>Withdraws a claim; completes once it is certainly gone.</summary>
    /// <remarks>The session would keep a forgotten claim alive, so no error ends the attempts.</remarks>
    /// <exception cref="RpcException">The user may not delete the key. Attempts continue in the background.</exception>
    public static async Task ReleaseAsync(Session session, ByteString key, long fence)
    {
        var txn = new TxnRequest { Compare = { Keys.IsAsMade(key, fence) }, Success = { Keys.Delete(key) } };
        var client = session.Client.RetryForever;
        try
        {
            await client.InsistAsync(txn, static rejection => !Refusals.IsDenial(rejection), session.Lost);
        }
        catch (RpcException)
        {
            Abandonable.Leave(client.InsistAsync(txn.Clone(), static _ => true, session.Lost));
            throw;
        }
        catch (OperationCanceledException)
        {
            // The session has ended, and its keys were deleted with its lease.
        }
    }

    private LockHandle ToHandle(ByteString key, long fence) => new(session, key, fence);

    private async Task<T?> ClaimAsync<T>(
        ByteString value, Func<ByteString, long, T> toHandle, bool waits, CancellationToken cancellationToken)
        where T : LockHandle
    {
        var key = ByteString.CopyFrom([.. prefix.Span, .. StrictUtf8.Encode(session.NewName()).Span]);
        var others = Keys.ByAge(rivals.Range, newestFirst: true, limit: places + 1L);

        // Not canceled with the caller: only the outcome tells whether there is a claim to withdraw.
        var made = await session.CommitToEndAsync(new TxnRequest
        {
            Success = { Keys.Put(key, value, session.LeaseId), new RequestOp { RequestRange = others } },
        });
        try
        {
            var isFree = made.Responses?[1].ResponseRange is { More: false } all
                && rivals.In(all).Count(kv => !kv.Key.Equals(key)) < places;
            if (isFree || await TurnAsync(key, made.Revision, waits, cancellationToken))
            {
                cancellationToken.ThrowIfCancellationRequested();
                return toHandle(key, made.Revision);
            }

            await ReleaseAsync(session, key, made.Revision);
            return null;
        }
        catch
        {
            // In the background, since the caller no longer waits.
            Abandonable.Leave(ReleaseAsync(session, key, made.Revision));
            throw;
        }
    }

    /// <returns>False if the places are taken and the caller does not wait.</returns>
    private async Task<bool> TurnAsync(ByteString key, long fence, bool waits, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (before, header) = await rivals.FindAsync(
                places, newestFirst: true, older => ReadOlderAsync(key, fence, older, cancellationToken));
            if (before.Count < places)
            {
                return true;
            }

            if (!waits)
            {
                return false;
            }

            // No place is free until one of the claims directly before this one ends, so a release wakes few waiters.
            var watched = places == 1 ? new KeySelector(before[0].Key, ByteString.Empty) : rivals.Range;
            var ends = ClientWatchOptions.For(watched) with { NoPut = true };
            var keys = before.Select(static kv => kv.Key).ToHashSet();
            await Keys.ChangeAsync(
                session, ends, header, cancellationToken, seen => seen.Events.Any(end => keys.Contains(end.Kv.Key)));
        }
    }

    /// <summary>Checks that a claim still exists, and reads the older keys in the same transaction.</summary>
    private async Task<RangeResponse> ReadOlderAsync(
        ByteString key, long fence, RangeRequest older, CancellationToken cancellationToken)
    {
        older.MaxCreateRevision = fence - 1;
        var look = new TxnRequest
        {
            Compare = { Keys.IsAsMade(key, fence) },
            Success = { new RequestOp { RequestRange = older } },
        };
        var found = await session.Client.RetryForever.TxnAsync(look, cancellationToken);
        return found.Succeeded
            ? new RangeResponse(found.Responses[0].ResponseRange) { Header = found.Header }
            : throw session.LostKey(key);
    }
}
