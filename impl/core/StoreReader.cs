namespace Vigil.Core;

/// <summary>Runs the reads whose results can be large, and reserves their memory before it copies anything.</summary>
/// <remarks>Takes the store's lock. Each method reads without a limit if its <c>memory</c> is null.</remarks>
internal sealed class StoreReader(StoreLock storeLock, MvccStore mvcc, ReadPins pins, StoreOptions options)
{
    /// <summary>The memory of an item in a list of leases or of a lease's keys, besides a key's bytes.</summary>
    private const int ListedBytes = 56;

    /// <summary>Reads a range in steps, and releases the lock between them.</summary>
    /// <exception cref="MemoryBusyException">The memory is in use.</exception>
    public Result<RangeResult> Range(RangeOp op, IResponseMemory? memory)
    {
        ArgumentNullException.ThrowIfNull(op);
        using var pin = pins.Take();
        var size = new AnswerSize(options, memory);
        var values = new ValueReader();
        FoundRange found;
        RangeReader ranges;
        HistoryHold? hold;
        using (storeLock.Enter())
        {
            mvcc.ThrowIfFailed();

            // This reader keeps the old content if a snapshot replaces it.
            ranges = mvcc.Ranges;
            var begun = ranges.Find(op);
            if (!begun.IsOk)
            {
                return begun.Error;
            }

            found = begun.Value;
            ranges.Collect(found, size);
            hold = found.Next is null ? null : mvcc.Compactor.Holds.HoldForCall(storeLock);
        }

        using (hold)
        {
            found.EndStep(values, size);
            ranges.CollectRest(found, storeLock, values, size);
        }

        var result = found.Arrange(values, size);
        return size.IsBusy ? throw new MemoryBusyException() : result;
    }

    /// <summary>Finds a lease with its keys; null if it does not exist.</summary>
    /// <exception cref="MemoryBusyException">The memory is in use.</exception>
    public LeaseInfo? FindLease(long id, IResponseMemory? memory)
    {
        using (storeLock.Enter())
        {
            if (mvcc.Leases.Find(id) is not { } lease)
            {
                return null;
            }

            var keys = mvcc.Leases.KeysOf(id).Select(static index => index.Key);
            var size = new AnswerSize(options, memory);
            return memory is null || size.TryAdd(keys.Sum(static key => (long)ListedBytes + key.Length))
                ? lease.Info with { Keys = [.. keys.Select(key => size.MayBeKept ? Bytes.Copy(key.Span) : key)] }
                : throw new MemoryBusyException();
        }
    }

    /// <summary>Lists all leases by ID, without their keys.</summary>
    /// <exception cref="MemoryBusyException">The memory is in use.</exception>
    public IReadOnlyList<LeaseInfo> ListLeases(IResponseMemory? memory)
    {
        using (storeLock.Enter())
        {
            return memory?.TryReserve((long)mvcc.Leases.Count * ListedBytes) != false
                ? mvcc.ListLeases()
                : throw new MemoryBusyException();
        }
    }
}
