using System.Runtime.InteropServices;

namespace Vigil.Core;

/// <summary>Sorts the versions of a range by a target other than the key. Equal targets stay in key order.</summary>
/// <remarks>
/// A limited request keeps at most twice its limit: the sorter then drops the worse half. Use it outside the store's
/// lock, because it may read values.
/// </remarks>
internal sealed class EntrySorter(RangeOp op)
{
    /// <summary>The memory of a <see cref="Rank"/>.</summary>
    private const int RankBytes = 32;

    private readonly List<IndexEntry> _entries = [];
    private readonly List<Rank> _ranks = [];
    private readonly int _limit = op.Limit is > 0 and < int.MaxValue ? (int)op.Limit : int.MaxValue;
    private readonly int _direction = op.SortOrder == SortOrder.Descend ? -1 : 1;

    /// <summary>The last rank within the limit, after the first versions have been dropped.</summary>
    private Rank? _cutoff;
    private int _added;
    private (long Total, long Largest) _addedBytes;

    /// <summary>The memory that was counted for the values to sort by. The response then takes its place.</summary>
    public long CountedBytes { get; private set; }

    /// <summary>Makes room for further versions, unless the memory is in use.</summary>
    public bool TryGrow(int count, AnswerSize size)
    {
        // The count of the values includes their places in the lists.
        if (op.SortTarget == SortTarget.Value || Math.Min(2L * _limit, _entries.Count + count) <= _entries.Capacity)
        {
            return true;
        }

        var wanted = Math.Min(2L * _limit, (2L * _entries.Count) + count);
        var capacity = size.TryGrow(_entries.Capacity, wanted, IndexEntry.ListedBytes + RankBytes);
        _entries.Capacity = _ranks.Capacity = capacity ?? _entries.Capacity;
        return capacity is not null;
    }

    /// <summary>Adds the next versions in key order.</summary>
    /// <exception cref="InsufficientMemoryException">The versions to keep exceed <paramref name="size"/>.</exception>
    public void Add(ReadOnlySpan<IndexEntry> entries, ValueReader reader, AnswerSize size)
    {
        var isByValue = op.SortTarget == SortTarget.Value;
        if (isByValue && !TryCountValues(entries, size))
        {
            return;
        }

        foreach (ref readonly var entry in entries)
        {
            var value = isByValue ? reader.Borrow(entry) : default;
            var rank = new Rank(NumberOf(entry.Version), value, _added++, _direction);
            if (_cutoff is not { } cutoff || rank.CompareTo(cutoff) < 0)
            {
                _entries.Add(entry);
                _ranks.Add(rank with { Value = reader.Retain(value) });
            }

            if (_entries.Count == 2L * _limit)
            {
                Sort();
            }
        }

        size.Check(((long)_entries.Count * IndexEntry.OverheadBytes) - CountedBytes);
    }

    /// <summary>Sorts the versions so far, and returns the versions within the limit.</summary>
    public List<IndexEntry> Sort()
    {
        CollectionsMarshal.AsSpan(_ranks).Sort(CollectionsMarshal.AsSpan(_entries));
        if (_entries.Count > _limit)
        {
            CollectionsMarshal.SetCount(_entries, _limit);
            CollectionsMarshal.SetCount(_ranks, _limit);
            _cutoff = _ranks[^1];
        }

        return _entries;
    }

    /// <summary>Counts an upper bound for the values to keep. The bound is known without reading a value.</summary>
    private bool TryCountValues(ReadOnlySpan<IndexEntry> entries, AnswerSize size)
    {
        foreach (ref readonly var entry in entries)
        {
            _addedBytes = (_addedBytes.Total + entry.KeptBytes, Math.Max(_addedBytes.Largest, entry.KeptBytes));
        }

        var countedBefore = CountedBytes;
        CountedBytes = Math.Min(_addedBytes.Total, 2L * _limit * _addedBytes.Largest);
        return size.TryAdd(CountedBytes - countedBefore);
    }

    private long NumberOf(in KeyVersion version) => op.SortTarget switch
    {
        SortTarget.Version => version.Number,
        SortTarget.Create => version.CreateRevision,
        SortTarget.Mod => version.ModRevision,
        _ => 0,
    };

    /// <summary>The sort target of a version, which is a number or a value, and its place in key order.</summary>
    private readonly record struct Rank(long Number, Bytes Value, int Place, int Direction) : IComparable<Rank>
    {
        public int CompareTo(Rank other)
        {
            var order = Number != other.Number ? Number.CompareTo(other.Number) : Value.CompareTo(other.Value);
            return order != 0 ? Direction * order : Place.CompareTo(other.Place);
        }
    }
}
