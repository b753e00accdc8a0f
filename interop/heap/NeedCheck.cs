using Vigil.Core;
using Vigil.Embedded;

namespace Vigil.Interop.Heap;

/// <summary>Requires that a store in this process rejects no call that fits into half of the heap.</summary>
/// <remarks>
/// The sizes come from the keys that the case has written, and not from the store's own accounting. A write also needs
/// the room to delete all keys, because a full store must be able to do that.
/// </remarks>
internal sealed class NeedCheck(HeapCase test, VigilStore store, RequestDraws draws)
{
    /// <summary>The objects of a key-value pair in a result.</summary>
    private const int PairBytes = 200;

    /// <summary>A tombstone, which also has its key unless that is longer than <see cref="CopiedKeyBytes"/>.</summary>
    private const int TombstoneBytes = 120, CopiedKeyBytes = 256;

    /// <summary>A write is in its request, an encoder, its WAL entry, the WAL's buffer and a segment.</summary>
    private const int WriteCopies = 5;

    /// <summary>The copy of a lease in a snapshot, without which a store couldn't open again.</summary>
    private const int SavedLeaseBytes = 100;

    private long _largestResult;
    private long _leases;

    /// <summary>The bytes that are in use, apart from garbage. It pauses the process.</summary>
    public static long MeasureLiveBytes() => GC.GetTotalMemory(forceFullCollection: true);

    /// <summary>The largest pair, which is all that a scan or a history needs.</summary>
    public long OfOnePair => draws.Batches.Max(static batch => (long)PairBytes + batch.KeyBytes + batch.ValueBytes);

    /// <summary>A snapshot or a revision of all keys that the store has had at a time.</summary>
    public long OfWatch => _largestResult;

    /// <summary>Records the size of the store after it has grown.</summary>
    public async Task NoteGrowthAsync() =>
        _largestResult = Math.Max(_largestResult, await OfReadAsync(KeyRange.Prefix(RequestDraws.Prefix)));

    public void CountLeases(int granted) => Interlocked.Add(ref _leases, granted);

    public async Task<long> OfWriteAsync(long requestBytes)
    {
        var tombstoneBytes = await SumAsync(
            KeyRange.Prefix(RequestDraws.Prefix),
            static batch => TombstoneBytes + (batch.KeyBytes <= CopiedKeyBytes ? batch.KeyBytes : 0));
        return (WriteCopies * requestBytes) + tombstoneBytes + (SavedLeaseBytes * Interlocked.Read(ref _leases));
    }

    /// <summary>The need of a request. Call it before the request can delete its keys.</summary>
    public async Task<long> OfAsync(Op op)
    {
        var (read, written) = await MeasureAsync(op);
        return read + (written > 0 ? await OfWriteAsync(written) : 0);
    }

    public Task<long> OfReadAsync(KeyRange range) =>
        SumAsync(range, static batch => PairBytes + batch.KeyBytes + batch.ValueBytes);

    /// <exception cref="InvalidOperationException">The call should have succeeded.</exception>
    public void Check(string rejection, long liveBytes, long neededBytes)
    {
        if (liveBytes + neededBytes < test.HeapBytes / 2)
        {
            throw new InvalidOperationException(
                $"The heap holds {liveBytes >> 20} MiB, and a call that needs at most {neededBytes >> 10} KiB is"
                + $" rejected: {rejection}");
        }
    }

    private async Task<(long Read, long Written)> MeasureAsync(Op op)
    {
        switch (op)
        {
            case RangeOp read:
                return (await OfReadAsync(read.Range), 0);
            case DeleteRangeOp delete:
                return (delete.PrevKv ? await OfReadAsync(delete.Range) : 0, delete.Range.Key.Length);
            case PutOp put:
                var previous = await OfReadAsync(put.Key);
                return (put.PrevKv ? previous : 0, put.Key.Length + (put.IgnoreValue ? previous : put.Value.Length));
            default:
                var txn = (TxnOp)op;
                var (reads, writes) = (0L, txn.Compares.Sum(static one => (long)one.Value.Length));
                foreach (var part in txn.Success.Concat(txn.Failure))
                {
                    var need = await MeasureAsync(part);
                    (reads, writes) = (reads + need.Read, writes + need.Written);
                }

                return (reads, writes);
        }
    }

    private async Task<long> SumAsync(KeyRange range, Func<RequestDraws.Batch, long> bytesOfKey)
    {
        var total = 0L;
        foreach (var batch in draws.Batches.ToList())
        {
            var isInside = range.Key.Span.StartsWith(Bytes.Utf8(batch.Prefix).Span);
            if (isInside || range.Contains(batch.Prefix))
            {
                var keys = new RangeOp(isInside ? range : KeyRange.Prefix(batch.Prefix)) { CountOnly = true };
                total += (await store.GetAsync(keys)).Count * bytesOfKey(batch);
            }
        }

        return total;
    }
}
