using System.Runtime.CompilerServices;
using Vigil.Seams;

namespace Vigil.Core;

/// <summary>A fixed number of lists that share one array, so that a short list needs no object.</summary>
/// <remarks>
/// A list that changes moves to the end of the shared array. When the array is full or mostly unused, the lists are
/// copied to a new array. The page never overwrites an item, so a slice of a list stays valid. A long list gets its own
/// array, which bounds the cost of a change. Not thread-safe.
/// </remarks>
internal sealed class PackedLists<T>
    where T : unmanaged
{
    private const int ObjectBytes = 72;

    private readonly MemoryTally _memory;
    private readonly int _maxPackedLength;
    private readonly (int Start, int Length)[] _extents;
    private T[] _shared;
    private T[][] _ownArrays = [];

    /// <summary>The position in the shared array from which nothing has been written.</summary>
    private int _end;

    /// <param name="slots">The number of lists. Each list is empty at first.</param>
    /// <param name="packedBytes">The size above which a list gets its own array.</param>
    /// <param name="expectedItems">The initial capacity of the shared array.</param>
    /// <param name="memory">Counts the arrays until <see cref="Release"/>.</param>
    public PackedLists(int slots, int packedBytes, int expectedItems, MemoryTally memory)
    {
        (_memory, _maxPackedLength) = (memory, packedBytes / Unsafe.SizeOf<T>());
        (_extents, _shared) = (new (int, int)[slots], expectedItems == 0 ? [] : new T[expectedItems]);
        memory.Add(ObjectBytes + MemoryTally.SizeOf(_extents) + MemoryTally.SizeOf(_shared));
    }

    /// <summary>The number of items in the shared array that belong to a list.</summary>
    public int PackedItems { get; private set; }

    public Span<T> this[int slot]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            var (array, start, length) = Locate(slot);
            return new Span<T>(array, start, length);
        }
    }

    /// <summary>Gets the array that holds a list, and the position of the list.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public (T[] Array, int Start, int Length) Locate(int slot)
    {
        var (start, length) = _extents[slot];
        return (length > _maxPackedLength ? _ownArrays[slot] : _shared, start, length);
    }

    /// <summary>Adds items at the end of a list.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Append(int slot, ReadOnlySpan<T> items)
    {
        var (start, oldLength) = _extents[slot];
        var newLength = oldLength + items.Length;
        if (oldLength > _maxPackedLength && start + newLength <= _ownArrays[slot].Length)
        {
            _extents[slot].Length = newLength;
        }
        else if (newLength <= _maxPackedLength && start + oldLength == _end && start + newLength <= _shared.Length)
        {
            _extents[slot].Length = newLength;
            _end += items.Length;
            PackedItems += items.Length;
        }
        else
        {
            Move(slot, this[slot], newLength);
        }

        items.CopyTo(this[slot][oldLength..]);
    }

    /// <summary>Removes items from the start of a list.</summary>
    public void RemoveFirst(int slot, int count)
    {
        var kept = this[slot][count..];
        if (kept.Length > _maxPackedLength && kept.Length > _ownArrays[slot].Length / 2)
        {
            // Copying a long list at each step would take quadratic time.
            _extents[slot] = (_extents[slot].Start + count, kept.Length);
            return;
        }

        Move(slot, kept, kept.Length);
        if (_shared.Length > 2 * CapacityFor(PackedItems))
        {
            Repack(addedItems: 0);
        }
    }

    /// <summary>Subtracts the memory of the lists from its tally. They must not be used afterward.</summary>
    public void Release() => _memory.Add(
        -(ObjectBytes + MemoryTally.SizeOf(_extents) + MemoryTally.SizeOf(_shared) + MemoryTally.SizeOf(_ownArrays)
            + _ownArrays.Sum(MemoryTally.SizeOf)));

    /// <summary>Gives a list new space for <paramref name="length"/> items, and copies its first items there.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Move(int slot, ReadOnlySpan<T> kept, int length)
    {
        ref var extent = ref _extents[slot];
        if (extent.Length > _maxPackedLength)
        {
            Replace(ref _ownArrays[slot], []);
        }
        else
        {
            PackedItems -= extent.Length;
        }

        extent = default;
        if (length > _maxPackedLength)
        {
            if (_ownArrays.Length == 0)
            {
                Replace(ref _ownArrays, new T[_extents.Length][]);
            }

            Replace(ref _ownArrays[slot], LargeAllocation.NewArray<T>(length + (kept.Length / 2)));
        }
        else if (length > 0)
        {
            if (_end + length > _shared.Length)
            {
                Repack(length);
            }

            extent.Start = _end;
            _end += length;
            PackedItems += length;
        }

        extent.Length = length;
        kept.CopyTo(this[slot]);
    }

    /// <summary>Leaves room in proportion to the cost of repacking, which visits each item and each list.</summary>
    private int CapacityFor(int items) => items + ((items + _extents.Length) / 2);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Repack(int addedItems)
    {
        var packed = LargeAllocation.NewArray<T>(CapacityFor(PackedItems + addedItems));
        _end = 0;
        foreach (ref var extent in _extents.AsSpan())
        {
            if (extent.Length > 0 && extent.Length <= _maxPackedLength)
            {
                _shared.AsSpan(extent.Start, extent.Length).CopyTo(packed.AsSpan(_end));
                extent.Start = _end;
                _end += extent.Length;
            }
        }

        Replace(ref _shared, packed);
    }

    private void Replace<TItem>(ref TItem[] array, TItem[] replacement)
    {
        _memory.Add(MemoryTally.SizeOf(replacement) - MemoryTally.SizeOf(array));
        array = replacement;
    }
}
