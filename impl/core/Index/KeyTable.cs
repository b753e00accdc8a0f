using System.Runtime.CompilerServices;

namespace Vigil.Core;

/// <summary>Stores keys by ID, each with the IDs of its versions. <see cref="KeyTree"/> orders the keys.</summary>
/// <remarks>The ID of a removed key is reused. Guarded by the store's lock.</remarks>
internal sealed class KeyTable(StoreScale scale, MemoryTally memory)
{
    private readonly SlotPages<Page> _pages =
        new(scale.PageBits, previous => new Page(scale, previous, memory), memory);

    public VersionTable Versions { get; } = new(scale.PageBits, memory);

    /// <summary>Counts the memory of the index.</summary>
    public MemoryTally Memory => memory;

    /// <summary>Gets the key with an ID.</summary>
    public KeyIndex this[int id] => new(this, id);

    public bool Contains(int id) => _pages.IsAllocated(id);

    /// <summary>Adds a copy of a key, without versions.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public KeyIndex Add(ReadOnlySpan<byte> key)
    {
        var id = _pages.Allocate();
        _pages.PageOf(id).Keys.Append(_pages.SlotOf(id), key);
        return this[id];
    }

    /// <summary>Removes a key that has no versions.</summary>
    public void Remove(int id)
    {
        _pages.PageOf(id).Keys.RemoveFirst(_pages.SlotOf(id), KeyOf(id).Length);
        _pages.Free(id)?.Release();
    }

    /// <summary>Gets a key as a slice of its page. The slice stays valid, but keeps the whole page in memory.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Bytes KeyOf(int id)
    {
        var (array, start, length) = _pages.PageOf(id).Keys.Locate(_pages.SlotOf(id));
        return Bytes.Slice(array, start, length);
    }

    /// <summary>Gets the IDs of a key's versions. The span is valid until the table changes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<int> HistoryOf(int id) => _pages.PageOf(id).Histories[_pages.SlotOf(id)];

    /// <summary>Adds a version at the end of a key's history.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AppendVersion(int id, in KeyVersion version)
    {
        var versionId = Versions.Add(version);
        _pages.PageOf(id).Histories.Append(_pages.SlotOf(id), new ReadOnlySpan<int>(in versionId));
    }

    /// <summary>Removes versions from the start of a key's history.</summary>
    public void RemoveVersions(int id, int count)
    {
        foreach (var versionId in HistoryOf(id)[..count])
        {
            Versions.Remove(versionId);
        }

        _pages.PageOf(id).Histories.RemoveFirst(_pages.SlotOf(id), count);
    }

    private sealed class Page(StoreScale scale, Page? previous, MemoryTally memory)
    {
        /// <summary>Keys tend to have similar lengths, so the previous page predicts the size of this page.</summary>
        public PackedLists<byte> Keys { get; } =
            new(1 << scale.PageBits, scale.PackedBytes, expectedItems: previous?.Keys.PackedItems ?? 0, memory);

        public PackedLists<int> Histories { get; } =
            new(1 << scale.PageBits, scale.PackedVersions * sizeof(int), expectedItems: 1 << scale.PageBits, memory);

        public void Release()
        {
            Keys.Release();
            Histories.Release();
        }
    }
}
