using Vigil.Raft;

namespace Vigil.Storage;

/// <summary>The log during recovery, as it results from replaying the segments.</summary>
internal sealed class LogTail
{
    /// <summary>The memory of a recovered entry beyond its size: the object, and its place in the lists.</summary>
    private const int EntryBytes = 128;

    private readonly List<Entry> _entries = [];

    /// <summary>At least the memory of the entries that the snapshot covers.</summary>
    private long _coveredBytes;

    public LogTail(SegmentHeader first)
    {
        First = first.FirstIndex;
        PreviousTerm = first.PreviousTerm;
        HardState = first.HardState;
    }

    public IReadOnlyList<Entry> Entries => _entries;

    /// <summary>The index of the latest snapshot, and the memory for the entries that it covers.</summary>
    public (long Index, long MaxBytes) Covered { get; init; }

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

    private static long MemoryOf(Entry entry) => entry.Size + EntryBytes;

    private bool Take(Entry entry)
    {
        if (entry.Index > Last + 1 || entry.Index < 1)
        {
            return false;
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
        if (entry.Index <= Covered.Index && (_coveredBytes += MemoryOf(entry)) > Covered.MaxBytes)
        {
            DropOldest();
        }

        return true;
    }

    /// <summary>Keeps the newest entries that fit into half of the memory, so that this is rarely necessary.</summary>
    private void DropOldest()
    {
        var dropped = _entries.Count;
        for (_coveredBytes = 0; dropped > 0; dropped--)
        {
            var bytes = _coveredBytes + MemoryOf(_entries[dropped - 1]);
            if (bytes > Covered.MaxBytes / 2)
            {
                (First, PreviousTerm) = (First + dropped, _entries[dropped - 1].Term);
                _entries.RemoveRange(0, dropped);
                return;
            }

            _coveredBytes = bytes;
        }
    }
}
