namespace Vigil.Core;

/// <summary>Represents a compaction policy that retains the history of a period of time.</summary>
/// <remarks>
/// <para>
/// The first compaction happens after one period. Later compactions happen once per period or once per hour, whichever
/// is more frequent. Each compaction uses the newest recorded revision that is at least one period old.
/// </para>
/// <para>
/// For example, with a period of ten hours, the policy records the current revision every 6 minutes. After ten hours,
/// and then once an hour, the store is compacted at the revision that was current ten hours earlier.
/// </para>
/// <para>Based on etcd's <c>server/etcdserver/api/v3compactor/periodic.go</c>.</para>
/// </remarks>
public sealed class PeriodicCompaction : ICompactionPolicy
{
    private static readonly TimeSpan MaxBetween = TimeSpan.FromHours(1);

    private readonly TimeSpan _period;
    private readonly TimeSpan _between;

    /// <summary>The revisions of the last period, with the times at which they were current.</summary>
    private readonly Queue<(TimeSpan At, long Revision)> _notes = new();

    /// <summary>The newest revision that was current a whole period ago; 0 if none is known.</summary>
    private long _old;
    private TimeSpan? _lastAt;
    private long _compacted;

    /// <summary>Initializes a new instance of the <see cref="PeriodicCompaction"/> class.</summary>
    /// <remarks>
    /// The policy retains the history of at least <paramref name="period"/>, which must be greater than zero.
    /// </remarks>
    public PeriodicCompaction(TimeSpan period)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(period, TimeSpan.Zero);
        _period = period;
        _between = period < MaxBetween ? period : MaxBetween;
        Interval = _between / 10;
    }

    /// <inheritdoc/>
    public TimeSpan Interval { get; }

    /// <summary>How long history is retained.</summary>
    internal TimeSpan Period => _period;

    /// <inheritdoc/>
    public long? Decide(TimeSpan now, long revision)
    {
        _notes.Enqueue((now, revision));
        while (_notes.TryPeek(out var oldest) && now - oldest.At >= _period)
        {
            _old = oldest.Revision;
            _notes.Dequeue();
        }

        // Timers are not exact: a compaction that is due in a moment is not put off by a whole interval.
        var isEarly = _lastAt is { } last && now - last < _between - (Interval / 2);
        return !isEarly && _old > _compacted ? _old : null;
    }

    /// <inheritdoc/>
    public void Done(TimeSpan now, long compacted)
    {
        _lastAt = now;
        _compacted = compacted;
    }
}
