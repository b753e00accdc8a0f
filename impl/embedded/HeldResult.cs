using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>Reads the events, the snapshot or the page that an enumerator holds. Not thread-safe.</summary>
/// <remarks>
/// A consumer can keep a result for any time. Results therefore get smaller as consumers hold more, down to one
/// revision or one key. If that doesn't fit, the enumerator waits, and reads from history later.
/// </remarks>
internal sealed class HeldResult(StoreEngine engine) : IDisposable
{
    private readonly ResultMemory _memory = engine.Memory.CreateResult(isHeld: true);

    /// <summary>Whether the reserved memory is for the next read.</summary>
    private bool _hasWaited;

    /// <inheritdoc cref="ResultMemory.SpareBytes"/>
    public long SpareBytes => _memory.SpareBytes;

    /// <summary>Opens a stream for one watcher.</summary>
    public WatchStream OpenStream() => engine.Store.OpenStream(maxWatchers: 1, _memory);

    /// <summary>Releases the last result, and takes one step of a stream from <see cref="OpenStream"/>.</summary>
    public bool TryBorrow(WatchStream stream, out WatchResponse response)
    {
        if (!_hasWaited)
        {
            _memory.Dispose();
        }

        _hasWaited = false;
        stream.BatchBytesMax = Math.Min(SpareBytes, engine.Store.Options.BatchBytesMax);
        var isRead = stream.TryBorrow(out response);
        if (isRead && _memory.ShouldShare)
        {
            _memory.Share(response.Events.ToArray().SelectMany(static change => new[] { change.Kv, change.PrevKv }));
        }

        return isRead;
    }

    /// <summary>Waits for memory if a step had no response for lack of it.</summary>
    /// <exception cref="StoreException">The process has no memory left.</exception>
    public async ValueTask WaitIfBusyAsync(WatchStream stream, CancellationToken cancellationToken)
    {
        if (_memory.IsBusy)
        {
            _hasWaited = await CallAsync(token => WaitAsync(stream, token), cancellationToken);
        }
        else
        {
            _memory.Dispose();
        }
    }

    /// <summary>Releases the last result, and reads a range at one revision.</summary>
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
                    _memory.Dispose();
                    return ValueTask.FromResult(Share(engine.Store.Range(request, _memory).Value));
                }
                catch (Exception e) when (e is MemoryBusyException or InsufficientMemoryException)
                {
                    // No value was read. The next attempt takes fewer keys.
                }
            }

            return ReadWholeAsync(request, token);
        },
        cancellationToken);

    public void Dispose() => _memory.Dispose();

    private async ValueTask<bool> WaitAsync(WatchStream stream, CancellationToken cancellationToken)
    {
        var bytes = _memory.RequestedBytes;
        try
        {
            await _memory.WaitAsync(cancellationToken);
            return true;
        }
        catch (InsufficientMemoryException) when (bytes > engine.Store.Options.BufferBytesMax)
        {
            // The next read cancels the watch, and names the revision that is too large.
            stream.RevisionBytesMax = bytes - 1;
            return false;
        }
    }

    private async ValueTask<RangeResult> ReadWholeAsync(RangeOp request, CancellationToken cancellationToken)
    {
        _memory.Dispose();
        return Share(await _memory.ReadAsync(memory => engine.Store.Range(request, memory).Value, cancellationToken));
    }

    private RangeResult Share(RangeResult result)
    {
        if (_memory.ShouldShare)
        {
            _memory.Share(result.Kvs);
        }

        return result;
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
    }
}
