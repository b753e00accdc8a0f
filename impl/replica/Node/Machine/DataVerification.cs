namespace Vigil.Replica;

/// <summary>Tracks whether comparisons with other members have verified this member's data. Thread-safe.</summary>
/// <remarks>
/// Data is unverified when it comes from the member's disk, from a snapshot, or from another member's unverified
/// entries. In the last two cases it is a copy: it has any damage that its source has, so it is no second witness.
/// </remarks>
internal sealed class DataVerification
{
    /// <summary>Guards the fields below; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();
    private readonly SortedSet<ulong> _opponents = [];

    /// <summary>Cancelled and cleared when there is a reason to compare since the last comparison began.</summary>
    private CancellationTokenSource? _due;
    private long _unverifiedIndex;
    private bool _isCopy;
    private bool _isCompared;
    private long _disputedRevision;

    /// <summary>Whether the data is an unverified copy of another member's data.</summary>
    public bool IsCopy
    {
        get
        {
            lock (_gate)
            {
                return _isCopy;
            }
        }
    }

    /// <summary>The index of the last unverified entry; 0 for none.</summary>
    public long UnverifiedIndex
    {
        get
        {
            lock (_gate)
            {
                return _unverifiedIndex;
            }
        }
    }

    /// <summary>The revision at which another member last found a difference; 0 for none.</summary>
    public long DisputedRevision => Volatile.Read(ref _disputedRevision);

    /// <summary>Whether the data was compared, and is not in dispute with any of the given members.</summary>
    public bool IsUndisputed(IReadOnlyCollection<ulong> members)
    {
        lock (_gate)
        {
            return _isCompared && !_opponents.Overlaps(members);
        }
    }

    /// <summary>Notes that the entries up to an index were read from the disk.</summary>
    public void NoteRecovered(long index)
    {
        lock (_gate)
        {
            _unverifiedIndex = Math.Max(_unverifiedIndex, index);
        }
    }

    /// <summary>Notes that unverified data up to an index was copied from another member.</summary>
    public void NoteCopy(long index)
    {
        CancellationTokenSource? due;
        lock (_gate)
        {
            _unverifiedIndex = Math.Max(_unverifiedIndex, index);
            _isCopy = true;
            (due, _due) = (_due, null);
        }

        due?.Cancel();
    }

    /// <summary>Notes that another member's comparison has found a difference at or before a revision.</summary>
    public void NoteDifference(long revision)
    {
        Volatile.Write(ref _disputedRevision, revision);
        CancellationTokenSource? due = null;
        lock (_gate)
        {
            // Two members in dispute would otherwise trigger each other's comparisons forever.
            if (_opponents.Count == 0)
            {
                _isCompared = false;
                (due, _due) = (_due, null);
            }
        }

        due?.Cancel();
    }

    /// <summary>Begins a comparison, which covers everything that was noted so far.</summary>
    /// <returns>A token that is cancelled when there is a new reason to compare.</returns>
    public CancellationToken BeginComparison()
    {
        lock (_gate)
        {
            _due = new CancellationTokenSource();
            return _due.Token;
        }
    }

    /// <summary>Notes that the comparison has verified the data, which settles all disputes.</summary>
    public void NoteVerified()
    {
        lock (_gate)
        {
            _opponents.Clear();
            _isCompared = true;
            if (_due is not null)
            {
                (_unverifiedIndex, _isCopy) = (0, false);
            }
        }
    }

    /// <summary>Notes a comparison that has not verified the data. Disputes with absent members remain.</summary>
    public void NoteCompared(IReadOnlyCollection<ulong> agreeing, IReadOnlyCollection<ulong> differing)
    {
        lock (_gate)
        {
            _opponents.ExceptWith(agreeing);
            _opponents.UnionWith(differing);
            _isCompared = true;
        }
    }
}
