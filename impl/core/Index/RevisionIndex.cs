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
internal sealed class RevisionIndex
{
    private readonly StoreScale _scale;
    private readonly MemoryTally _memory;
    private readonly List<Chunk> _chunks = [];

    /// <summary>The epochs that follow skipped revisions, which take no place in the chunks.</summary>
    private Epoch[] _skips;

    /// <summary>The place at which the first chunk begins.</summary>
    private long _chunksFirst;

    /// <summary>Consecutive staged changes of one revision. Adding them together saves allocations.</summary>
    private readonly List<KeyChange> _run = [];
    private long _runRevision;

    /// <param name="first">The first revision that will be appended.</param>
    /// <param name="skips">The epochs that follow skipped revisions.</param>
    /// <param name="scale">The sizes of the chunks.</param>
    /// <param name="memory">Counts the chunks.</param>
    public RevisionIndex(long first, IEnumerable<Epoch> skips, StoreScale scale, MemoryTally memory)
    {
        (_scale, _memory, _skips) = (scale, memory, [.. skips]);
        First = Next = AtOrAfter(first);
        _chunksFirst = PlaceOf(First);
    }

    /// <summary>The first revision in the index, inclusive.</summary>
    public long First { get; private set; }

    /// <summary>The next revision to append.</summary>
    public long Next { get; private set; }

    /// <summary>The changes of a revision in the order of their sub-revisions.</summary>
    public ReadOnlySpan<KeyChange> this[long revision]
    {
        get
        {
            Invariant.Holds(revision >= First && revision < Next, "The revision is not in the index.");
            return AtOrAfter(revision) == revision ? ChunkOf(revision, out var slot).Changes[slot] : [];
        }
    }

    /// <summary>Returns a revision, or the next existing one if it was skipped. Loops must advance by it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long AtOrAfter(long revision)
    {
        foreach (var skip in _skips)
        {
            revision = revision > skip.Previous && revision < skip.First ? skip.First : revision;
        }

        return revision;
    }

    /// <summary>The number of revisions from the first one up to a revision, without the skipped ones.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long CountBefore(long revision) => PlaceOf(revision) - PlaceOf(First);

    /// <summary>Whether a revision follows skipped revisions, and so has no changes.</summary>
    public bool FollowsSkip(long revision) => AtOrAfter(revision - 1) == revision;

    /// <summary>Skips revisions, and appends the first revision of an epoch.</summary>
    public void Skip(Epoch epoch)
    {
        _skips = [.. _skips, epoch];
        (First, Next) = (AtOrAfter(First), AtOrAfter(Next));
        AppendStaged();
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
        if (revision != _runRevision || _run.Count == _scale.HistoryChunk)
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
        Next = AtOrAfter(Next + 1);
        return changes.Length;
    }

    /// <summary>The number of changes after <paramref name="revision"/>.</summary>
    public long CountAfter(long revision) => revision + 1 >= Next ? 0 : TotalAt(Next - 1) - TotalAt(revision);

    /// <summary>Removes all revisions below <paramref name="revision"/>.</summary>
    public void TrimBefore(long revision)
    {
        revision = AtOrAfter(revision);
        Invariant.Holds(revision >= First && revision <= Next, "The revision to trim at is not in the index.");
        var whole = (int)((PlaceOf(revision) - _chunksFirst) / _scale.HistoryChunk);
        foreach (var chunk in CollectionsMarshal.AsSpan(_chunks)[..whole])
        {
            chunk.Changes.Release();
            _memory.Add(-MemoryTally.SizeOf(chunk.Totals));
        }

        _chunks.RemoveRange(0, whole);
        _chunksFirst += (long)whole * _scale.HistoryChunk;
        for (var place = Math.Max(PlaceOf(First), _chunksFirst); place < PlaceOf(revision); place++)
        {
            var changes = ChunkAt(place, out var slot).Changes;
            changes.RemoveFirst(slot, changes[slot].Length);
        }

        First = revision;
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

    /// <summary>Numbers the revisions without gaps. A skipped revision has the place of the one before.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private long PlaceOf(long revision)
    {
        var place = revision;
        foreach (var skip in _skips)
        {
            place -= Math.Clamp(revision, skip.Previous, skip.First - 1) - skip.Previous;
        }

        return place;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Chunk ChunkOf(long revision, out int slot) => ChunkAt(PlaceOf(revision), out slot);

    /// <summary>Gets the chunk of a place, and adds the chunk if it is missing.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Chunk ChunkAt(long place, out int slot)
    {
        (var number, slot) = Math.DivRem((int)(place - _chunksFirst), _scale.HistoryChunk);
        while (number >= _chunks.Count)
        {
            _chunks.Add(new Chunk(_scale, _memory));
            _memory.Add(MemoryTally.SizeOf(_chunks[^1].Totals));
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
