namespace Vigil.Core;

/// <summary>The readers that need history, and how far compaction may go because of them.</summary>
/// <remarks>
/// A read within one call ends soon. No compaction affects it, because its history is freed only afterward. A scan
/// takes as long as its consumer does. Automatic compaction waits for it within a bound, and any other compaction ends
/// it. Guarded by the store's lock.
/// </remarks>
internal sealed class HistoryHolds(Keyspace keyspace, StoreScale scale)
{
    /// <summary>The longest time that automatic compaction waits for a scan that doesn't renew its hold.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromHours(1);

    /// <summary>Ordered by revision, because each hold is at the compacted revision of its time.</summary>
    private readonly LinkedList<HistoryHold> _calls = [];
    private readonly LinkedList<HistoryHold> _scans = [];

    /// <summary>The highest revision at which automatic compaction has asked to compact.</summary>
    private long _due;

    /// <summary>The revision below which versions may be freed. It never decreases.</summary>
    public long FreeBelow => _calls.First?.Value.Revision ?? keyspace.CompactRevision;

    /// <summary>The oldest revision that is neither compacted nor due for automatic compaction.</summary>
    public long Retained => Math.Max(_due, keyspace.CompactRevision);

    /// <summary>Keeps the history that is readable now from being freed, even if it is compacted.</summary>
    public HistoryHold HoldForCall(StoreLock storeLock) => new(storeLock, keyspace.CompactRevision, _calls);

    /// <summary>Keeps automatic compaction from passing a revision.</summary>
    public HistoryHold HoldForScan(StoreLock storeLock, long revision) => new(storeLock, revision, _scans);

    /// <summary>Lowers the revision of an automatic compaction to the oldest revision that a scan holds.</summary>
    public long Limit(long revision, long timestamp, TimeProvider time)
    {
        _due = Math.Max(_due, Math.Min(revision, keyspace.CurrentRevision));

        // An abandoned scan never disposes its hold.
        ReleaseScans(below: keyspace.CompactRevision);
        var allowed = revision;
        foreach (var scan in _scans.Where(one => one.Revision < revision))
        {
            var waited = scan.MeasureWait(timestamp, keyspace.SizeBytes, time);
            if (waited.Time < MaxWait && waited.Bytes < scale.HeldBytes)
            {
                allowed = Math.Min(allowed, scan.Revision);
            }
        }

        return allowed;
    }

    /// <summary>Releases the holds of the scans below a revision.</summary>
    public void ReleaseScans(long below) =>
        _scans.Where(one => one.Revision < below).ToList().ForEach(static scan => scan.Release());
}
