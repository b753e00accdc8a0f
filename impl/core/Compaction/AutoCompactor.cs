using Vigil.Seams;

namespace Vigil.Core;

/// <summary>Compacts a store periodically according to a policy, until the compactor is disposed.</summary>
/// <remarks>This type is thread-safe.</remarks>
public sealed class AutoCompactor : IDisposable
{
    /// <summary>The number of revisions that are freed before the store's lock is released.</summary>
    private const int ScrubAtOnce = 1000;

    private readonly WatchableStore _store;
    private readonly ICompactionPolicy _policy;
    private readonly TimeProvider _time;
    private readonly long _start;

    /// <summary>Guards the policy, and serializes its evaluations.</summary>
    private readonly object _gate = new();
    private readonly ITimer _timer;

    /// <summary>Initializes a new instance of the <see cref="AutoCompactor"/> class and starts its timer.</summary>
    /// <remarks>The compactor evaluates the policy immediately, and then at the policy's interval.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The policy's interval is zero, negative or too long for a timer.
    /// </exception>
    public AutoCompactor(WatchableStore store, ICompactionPolicy policy, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(policy);
        ArgumentNullException.ThrowIfNull(time);
        store.ThrowIfLogged();
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(policy.Interval, TimeSpan.Zero, nameof(policy));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(policy.Interval, LongTimers.MaxPart, nameof(policy));
        _store = store;
        _policy = policy;
        _time = time;
        _start = time.GetTimestamp();
        _timer = time.CreateTimer(
            static compactor => ((AutoCompactor?)compactor)?.Look(), this, TimeSpan.Zero, policy.Interval);
    }

    /// <summary>Gets the number of compactions that this instance has performed.</summary>
    public long CompactedTotal
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Stops the periodic compaction.</summary>
    public void Dispose() => _timer.Dispose();

    private void Look()
    {
        lock (_gate)
        {
            Compact();
        }

        // If a call still reads compacted history, later writes or the next evaluation free the rest.
        while (_store.Scrub(ScrubAtOnce) && !_store.IsHistoryHeld)
        {
            // Each step releases the store's lock.
        }
    }

    private void Compact()
    {
        var now = _time.GetElapsedTime(_start);
        if (_policy.Decide(now, _store.CurrentRevision) is not { } decided)
        {
            return;
        }

        var revision = _store.LimitCompaction(decided, _time);
        var result = _store.Compact(revision);
        CompactedTotal += result.IsOk && revision > 0 ? 1 : 0;

        // Another caller may have compacted at least as much. After a wait for a scan, the policy decides again.
        if (revision == decided && (result.IsOk || result.Error == StoreError.Compacted))
        {
            _policy.Done(now, revision);
        }
    }
}
