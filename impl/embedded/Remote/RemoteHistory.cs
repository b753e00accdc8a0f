using System.Runtime.CompilerServices;
using Vigil.Core;

namespace Vigil.Embedded.Remote;

/// <summary>Reads the history of a key with etcd's API, which has no request for that.</summary>
/// <remarks>
/// Reads determine where the history ends. A progress notification can't, because etcd before 3.4.25 and 3.5.8 sends
/// the notification ahead of earlier events.
/// </remarks>
internal sealed class RemoteHistory(RemoteBackend backend, Bytes key)
{
    /// <summary>The default of <c>--max-txn-ops</c>.</summary>
    private const int ReadsPerTransaction = 128;

    /// <summary>Finds the oldest readable revision by bisection. Returns 1 if nothing was compacted.</summary>
    public async Task<long> ReadCompactRevisionAsync(CancellationToken cancellationToken)
    {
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

    public async IAsyncEnumerable<Event> ReadChangesAsync(
        long first, long last, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var lastChange = await FindLastChangeAsync(first - 1, last, cancellationToken);
        if (lastChange < first)
        {
            yield break;
        }

        // The watch starts one revision early, so that it fails instead of omitting a delete that was just compacted.
        var watch = backend.Watch(new() { Range = key, StartRevision = first - 1 }, nameof(key));
        await foreach (var response in watch.ReadResponsesAsync(cancellationToken))
        {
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
