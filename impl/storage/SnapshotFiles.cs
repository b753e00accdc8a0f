namespace Vigil.Storage;

/// <summary>Tracks the existing snapshots. Thread-safe.</summary>
internal sealed class SnapshotFiles
{
    private readonly object _lock = new();

    /// <summary>The durable snapshots in ascending order.</summary>
    private readonly SortedSet<(long Index, long Term)> _whole = [];

    /// <summary>The corrupt snapshots; they are deleted together with older ones.</summary>
    private readonly SortedSet<(long Index, long Term)> _damaged = [];

    /// <summary>The latest snapshot; null if there is none.</summary>
    public (long Index, long Term)? Latest
    {
        get
        {
            lock (_lock)
            {
                return _whole.Count > 0 ? _whole.Max : null;
            }
        }
    }

    public void Add(long index, long term)
    {
        lock (_lock)
        {
            _damaged.Remove((index, term));
            _whole.Add((index, term));
        }
    }

    public void AddDamaged(long index, long term)
    {
        lock (_lock)
        {
            _damaged.Add((index, term));
        }
    }

    /// <summary>Removes all snapshots before the latest, and returns them for deletion.</summary>
    public IReadOnlyList<(long Index, long Term)> TakeOlder()
    {
        lock (_lock)
        {
            if (_whole.Count == 0)
            {
                return [];
            }

            var latest = _whole.Max;
            (long, long)[] older =
            [
                .. _whole.Where(place => place != latest),
                .. _damaged.Where(place => place.Index < latest.Index),
            ];
            foreach (var place in older)
            {
                _whole.Remove(place);
                _damaged.Remove(place);
            }

            return older;
        }
    }
}
