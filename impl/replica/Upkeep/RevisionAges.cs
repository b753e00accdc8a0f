using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>Records when revisions existed, so that retention by time continues after a restart.</summary>
/// <remarks>
/// Only the wall clock spans restarts. Within one run, the policy uses the monotonic clock. A record that is too early
/// would erase history, so nothing is recorded while the clock is behind the records of earlier runs. When the clock
/// jumps forward, the records of this run move with it.
/// </remarks>
internal sealed class RevisionAges(RevisionTimesFile file, TimeSpan period, TimeProvider time)
{
    private const int RecordsPerPeriod = 100;

    /// <summary>The difference between the two clocks from which the wall clock has jumped.</summary>
    private const long JumpTicks = TimeSpan.TicksPerSecond;

    /// <summary>The records in ascending order; null until <see cref="LoadAsync"/>.</summary>
    private List<RevisionTime>? _times;

    /// <summary>The newest record of the earlier runs.</summary>
    private RevisionTime _newestLoaded;

    /// <summary>The time of loading by the monotonic clock, and its latest estimate by the wall clock.</summary>
    private (long Timestamp, long UtcTicks) _start;
    private bool _isSaved = true;

    private long Now => time.GetUtcNow().UtcTicks;

    /// <summary>Reads the records of earlier runs.</summary>
    public async ValueTask LoadAsync(long revision)
    {
        _times = (await file.ReadAsync()).FindAll(record => record.Revision <= revision);
        (_newestLoaded, _start) = (_times.LastOrDefault(), (time.GetTimestamp(), Now));
    }

    /// <summary>The newest revision of an earlier run that is a whole period old; 0 if none is known.</summary>
    public long FindExpired() => _times?.FindLast(record => IsLoaded(record) && IsExpired(record)).Revision ?? 0;

    /// <summary>Records that a revision exists now. Writes nothing if it is already recorded.</summary>
    public async ValueTask RecordAsync(long revision)
    {
        if (_times is null)
        {
            return;
        }

        var now = FollowClock(_times);
        if (revision > _times.LastOrDefault().Revision && _start.UtcTicks >= _newestLoaded.UtcTicks)
        {
            // Replacing a record by a later record only retains more.
            if (_times is [.., var previous, _] && now - previous.UtcTicks < period.Ticks / RecordsPerPeriod)
            {
                _times.RemoveAt(_times.Count - 1);
            }

            _times.RemoveRange(0, Math.Max(0, _times.FindLastIndex(IsExpired)));
            _times.Add(new RevisionTime(now, revision));
            _isSaved = false;
        }

        _isSaved = _isSaved || await file.TryWriteAsync(_times);
    }

    /// <summary>Applies a forward jump to this run's records. Returns the time, without backward jumps.</summary>
    private long FollowClock(List<RevisionTime> times)
    {
        var (now, expected) = (Now, _start.UtcTicks + time.GetElapsedTime(_start.Timestamp).Ticks);
        if (now - expected is >= JumpTicks and var jump)
        {
            _start.UtcTicks += jump;
            for (var i = times.Count - 1; i >= 0 && !IsLoaded(times[i]); i--)
            {
                times[i] = times[i] with { UtcTicks = times[i].UtcTicks + jump };
                _isSaved = false;
            }
        }

        return Math.Max(now, expected);
    }

    private bool IsLoaded(RevisionTime record) => record.Revision <= _newestLoaded.Revision;

    private bool IsExpired(RevisionTime record) => Now - record.UtcTicks >= period.Ticks;
}
