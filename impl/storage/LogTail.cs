using Vigil.Raft;

namespace Vigil.Storage;

/// <summary>The log during recovery, as it results from replaying the segments.</summary>
internal sealed class LogTail
{
    private readonly List<Entry> _entries = [];

    public LogTail(SegmentHeader first)
    {
        First = first.FirstIndex;
        PreviousTerm = first.PreviousTerm;
        HardState = first.HardState;
    }

    public IReadOnlyList<Entry> Entries => _entries;

    /// <summary>The index up to which entries are discarded, because a snapshot covers them.</summary>
    public long Covered { get; init; }

    public HardState HardState { get; private set; }

    /// <summary>The index of the first entry, or of the next one if there are none.</summary>
    public long First { get; private set; }

    /// <summary>The term of the entry before the first one; 0 if there is none or it is unknown.</summary>
    public long PreviousTerm { get; private set; }

    /// <summary>The index of the last entry; <see cref="First"/> - 1 if there are none.</summary>
    public long Last => First + _entries.Count - 1;

    public long LastTerm => _entries.Count > 0 ? _entries[^1].Term : PreviousTerm;

    /// <summary>Gets the term of an entry; null if it is unknown.</summary>
    public long? TermAt(long index) =>
        index >= First && index <= Last ? _entries[(int)(index - First)].Term
        : index == First - 1 && PreviousTerm > 0 ? PreviousTerm
        : null;

    /// <summary>Continues with the next segment; returns false if it doesn't begin where the log ends.</summary>
    public bool Follow(SegmentHeader next)
    {
        if (next.FirstIndex != Last + 1)
        {
            return false;
        }

        HardState = next.HardState;
        return true;
    }

    /// <summary>Replays a frame; returns false if it would leave a gap.</summary>
    public bool Take(BatchFrame frame)
    {
        HardState = frame.HardState ?? HardState;
        return frame.Entry is not { } entry || Take(entry);
    }

    private bool Take(Entry entry)
    {
        if (entry.Index > Last + 1 || entry.Index < 1)
        {
            return false;
        }

        if (entry.Index <= Covered)
        {
            _entries.Clear();
            (First, PreviousTerm) = (entry.Index + 1, entry.Term);
            return true;
        }

        if (entry.Index < First)
        {
            // The earlier entries were in deleted segments, and are covered by a snapshot.
            _entries.Clear();
            (First, PreviousTerm) = (entry.Index, 0);
        }

        var at = (int)(entry.Index - First);

        _entries.RemoveRange(at, _entries.Count - at);
        _entries.Add(entry);
        return true;
    }
}
