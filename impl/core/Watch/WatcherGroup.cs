namespace Vigil.Core;

/// <summary>
/// The synced watchers by the keys that they watch: a hash table for single keys, and an interval tree for ranges.
/// </summary>
/// <remarks>
/// The cost of a write depends on the number of matching watchers, not of all watchers. Watchers of the same range
/// are notified in the order in which they were added. Guarded by the store's lock. Source: etcd
/// <c>watcher_group.go</c>.
/// </remarks>
internal sealed class WatcherGroup(int tableFrom)
{
    private readonly Dictionary<Bytes, WatcherSet> _byKey = [];
    private readonly IntervalTree<WatcherSet> _byRange = new(() => new WatcherSet(tableFrom));
    private readonly List<WatcherSet> _matches = [];

    /// <summary>The number of watchers in the group.</summary>
    public int Count { get; private set; }

    public void Add(Watcher watcher)
    {
        var range = watcher.Options.Range;
        if (!range.IsSingle)
        {
            _byRange.FindOrAdd(range).Add(watcher);
        }
        else if (_byKey.TryGetValue(range.Key, out var set))
        {
            set.Add(watcher);
        }
        else
        {
            set = new WatcherSet(tableFrom);
            set.Add(watcher);
            _byKey.Add(range.Key, set);
        }

        Count++;
    }

    public void Remove(Watcher watcher)
    {
        var range = watcher.Options.Range;
        if (range.IsSingle)
        {
            if (_byKey.TryGetValue(range.Key, out var set) && set.Remove(watcher))
            {
                Count--;
                if (set.Count == 0)
                {
                    _byKey.Remove(range.Key);
                }
            }
        }
        else if (_byRange.Find(range) is { } set && set.Remove(watcher))
        {
            Count--;
            if (set.Count == 0)
            {
                _byRange.Remove(range);
            }
        }
    }

    /// <summary>Finds the sets of watchers that watch <paramref name="key"/>. Valid until the next call.</summary>
    public List<WatcherSet> Matching(Bytes key)
    {
        _matches.Clear();
        if (_byKey.TryGetValue(key, out var exact))
        {
            _matches.Add(exact);
        }

        if (_byRange.Count > 0)
        {
            _byRange.Stab(key, _matches);
        }

        return _matches;
    }
}

/// <summary>
/// The watchers of one range, in the order in which they were added; allows fast iteration and removal.
/// </summary>
/// <param name="tableFrom">
/// The number of watchers from which on they are found by a hash table instead of a linear search.
/// </param>
internal sealed class WatcherSet(int tableFrom)
{
    private readonly List<Watcher?> _items = new(1);
    private Dictionary<Watcher, int>? _places;

    public int Count { get; private set; }

    /// <summary>The number of slots, including empty ones.</summary>
    public int Length => _items.Count;

    /// <summary>The watcher in a slot; null if it was removed.</summary>
    public Watcher? this[int place] => _items[place];

    public void Add(Watcher watcher)
    {
        _places?.Add(watcher, _items.Count);
        _items.Add(watcher);
        Count++;
    }

    public bool Remove(Watcher watcher)
    {
        var place = PlaceOf(watcher);
        if (place < 0)
        {
            return false;
        }

        _items[place] = null;
        _places?.Remove(watcher);
        Count--;
        if (_items.Count > 2 * tableFrom && Count < _items.Count / 2)
        {
            _items.RemoveAll(item => item is null);
            _items.TrimExcess();
            _places = null;
        }

        return true;
    }

    private int PlaceOf(Watcher watcher)
    {
        if (_items.Count < tableFrom)
        {
            return _items.IndexOf(watcher);
        }

        if (_places is null)
        {
            _places = [];
            for (var i = 0; i < _items.Count; i++)
            {
                if (_items[i] is { } item)
                {
                    _places.Add(item, i);
                }
            }
        }

        return _places.GetValueOrDefault(watcher, -1);
    }
}
