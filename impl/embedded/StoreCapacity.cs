using Vigil.Core;
using Vigil.Server.Upkeep;
using Vigil.Storage;

namespace Vigil.Embedded;

/// <summary>Admits growth only while the store could still delete all its keys, compact, and open again.</summary>
/// <remarks>
/// Unlike a server, the store raises no alarm, so it accepts a write as soon as the write fits. It also counts pending
/// writes, because their number is unlimited. Thread-safe.
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="heapBytes">The memory that the process may use.</param>
/// <param name="disk">The store's disk; null for a store in memory.</param>
internal sealed class StoreCapacity(WatchableStore store, long heapBytes, DiskSpace? disk)
{
    private const string Remedy = "Reads, deletes and compaction still work. Delete keys, and call CompactAsync to"
        + " discard history. To limit history, set RetainRevisions or RetainFor.";

    /// <summary>Guards the fields below. The store's lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private Growth _pending;

    /// <summary>The disk bytes that may be admitted before the next measurement.</summary>
    private long _unmeasuredBytes;

    /// <summary>The rest of the heap is for WAL entries, unflushed values and the application.</summary>
    private long MaxMemoryBytes => heapBytes / 5 * 4;

    /// <summary>Reserves space until <see cref="Release"/>, or returns the exception that says what is full.</summary>
    public StoreException? TryReserve(Growth growth)
    {
        lock (_gate)
        {
            // A write that is alone in its batch takes a whole sector of the WAL.
            _unmeasuredBytes -= growth.DiskBytes + SegmentHeader.SectorBytes;
            if (_unmeasuredBytes < 0)
            {
                if (FindShortage(_pending + growth) is { } shortage)
                {
                    return new StoreException(StoreError.NoSpace, $"{shortage} {Remedy}");
                }

                _unmeasuredBytes = Math.Min(heapBytes / 1024, disk?.ReserveBytes / 8 ?? long.MaxValue);
            }

            _pending += growth;
            return null;
        }
    }

    /// <summary>Ends a reservation, after its write was applied or has failed.</summary>
    public void Release(Growth growth)
    {
        lock (_gate)
        {
            _pending -= growth;
        }
    }

    /// <summary>Rejects a delete that would exhaust the memory, now and at every replay of the WAL.</summary>
    /// <remarks>This affects only a store that was filled with more memory than this process has.</remarks>
    /// <exception cref="StoreException">The request deletes too many keys.</exception>
    public void CheckDeletes(Op request)
    {
        if (CountRangeDeletes(request) is > 0 and var keys)
        {
            var now = store.Segments.Measure();
            var maxKeys = Math.Max(heapBytes / 32, (heapBytes / 8 * 7) - now.IndexMemoryBytes) / now.DeleteMemoryBytes;
            if (Math.Min(keys, now.LiveKeys) > maxKeys)
            {
                throw new StoreException(
                    StoreError.NoSpace,
                    $"There is too little memory to delete {keys} keys at once. Delete at most {maxKeys} keys, call"
                    + " CompactAsync, and repeat.");
            }
        }
    }

    private long CountRangeDeletes(Op op) => op switch
    {
        DeleteRangeOp { Range.IsSingle: false } delete =>
            store.Range(new RangeOp(delete.Range) { CountOnly = true }).Value.Count,
        TxnOp txn => Math.Max(txn.Success.Sum(CountRangeDeletes), txn.Failure.Sum(CountRangeDeletes)),
        _ => 0,
    };

    private static string Format(long bytes) => FormattableString.Invariant($"{bytes / 1048576.0:0.#} MiB");

    private string? FindShortage(Growth growth)
    {
        var now = store.Segments.Measure();
        var grown = growth.AddTo(now);
        var deleteBytes = grown.LiveKeys * grown.DeleteMemoryBytes;
        var memoryBytes = grown.IndexMemoryBytes + deleteBytes + (store.IsLogged ? 0 : grown.UnflushedBytes);
        if (memoryBytes > MaxMemoryBytes)
        {
            return $"The store would need {Format(memoryBytes)} of memory, and may use {Format(MaxMemoryBytes)}. Give"
                + " the process more memory, or shrink the store.";
        }

        if (disk is null)
        {
            return null;
        }

        var (free, needed) = (disk.FreeBytes, SpaceCheck.RecoveryBytes(now, disk, store.Scale) + growth.DiskBytes);
        return free >= needed
            ? null
            : $"The disk has {Format(free)} free, and the store needs {Format(needed)}. Free some disk space, or shrink"
                + " the store and call DefragmentAsync.";
    }
}
