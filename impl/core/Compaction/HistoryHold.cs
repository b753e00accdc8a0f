namespace Vigil.Core;

/// <summary>Keeps the history from a revision on for one reader. See <see cref="HistoryHolds"/>.</summary>
/// <remarks>Create it under the store's lock, and dispose it outside the lock.</remarks>
internal sealed class HistoryHold : IDisposable
{
    private readonly StoreLock _lock;
    private readonly LinkedListNode<HistoryHold> _node;
    private volatile bool _isRenewed = true;

    /// <summary>The time and the store's size when a compaction first waited, after the last renewal.</summary>
    private (long Timestamp, long SizeBytes) _waitedSince;

    public HistoryHold(StoreLock storeLock, long revision, LinkedList<HistoryHold> holds) =>
        (_lock, Revision, _node) = (storeLock, revision, holds.AddLast(this));

    /// <summary>The oldest revision that the reader needs.</summary>
    public long Revision { get; }

    /// <summary>Reports that the reader has advanced. Takes no lock, so a reader can call it for each pair.</summary>
    public void Renew() => _isRenewed = true;

    /// <summary>Measures how long compactions have waited, and how much the store has grown meanwhile.</summary>
    /// <remarks>Call it under the store's lock, whenever a compaction has to wait.</remarks>
    public (TimeSpan Time, long Bytes) MeasureWait(long timestamp, long sizeBytes, TimeProvider time)
    {
        if (_isRenewed)
        {
            (_isRenewed, _waitedSince) = (false, (timestamp, sizeBytes));
        }

        return (time.GetElapsedTime(_waitedSince.Timestamp, timestamp), sizeBytes - _waitedSince.SizeBytes);
    }

    /// <summary>Ends the hold, unless it has ended. Call it under the store's lock.</summary>
    public void Release() => _node.List?.Remove(_node);

    public void Dispose()
    {
        using (_lock.Enter())
        {
            Release();
        }
    }
}
