using System.Runtime.CompilerServices;
using Vigil.Seams;

namespace Vigil.Core;

/// <summary>Allocates IDs. Each ID names a slot of a page, and a page exists while it has an allocated slot.</summary>
/// <remarks>The lowest free ID is allocated first, so the last pages drain when a store shrinks.</remarks>
/// <param name="pageBits">See <see cref="StoreScale.PageBits"/>.</param>
/// <param name="createPage">Creates an empty page. The argument is the preceding page, if there is one.</param>
/// <param name="memory">Counts the state of the slots. A page counts its own memory.</param>
internal sealed class SlotPages<TPage>(int pageBits, Func<TPage?, TPage> createPage, MemoryTally memory)
    where TPage : class
{
    /// <summary>The memory of a node of <see cref="_withRoom"/>.</summary>
    private const int NodeBytes = 40;

    /// <summary>The pages with free slots, in addition to <see cref="_current"/>.</summary>
    private readonly SortedSet<int> _withRoom = [];
    private Entry[] _pages = new Entry[1];
    private int _pageCount = 1;

    /// <summary>The first page that has a free slot.</summary>
    private int _current;

    /// <summary>Gets the page of an allocated ID.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public TPage PageOf(int id) => _pages[id >> pageBits].Page ?? throw Invariant.Unreachable("The ID is free.");

    /// <summary>Gets the position of an ID in its page.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int SlotOf(int id) => id & ((1 << pageBits) - 1);

    public bool IsAllocated(int id) => _pages[id >> pageBits] is { Count: > 0 } entry && entry.IsUsed[SlotOf(id)];

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int Allocate()
    {
        ref var entry = ref _pages[_current];
        if (entry.Count == 0)
        {
            entry.Page = createPage(_current == 0 ? null : _pages[_current - 1].Page);
            entry.IsUsed = new bool[1 << pageBits];
            memory.Add(MemoryTally.SizeOf(entry.IsUsed));
        }

        while (entry.IsUsed[entry.FirstFree])
        {
            entry.FirstFree++;
        }

        entry.IsUsed[entry.FirstFree] = true;
        var id = (_current * entry.IsUsed.Length) + entry.FirstFree;
        if (++entry.Count == entry.IsUsed.Length)
        {
            FindRoom();
        }

        return id;
    }

    /// <summary>Frees an ID. Returns its page if that page is now empty and has been dropped.</summary>
    public TPage? Free(int id)
    {
        var (number, slot) = (id >> pageBits, SlotOf(id));
        ref var entry = ref _pages[number];
        if (entry.Count == entry.IsUsed.Length)
        {
            _withRoom.Add(Math.Max(_current, number));
            memory.Add(NodeBytes);
            _current = Math.Min(_current, number);
        }

        entry.IsUsed[slot] = false;
        entry.FirstFree = Math.Min(entry.FirstFree, slot);
        if (--entry.Count > 0)
        {
            return null;
        }

        var dropped = entry.Page;
        memory.Add(-MemoryTally.SizeOf(entry.IsUsed));
        entry = default;
        return dropped;
    }

    private void FindRoom()
    {
        _current = _withRoom.Count > 0 ? _withRoom.Min : _pageCount++;
        memory.Add(_withRoom.Remove(_current) ? -NodeBytes : 0);
        if (_current == _pages.Length)
        {
            memory.Add(MemoryTally.SizeOfArray<Entry>(2 * _pages.Length) - MemoryTally.SizeOf(_pages));
            Array.Resize(ref _pages, 2 * _pages.Length);
        }
    }

    /// <summary>A page and the state of its slots. The default value stands for a page that doesn't exist.</summary>
    private struct Entry
    {
        public TPage? Page;
        public bool[] IsUsed;
        public int Count;

        /// <summary>All slots before this slot are allocated.</summary>
        public int FirstFree;
    }
}
