using Vigil.Core;
using Vigil.Replica;
using Vigil.Seams;

namespace Vigil.Embedded;

/// <summary>Asks the budget for the memory that the store measures for a result. Not thread-safe.</summary>
/// <remarks>A result never waits while it holds memory, so results can't deadlock each other.</remarks>
/// <param name="budget">The budget of the process.</param>
/// <param name="time">The clock for waits.</param>
/// <param name="isHeld">Whether an enumerator holds the result until its consumer advances.</param>
internal sealed class ResultMemory(HeapBudget budget, TimeProvider time, bool isHeld) : IResponseMemory, IDisposable
{
    /// <summary>The size of the smallest batch. A held result of up to twice this size is not counted.</summary>
    private const int SmallBytes = 1024;

    private const string Remedy = "read large ranges with ScanAsync, or give the process more memory";

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private ResultHold _hold;
    private List<byte[]>? _shared;

    /// <summary>The part of <see cref="RequestedBytes"/> that is for a search, and that no pair has reused.</summary>
    private long _searchBytes;

    /// <summary>The memory that was requested since the last release.</summary>
    public long RequestedBytes { get; private set; }

    /// <summary>Whether a reservation has failed, so that the caller must call <see cref="WaitAsync"/>.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>The size that a batch or a page should have.</summary>
    public long SpareBytes => Math.Max(SmallBytes, budget.SpareBytes);

    /// <summary>Whether <see cref="Share"/> is worth its cost: the result is large, or memory is short.</summary>
    public bool ShouldShare => _hold.Bytes > 0 && (_hold.Kind == ResultKind.Large || budget.SpareBytes <= 0);

    /// <inheritdoc/>
    public bool MayBeKept => true;

    private long UncountedBytes => Math.Min(isHeld ? 2 * SmallBytes : long.MaxValue, budget.Plan.SmallResponseBytes);

    /// <inheritdoc/>
    public bool TryReserve(long bytes)
    {
        var reused = Math.Min(bytes, _searchBytes);
        (RequestedBytes, _searchBytes) = (RequestedBytes + bytes - reused, _searchBytes - reused);
        IsBusy = IsBusy || !(RequestedBytes <= Math.Max(_hold.Bytes, UncountedBytes)
            || budget.TryHold(ref _hold, RequestedBytes, isHeld));
        return !IsBusy;
    }

    /// <inheritdoc/>
    public bool TryReserveSearch(long bytes)
    {
        var listBytes = _searchBytes + bytes;
        var isReserved = TryReserve(listBytes);
        _searchBytes = listBytes;
        return isReserved;
    }

    /// <summary>Waits for the memory that was requested. The next calls of <see cref="TryReserve"/> use it.</summary>
    /// <exception cref="InsufficientMemoryException">The result wouldn't fit even after the wait.</exception>
    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        Invariant.Holds(IsBusy, "No reservation has failed.");
        var needed = RequestedBytes;
        Dispose();
        budget.Remeasure();
        for (var pause = FirstPause; !budget.TryHold(ref _hold, needed, isHeld); pause *= pause < LongestPause ? 2 : 1)
        {
            if (budget.FindShortage(needed, isHeld) is { } shortage)
            {
                throw new InsufficientMemoryException($"{shortage}; {Remedy}");
            }

            await LongTimers.DelayAsync(pause, time, cancellationToken);
        }
    }

    /// <summary>Repeats a read that reserves from this object, until there is memory for it.</summary>
    public async ValueTask<T> ReadAsync<T>(Func<IResponseMemory, T> read, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return read(this);
            }
            catch (MemoryBusyException)
            {
                await WaitAsync(cancellationToken);
            }
            catch (OutOfMemoryException e) when (e is not InsufficientMemoryException)
            {
                // The application's data can grow between two measurements.
                throw new InsufficientMemoryException($"the heap is full; {Remedy}", e);
            }
        }
    }

    /// <summary>Reports the pairs of the result, so that values which other results hold too count once.</summary>
    public void Share(IEnumerable<KeyValue?> pairs)
    {
        _shared = [.. pairs.Select(static pair => pair?.Value.FindWholeArray(SmallBytes)).OfType<byte[]>()];
        budget.Share(ref _hold, _shared);
    }

    /// <summary>Releases the memory. The object can then be used for the next result.</summary>
    public void Dispose()
    {
        if (_hold.Bytes > 0 || _shared is not null)
        {
            budget.Release(_hold, _shared);
        }

        (_hold, _shared, RequestedBytes, _searchBytes, IsBusy) = (default, null, 0, 0, false);
    }
}
