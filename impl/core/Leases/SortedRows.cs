using System.Collections;
using System.Runtime.InteropServices;

namespace Vigil.Core;

/// <summary>A sorted set of small rows that needs no object for a row, and no large array. Not thread-safe.</summary>
/// <remarks>
/// The rows are in blocks. A block grows and shrinks with its rows, so the set holds little spare memory. Each method
/// takes a key that compares itself with a row. All keys must agree on the order of the rows.
/// </remarks>
/// <param name="scale">A block has at most as many rows as a page of the index.</param>
internal class SortedRows<T>(StoreScale scale) : IReadOnlyCollection<T>
    where T : struct
{
    /// <summary>The least number of rows by which a block grows.</summary>
    private const int SpareRows = 4;

    private readonly int _maxRows = 1 << scale.PageBits;

    /// <summary>The blocks in order. No block is empty.</summary>
    private readonly List<Block> _blocks = [];
    private long _blockBytes;

    public int Count { get; private set; }

    /// <summary>The memory that the set holds.</summary>
    public long MemoryBytes => _blockBytes + MemoryTally.SizeOfArray<Block>(_blocks.Capacity);

    /// <summary>The lowest row; null if there is none.</summary>
    public T? Min => Count > 0 ? _blocks[0].Rows[0] : null;

    /// <summary>Finds the row with a key; null if there is none.</summary>
    public T? Find<TKey>(TKey key)
        where TKey : struct, IComparable<T> =>
        Locate(key) is (var number, >= 0 and var place) ? _blocks[number].Rows[place] : null;

    /// <summary>Finds the first row that is not below a key; null if there is none.</summary>
    public T? FindFrom<TKey>(TKey key)
        where TKey : struct, IComparable<T> =>
        Seek(key) is var (number, place) && number < _blocks.Count ? _blocks[number].Rows[place] : null;

    /// <summary>Enumerates the rows that are not below a key. The set must not change meanwhile.</summary>
    public IEnumerable<T> From<TKey>(TKey key)
        where TKey : struct, IComparable<T> => Enumerate(Seek(key));

    /// <summary>Adds or replaces the row with a key, and returns the replaced row.</summary>
    public T? Set<TKey>(TKey key, T row)
        where TKey : struct, IComparable<T>
    {
        var (number, place) = Locate(key);
        if (place < 0)
        {
            Insert(number, ~place, row);
            return null;
        }

        var replaced = _blocks[number].Rows[place];
        _blocks[number].Rows[place] = row;
        return replaced;
    }

    /// <summary>Removes the row with a key, and returns it; null if there is none.</summary>
    public T? Remove<TKey>(TKey key)
        where TKey : struct, IComparable<T>
    {
        var (number, place) = Locate(key);
        if (place < 0)
        {
            return null;
        }

        var rows = _blocks[number].Span;
        var removed = rows[place];
        rows[(place + 1)..].CopyTo(rows[place..]);
        Truncate(number, rows.Length - 1);
        return removed;
    }

    /// <summary>Removes the rows that match a condition.</summary>
    public void RemoveAll(Predicate<T> match)
    {
        for (var number = _blocks.Count - 1; number >= 0; number--)
        {
            var rows = _blocks[number].Span;
            var kept = 0;
            foreach (var row in rows)
            {
                rows[kept] = row;
                kept += match(row) ? 0 : 1;
            }

            Truncate(number, kept);
        }
    }

    public void Clear()
    {
        _blocks.Clear();
        (_blocks.Capacity, _blockBytes, Count) = (0, 0, 0);
    }

    /// <summary>Enumerates the rows in order. The set must not change meanwhile.</summary>
    public IEnumerator<T> GetEnumerator() => Enumerate((0, 0)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private IEnumerable<T> Enumerate((int Number, int Place) start)
    {
        for (var (number, place) = start; number < _blocks.Count; (number, place) = (number + 1, 0))
        {
            for (; place < _blocks[number].Count; place++)
            {
                yield return _blocks[number].Rows[place];
            }
        }
    }

    /// <summary>Finds the block of a key, and its place. For a missing key, returns the place's complement.</summary>
    private (int Number, int Place) Locate<TKey>(TKey key)
        where TKey : struct, IComparable<T>
    {
        int low = 1, high = _blocks.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = key.CompareTo(_blocks[middle].Rows[0]) >= 0 ? (middle + 1, high) : (low, middle);
        }

        return (low - 1, Count == 0 ? ~0 : _blocks[low - 1].Span.BinarySearch(key));
    }

    /// <summary>The position of the first row that is not below a key; after the last block if there is none.</summary>
    private (int Number, int Place) Seek<TKey>(TKey key)
        where TKey : struct, IComparable<T>
    {
        var (number, place) = Locate(key);
        place = place < 0 ? ~place : place;
        return Count > 0 && place == _blocks[number].Count ? (number + 1, 0) : (number, place);
    }

    private void Insert(int number, int place, T row)
    {
        if (Count == 0)
        {
            _blocks.Add(new Block([], 0));
        }
        else if (_blocks[number].Count == _maxRows)
        {
            // Rows that arrive in order leave full blocks behind.
            var kept = place == _maxRows && number == _blocks.Count - 1 ? _maxRows : _maxRows / 2;
            Split(number, kept);
            (number, place) = place < kept ? (number, place) : (number + 1, place - kept);
        }

        ref var block = ref CollectionsMarshal.AsSpan(_blocks)[number];
        if (block.Count == block.Rows.Length)
        {
            Resize(ref block, Math.Min(_maxRows, block.Count + (block.Count / 8) + SpareRows));
        }

        Array.Copy(block.Rows, place, block.Rows, place + 1, block.Count - place);
        block.Rows[place] = row;
        block.Count++;
        Count++;
    }

    private void Split(int number, int kept)
    {
        ref var block = ref CollectionsMarshal.AsSpan(_blocks)[number];
        var moved = block.Span[kept..].ToArray();
        block.Count = kept;
        Resize(ref block, kept);
        _blockBytes += MemoryTally.SizeOf(moved);
        _blocks.Insert(number + 1, new Block(moved, moved.Length));
    }

    /// <summary>Drops the rows at the end of a block, and frees the memory if it is worth a copy.</summary>
    private void Truncate(int number, int kept)
    {
        ref var block = ref CollectionsMarshal.AsSpan(_blocks)[number];
        Count -= block.Count - kept;
        block.Count = kept;
        if (kept == 0)
        {
            _blockBytes -= MemoryTally.SizeOf(block.Rows);
            _blocks.RemoveAt(number);
            _blocks.Capacity = _blocks.Count <= _blocks.Capacity / 4 ? _blocks.Count : _blocks.Capacity;
        }
        else if (kept + (kept / 4) + SpareRows < block.Rows.Length)
        {
            Resize(ref block, kept);
        }
    }

    private void Resize(ref Block block, int capacity)
    {
        _blockBytes += MemoryTally.SizeOfArray<T>(capacity) - MemoryTally.SizeOf(block.Rows);
        Array.Resize(ref block.Rows, capacity);
    }

    private struct Block(T[] rows, int count)
    {
        public T[] Rows = rows;
        public int Count = count;

        public readonly Span<T> Span => Rows.AsSpan(0, Count);
    }
}
