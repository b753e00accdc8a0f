namespace Vigil.Core;

/// <summary>
/// The answer to a write or a transaction that was executed, before its key-value pairs were found and read. Whoever
/// has it must either read or dispose it, once.
/// </summary>
/// <remarks>
/// History is immutable, so the pairs can be read later, by the caller that waits for them; a member without one does
/// nothing. Until then, it keeps their versions and their files. Create it under the store's lock.
/// </remarks>
internal sealed class UnreadAnswer : IDisposable
{
    private readonly StoreLock _lock;
    private readonly StoreOptions _options;
    private readonly OpResult _result;
    private readonly RangeReader _ranges;
    private readonly HistoryHold _hold;
    private readonly IDisposable _pin;

    public UnreadAnswer(StoreLock storeLock, MvccStore mvcc, ReadPins pins, StoreOptions options, OpResult result)
    {
        (_lock, _options, _result) = (storeLock, options, result);

        // This reader keeps the old content if a snapshot replaces it.
        _ranges = mvcc.Ranges;
        (_hold, _pin) = (mvcc.Compactor.Holds.HoldForCall(storeLock), pins.Take());
    }

    /// <summary>The revision that was written; null if nothing was changed.</summary>
    public long? Written { get; init; }

    /// <summary>Finds the pairs in bounded steps, and reads them outside the store's lock.</summary>
    /// <exception cref="InsufficientMemoryException">The answer is too large. The store is not affected.</exception>
    /// <exception cref="MemoryBusyException">The answer is still unread, and must be read or disposed.</exception>
    public OpResult Read(IResponseMemory? memory)
    {
        var isBusy = false;
        try
        {
            var size = new AnswerSize(_options, memory);
            var result = Read(_result, new ValueReader(), size);
            isBusy = size.IsBusy;
            return isBusy ? throw new MemoryBusyException() : result;
        }
        catch (OutOfMemoryException e) when (Written is { } revision)
        {
            throw new InsufficientMemoryException($"revision {revision} was written, but {e.Message}", e);
        }
        finally
        {
            if (!isBusy)
            {
                Dispose();
            }
        }
    }

    public void Dispose()
    {
        _pin.Dispose();
        _hold.Dispose();
    }

    private OpResult Read(OpResult result, ValueReader values, AnswerSize size)
    {
        if (result is TxnResult txn)
        {
            return txn with { Responses = [.. txn.Responses.Select(one => Read(one, values, size))] };
        }

        if (result is not UnreadResult(var search, var write))
        {
            return result;
        }

        var found = search.Copy();
        _ranges.CollectRest(found, _lock, values, size);
        var range = found.Arrange(values, size, mayPin: write is not PutResult);
        return write switch
        {
            PutResult put => put with { PrevKv = range.Kvs is [var previous] ? previous : null },
            DeleteRangeResult delete => delete with { PrevKvs = range.Kvs },
            _ => range,
        };
    }
}
