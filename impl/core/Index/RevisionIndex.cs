using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Vigil.Seams;

namespace Vigil.Core;

/// <summary>
/// The keys that each revision since the compacted one has changed. Watchers that are behind are served from it.
/// </summary>
/// <remarks>
/// A revision is found by index, without a search. Compacted revisions are freed a chunk at a time. Guarded by the
/// store's lock.
/// </remarks>
/// <param name="first">The first revision that will be appended.</param>
/// <param name="scale">The sizes of the chunks.</param>
/// <param name="memory">Counts the chunks.</param>
internal sealed class RevisionIndex(long first, StoreScale scale, MemoryTally memory)
{
    private readonly List<Chunk> _chunks = [];
    private long _chunksFirst = first;

    /// <summary>Consecutive staged changes of one revision. Adding them together saves allocations.</summary>
    private readonly List<KeyChange> _run = [];
    private long _runRevision;

    /// <summary>The first revision in the index, inclusive.</summary>
    public long First { get; private set; } = first;

    /// <summary>The next revision to append.</summary>
    public long Next { get; private set; } = first;

    /// <summary>The changes of a revision in the order of their sub-revisions.</summary>
    public ReadOnlySpan<KeyChange> this[long revision]
    {
        get
        {
            Invariant.Holds(revision >= First && revision < Next, "The revision is not in the index.");
            return ChunkOf(revision, out var slot).Changes[slot];
        }
    }

    /// <summary>Appends the next revision, with a copy of its changes.</summary>
    public void Append(ReadOnlySpan<KeyChange> changes)
    {
        Invariant.Holds(!changes.IsEmpty, "A revision without changes was appended.");
        ChunkOf(Next, out var slot).Changes.Append(slot, changes);
        AppendStaged();
    }

    /// <summary>Adds a change to a revision that is not appended yet. Changes can be staged in any order.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Stage(long revision, KeyChange change)
    {
        if (revision != _runRevision || _run.Count == scale.HistoryChunk)
        {
            EndRun();
        }

        _runRevision = revision;
        _run.Add(change);
    }

    /// <summary>Appends the next revision with the changes that were staged for it, and returns their number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int AppendStaged()
    {
        EndRun();
        var chunk = ChunkOf(Next, out var slot);
        var changes = chunk.Changes[slot];
        for (var i = 1; i < changes.Length; i++)
        {
            if (changes[i - 1].Sub > changes[i].Sub)
            {
                changes.Sort(static (left, right) => left.Sub.CompareTo(right.Sub));
            }
        }

        chunk.Totals[slot] = TotalAt(Next - 1) + changes.Length;
        Next++;
        return changes.Length;
    }

    /// <summary>The number of changes after <paramref name="revision"/>.</summary>
    public long CountAfter(long revision) => revision + 1 >= Next ? 0 : TotalAt(Next - 1) - TotalAt(revision);

    /// <summary>Removes all revisions below <paramref name="revision"/>.</summary>
    public void TrimBefore(long revision)
    {
        Invariant.Holds(revision >= First && revision <= Next, "The revision to trim at is not in the index.");
        var whole = (int)((revision - _chunksFirst) / scale.HistoryChunk);
        foreach (var chunk in CollectionsMarshal.AsSpan(_chunks)[..whole])
        {
            chunk.Changes.Release();
            memory.Add(-MemoryTally.SizeOf(chunk.Totals));
        }

        _chunks.RemoveRange(0, whole);
        _chunksFirst += (long)whole * scale.HistoryChunk;
        for (First = Math.Max(First, _chunksFirst); First < revision; First++)
        {
            ChunkOf(First, out var slot).Changes.RemoveFirst(slot, this[First].Length);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void EndRun()
    {
        if (_run.Count > 0)
        {
            ChunkOf(_runRevision, out var slot).Changes.Append(slot, CollectionsMarshal.AsSpan(_run));
            _run.Clear();
            _runRevision = 0;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private long TotalAt(long revision) => revision < First ? 0 : ChunkOf(revision, out var slot).Totals[slot];

    /// <summary>Gets the chunk of a revision, and adds the chunk if it is missing.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Chunk ChunkOf(long revision, out int slot)
    {
        (var number, slot) = Math.DivRem((int)(revision - _chunksFirst), scale.HistoryChunk);
        while (number >= _chunks.Count)
        {
            _chunks.Add(new Chunk(scale, memory));
            memory.Add(MemoryTally.SizeOf(_chunks[^1].Totals));
        }

        return _chunks[number];
    }

    /// <summary>A change of a revision.</summary>
    /// <param name="KeyId">
    /// The key in the <see cref="KeyTable"/>. After the revision is compacted, the ID may be free or name another key.
    /// </param>
    /// <param name="Sub">See <see cref="Revision.Sub"/>.</param>
    internal readonly record struct KeyChange(int KeyId, int Sub);

    private sealed class Chunk(StoreScale scale, MemoryTally memory)
    {
        public PackedLists<KeyChange> Changes { get; } =
            new(scale.HistoryChunk, scale.PackedBytes, expectedItems: scale.HistoryChunk, memory);

        /// <summary>The number of changes up to each revision, including the changes that were removed.</summary>
        public long[] Totals { get; } = new long[scale.HistoryChunk];
    }
}
