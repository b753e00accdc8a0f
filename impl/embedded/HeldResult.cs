using Grpc.Core;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Embedded;

/// <summary>Counts the events, the snapshot or the page that an enumerator holds. Not thread-safe.</summary>
/// <remarks>
/// A consumer can keep a result for any time. Results therefore get smaller as their share fills, down to one revision
/// or one key. If that doesn't fit, the enumerator waits for other consumers. The wait is limited, because they may be
/// waiting for this consumer.
/// </remarks>
internal sealed class HeldResult(StoreEngine engine) : IDisposable
{
    /// <summary>The size of the smallest batch. A result of up to twice this size is not counted.</summary>
    private const int SmallBytes = 1024;

    private readonly ResponseMemory _memory = CreateMemory(engine.Member.Memory);

    /// <summary>Whether the reserved memory is for the next read.</summary>
    private bool _hasWaited;

    /// <summary>The memory from which a watch's stream reserves.</summary>
    public IResponseMemory Memory => _memory;

    /// <summary>The size that a result should have. Most of the share is left to results that can't be split.</summary>
    public long SpareBytes =>
        Math.Max(SmallBytes, ((engine.Member.Memory.Plan.HeldBytes / 6) - engine.Member.Memory.Held.UsedBytes) / 8);

    /// <summary>Releases the last result, and takes one step of a stream that reserves from this object.</summary>
    public bool TryBorrow(WatchStream stream, out WatchResponse response)
    {
        if (!_hasWaited)
        {
            _memory.Release();
        }

        _hasWaited = false;
        stream.BatchBytesMax = Math.Min(SpareBytes, engine.Store.Options.BatchBytesMax);
        return stream.TryBorrow(out response);
    }

    /// <summary>Waits for memory if a step had no response for lack of it.</summary>
    /// <exception cref="StoreException">The memory did not become free.</exception>
    public async ValueTask WaitIfBusyAsync(CancellationToken cancellationToken)
    {
        if (_memory.IsBusy)
        {
            _hasWaited = await CallAsync(
                async token =>
                {
                    await _memory.WaitAsync(token);
                    return true;
                },
                cancellationToken);
        }
        else
        {
            _memory.Release();
        }
    }

    /// <summary>Releases the last result, and reads a range.</summary>
    /// <exception cref="StoreException">The range doesn't fit, or the store has rejected the request.</exception>
    public Task<RangeResult> ReadAsync(RangeOp request, CancellationToken cancellationToken) =>
        CallAsync(token => ReadWholeAsync(request, token), cancellationToken);

    /// <summary>Like <see cref="ReadAsync"/>, but lowers the limit of the request if its keys don't fit.</summary>
    public Task<RangeResult> ReadPageAsync(RangeOp request, CancellationToken cancellationToken) => CallAsync(
        token =>
        {
            for (; request.Limit > 1; request = request with { Limit = request.Limit / 2 })
            {
                try
                {
                    _memory.Release();
                    return ValueTask.FromResult(engine.Store.Range(request, _memory).Value);
                }
                catch (Exception e) when (e is MemoryBusyException or InsufficientMemoryException)
                {
                    // No value was read. The next attempt takes fewer keys.
                }
            }

            return ReadWholeAsync(request, token);
        },
        cancellationToken);

    public void Dispose() => _memory.Release();

    private static ResponseMemory CreateMemory(MemoryAccount account)
    {
        // Thousands of new enumerators can fill the heap without any write, which would make room.
        account.Heap?.KeepRoom();
        return new(account, context: null)
        {
            Share = account.Held,
            SmallBytes = Math.Min(2 * SmallBytes, account.Plan.SmallResponseBytes),
        };
    }

    private ValueTask<RangeResult> ReadWholeAsync(RangeOp request, CancellationToken cancellationToken)
    {
        _memory.Release();
        return _memory.ReadAsync(
            () => ValueTask.FromResult(engine.Store.Range(request, _memory).Value), cancellationToken);
    }

    private async Task<T> CallAsync<T>(Func<CancellationToken, ValueTask<T>> call, CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, engine.Closed);
        try
        {
            return await engine.CallAsync(_ => call(ending.Token), cancellationToken);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw engine.ClosedException();
        }
        catch (RpcException)
        {
            throw new StoreException(
                StoreError.NoSpace,
                $"Other watches and scans hold {StoreBudget.Format(engine.Member.Memory.Held.UsedBytes)} of memory for"
                + " results that are still being processed. Advance or dispose their enumerators, or give the process"
                + " more memory.");
        }
    }
}
