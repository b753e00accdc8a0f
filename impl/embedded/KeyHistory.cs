using System.Runtime.CompilerServices;
using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>Reads the version of a key at the oldest retained revision, and then its later changes.</summary>
internal static class KeyHistory
{
    public static async IAsyncEnumerable<Event> ReadAsync(
        IStoreBackend backend, Bytes key, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // If each history began at the compacted revision, overlapping ones could delay retention forever.
        using var hold = backend.HoldHistory(revision: null);
        var oldest = Math.Max(await backend.ReadOldestRevisionAsync(key, cancellationToken), hold?.Revision ?? 0);
        var read = await backend.GetAsync(new RangeOp(key) { Revision = oldest }, cancellationToken);
        if (read.Kvs is [var pair])
        {
            yield return new Event(pair, prevKv: null, sub: 0);
        }

        if (read.Revision == oldest)
        {
            yield break;
        }

        await using var changes = backend.ReadChangesAsync(key, oldest + 1, read.Revision, cancellationToken)
            .GetAsyncEnumerator(cancellationToken);
        while (await MoveNextAsync(changes))
        {
            backend.ThrowIfEnded(cancellationToken);
            hold?.Renew();
            yield return changes.Current;
        }
    }

    private static async ValueTask<bool> MoveNextAsync(IAsyncEnumerator<Event> changes)
    {
        try
        {
            return await changes.MoveNextAsync();
        }
        catch (WatchCompactedException)
        {
            throw new StoreException(StoreError.Compacted);
        }
    }
}
