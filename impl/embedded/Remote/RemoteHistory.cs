using System.Runtime.CompilerServices;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Embedded.Remote;

/// <summary>Reads the history of a key with etcd's API, which has no request for that.</summary>
/// <remarks>
/// On etcd, reads determine where the history begins and ends. A progress notification can't, because etcd before
/// 3.4.25 and 3.5.8 sends the notification ahead of earlier events. On Vigil, such reads would fail at skipped
/// revisions, so the server reports both.
/// </remarks>
internal sealed class RemoteHistory(RemoteBackend backend, RemoteConnection connection, Bytes key)
{
    /// <summary>The default of <c>--max-txn-ops</c>.</summary>
    private const int ReadsPerTransaction = 128;

    /// <summary>Finds the oldest readable revision, on etcd by bisection. It is 1 if nothing was compacted.</summary>
    public async Task<long> ReadOldestRevisionAsync(CancellationToken cancellationToken)
    {
        if (await connection.AskOldestRevisionAsync(key.ToWire(), cancellationToken) is > 0 and var oldest)
        {
            return oldest;
        }

        if (await IsReadableAsync(1, cancellationToken))
        {
            return 1;
        }

        var (compacted, readable) = (1L, (await backend.GetAsync(ReadAt(0), cancellationToken)).Revision);
        while (readable - compacted > 1)
        {
            var middle = compacted + ((readable - compacted) / 2);
            var isReadable = await IsReadableAsync(middle, cancellationToken);
            (compacted, readable) = isReadable ? (compacted, middle) : (middle, readable);
        }

        return readable;
    }

    public IAsyncEnumerable<Event> ReadChangesAsync(long first, long last, CancellationToken cancellationToken) =>
        connection.StreamAsync(token => FollowAsync(first, last, token), cancellationToken);

    private async IAsyncEnumerable<Event> FollowAsync(
        long first, long last, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var isVigil = await connection.AskOldestRevisionAsync(key.ToWire(), cancellationToken) > 0;
        var lastChange = isVigil ? last : await FindLastChangeAsync(first - 1, last, cancellationToken);
        if (lastChange < first)
        {
            yield break;
        }

        // The watch starts one revision early, so that it fails instead of omitting a delete that was just compacted.
        var watch = connection.Client.Watch(new() { Key = key.ToWire(), StartRevision = first - 1 }, cancellationToken);
        await (isVigil ? watch.RequestProgressAsync() : Task.CompletedTask);
        await foreach (var received in watch)
        {
            if (received.IsProgressNotify)
            {
                yield break;
            }

            var response = received.ToResult();
            var changes = response.Events.SkipWhile(change => change.Kv.ModRevision < first);
            foreach (var change in changes.TakeWhile(change => change.Kv.ModRevision <= lastChange))
            {
                yield return change;
            }

            if (response.Revision >= lastChange)
            {
                yield break;
            }
        }
    }

    /// <returns>The revision of the last put or delete; 0 if the key did not exist at any of the revisions.</returns>
    private async Task<long> FindLastChangeAsync(long oldest, long newest, CancellationToken cancellationToken)
    {
        if ((await backend.GetAsync(ReadAt(newest), cancellationToken)).Kvs is [var pair])
        {
            return pair.ModRevision;
        }

        for (var top = newest - 1; top >= oldest; top -= ReadsPerTransaction)
        {
            var count = (int)Math.Min(ReadsPerTransaction, top - oldest + 1);
            RangeOp[] reads = [.. Enumerable.Range(0, count).Select(back => ReadAt(top - back))];
            var result = await backend.TxnAsync(new TxnOp([], reads, []), cancellationToken);
            foreach (var (read, response) in reads.Zip(result.Responses))
            {
                if (response is RangeResult { Count: > 0 })
                {
                    return read.Revision + 1;
                }
            }
        }

        return 0;
    }

    private async Task<bool> IsReadableAsync(long revision, CancellationToken cancellationToken)
    {
        try
        {
            await backend.GetAsync(ReadAt(revision), cancellationToken);
            return true;
        }
        catch (StoreException e) when (e.Error == StoreError.Compacted)
        {
            return false;
        }
    }

    private RangeOp ReadAt(long revision) => new(key) { Revision = revision, KeysOnly = true };
}
