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
    private readonly List<Slot[]> _chunks = [];
    private long _chunksFirst;

    private readonly int _chunkLength;

    /// <summary>Creates an empty index.</summary>
    /// <param name="first">The first revision that will be appended.</param>
    /// <param name="chunkLength">The number of revisions in a chunk. At least 1.</param>
    public RevisionIndex(long first, int chunkLength)
    {
        _chunkLength = chunkLength;
        First = first;
        Next = first;
        _chunksFirst = first;
    }

    /// <summary>The first revision in the index, inclusive.</summary>
    public long First { get; private set; }

    /// <summary>The next revision to append.</summary>
    public long Next { get; private set; }

    /// <summary>The changes of a revision in the order of their sub-revisions.</summary>
    public ReadOnlySpan<Change> this[long revision]
    {
        get
        {
            Invariant.Holds(revision >= First && revision < Next, "The revision is not in the index.");
            ref var slot = ref SlotOf(revision);
            return slot.Many is { } many ? many : MemoryMarshal.CreateReadOnlySpan(ref slot.One, 1);
        }
    }

    /// <summary>Appends the next revision.</summary>
    /// <param name="changes">
    /// Copied. Empty only for the first revision, if it was compacted and none of its changes remain.
    /// </param>
    public void Append(ReadOnlySpan<Change> changes)
    {
        Invariant.Holds(!changes.IsEmpty || Next == First, "A revision without changes was appended.");
        if (Next - _chunksFirst == (long)_chunks.Count * _chunkLength)
        {
            _chunks.Add(new Slot[_chunkLength]);
        }

        ref var slot = ref SlotOf(Next);
        slot.Many = changes.Length == 1 ? null : changes.ToArray();
        if (slot.Many is null)
        {
            slot.One = changes[0];
        }

        slot.Total = (Next == First ? 0 : SlotOf(Next - 1).Total) + changes.Length;
        Next++;
    }

    /// <summary>The number of changes after <paramref name="revision"/>.</summary>
    public long CountAfter(long revision) => revision + 1 >= Next ? 0
        : SlotOf(Next - 1).Total - (revision < First ? 0 : SlotOf(revision).Total);

    /// <summary>Removes all revisions below <paramref name="revision"/>.</summary>
    public void TrimBefore(long revision)
    {
        Invariant.Holds(revision >= First && revision <= Next, "The revision to trim at is not in the index.");
        var whole = (int)((revision - _chunksFirst) / _chunkLength);
        if (whole > 0)
        {
            _chunks.RemoveRange(0, whole);
            _chunksFirst += (long)whole * _chunkLength;
        }

        var stop = revision - _chunksFirst;
        if (stop > 0)
        {
            Array.Clear(_chunks[0], 0, (int)stop);
        }

        First = revision;
    }

    private ref Slot SlotOf(long revision)
    {
        var place = revision - _chunksFirst;
        return ref _chunks[(int)(place / _chunkLength)][place % _chunkLength];
    }

    /// <summary>A change of a revision.</summary>
    /// <param name="Index">The key; it has the version as long as the revision is not compacted.</param>
    /// <param name="Sub">See <see cref="Revision.Sub"/>.</param>
    internal readonly record struct Change(KeyIndex Index, int Sub);

    private struct Slot
    {
        public Change One;
        public Change[]? Many;

        /// <summary>The number of changes in the index up to this revision, with those that were removed.</summary>
        public long Total;
    }
}
