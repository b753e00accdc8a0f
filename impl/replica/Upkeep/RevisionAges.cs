using Vigil.Storage;

namespace Vigil.Server.Upkeep;

/// <summary>Records when revisions existed, so that retention by time continues after a restart.</summary>
/// <remarks>Only the wall clock spans restarts. Within one run, the policy uses the monotonic clock.</remarks>
internal sealed class RevisionAges(RevisionTimesFile file, TimeSpan period, TimeProvider time)
{
    private const int RecordsPerPeriod = 100;

    /// <summary>The records in ascending order; null until <see cref="LoadAsync"/>.</summary>
    private List<RevisionTime>? _times;
    private long _startRevision;
    private bool _isSaved = true;

    private long Now => time.GetUtcNow().UtcTicks;

    /// <summary>Reads the records of earlier runs. Records from the future were made with a wrong clock.</summary>
    public async ValueTask LoadAsync(long revision)
    {
        _times = (await file.ReadAsync()).FindAll(record => record.UtcTicks <= Now && record.Revision <= revision);
        _startRevision = revision;
    }

    /// <summary>The newest revision of an earlier run that is a whole period old; 0 if none is known.</summary>
    public long FindExpired() => Math.Min(_startRevision, _times?.FindLast(IsExpired).Revision ?? 0);

    /// <summary>Records that a revision exists now. Writes nothing if it is already recorded.</summary>
    public async ValueTask RecordAsync(long revision)
    {
        if (_times is null)
        {
            return;
        }

        if (revision > _times.LastOrDefault().Revision)
        {
            // Replacing a record by a later record only retains more.
            if (_times is [.., var previous, _] && Now - previous.UtcTicks < period.Ticks / RecordsPerPeriod)
            {
                _times.RemoveAt(_times.Count - 1);
            }

            _times.RemoveRange(0, Math.Max(0, _times.FindLastIndex(IsExpired)));
            _times.Add(new RevisionTime(Now, revision));
            _isSaved = false;
        }

        _isSaved = _isSaved || await file.TryWriteAsync(_times);
    }

    private bool IsExpired(RevisionTime record) => Now - record.UtcTicks >= period.Ticks;
}
