using Vigil.Seams;

namespace Vigil.Raft;

/// <summary>The log of a node, in memory since its last compaction. Not thread-safe.</summary>
/// <remarks>
/// <code>
///   compacted | First ........ Applied ........ Committed ........ Last
///                                     Persisted is anywhere from First - 1 to Last
/// </code>
/// Invariants: <c>Applied ≤ Committed ≤ Last</c>; indexes have no gaps; terms never decrease.
/// </remarks>
internal sealed class RaftLog
{
    private readonly List<Entry> _entries = [];

    /// <summary>The index before the first entry in memory; <see cref="_baseTerm"/> is its term.</summary>
    private long _baseIndex;
    private long _baseTerm;

    internal RaftLog(Snapshot? snapshot, IReadOnlyList<Entry> entries, long commit)
    {
        Snapshot = snapshot?.Bare;
        _baseIndex = entries.Count > 0 ? entries[0].Index - 1 : snapshot?.Index ?? 0;
        _baseTerm = snapshot?.Index == _baseIndex ? snapshot.Term : 0;
        _entries.AddRange(entries);
        var known = snapshot?.Index ?? 0;
        Invariant.Holds(_baseIndex <= known, "The entries begin after the snapshot.");
        Invariant.Holds(Last >= known, "The entries end before the snapshot.");
        Persisted = Last;
        Applied = known;
        Committed = Math.Clamp(Math.Max(commit, ChangeBeforeLast()), known, Last);
    }

    /// <summary>The latest snapshot in storage, without its data; null if there is none.</summary>
    public Snapshot? Snapshot { get; private set; }

    /// <summary>A snapshot from the leader that is not in storage yet; null if there is none.</summary>
    public Snapshot? Pending { get; private set; }

    /// <summary>The index of the first entry in memory.</summary>
    public long First => _baseIndex + 1;

    /// <summary>The index of the last entry; <see cref="First"/> - 1 if there are none.</summary>
    public long Last => _baseIndex + _entries.Count;

    /// <summary>The last index known to be committed.</summary>
    public long Committed { get; private set; }

    /// <summary>The last index that the application has applied.</summary>
    public long Applied { get; private set; }

    /// <summary>The last index that is durable.</summary>
    public long Persisted { get; private set; }

    /// <summary>The term of the last entry.</summary>
    public long LastTerm => TermAt(Last) ?? throw Invariant.Unreachable("The term of the last entry is unknown.");

    /// <summary>Gets the term of an entry; null if the entry was compacted or does not exist yet.</summary>
    public long? TermAt(long index)
    {
        if (Pending is { } pending && pending.Index == index)
        {
            return pending.Term;
        }

        if (index == _baseIndex && (_baseTerm > 0 || index == 0))
        {
            return _baseTerm;
        }

        if (Snapshot is { } snapshot && snapshot.Index == index)
        {
            return snapshot.Term;
        }

        return index > _baseIndex && index <= Last ? this[index].Term : null;
    }

    /// <summary>The entry at an index in [<see cref="First"/>, <see cref="Last"/>].</summary>
    public Entry this[long index] => _entries[(int)(index - _baseIndex - 1)];

    /// <summary>
    /// Gets the entries from <paramref name="from"/> to <paramref name="to"/>, both inclusive, up to about
    /// <paramref name="maxSize"/> bytes.
    /// </summary>
    /// <returns>
    /// At least one entry if the range is not empty, so that an entry above the limit can still be sent.
    /// </returns>
    public IReadOnlyList<Entry> Slice(long from, long to, long maxSize = long.MaxValue)
    {
        Invariant.Holds(from >= First && to <= Last, "The entries to read are not in the log.");
        var count = 0;
        for (var (index, size) = (from, 0L); index <= to; index++, count++)
        {
            size += this[index].Size;
            if (size > maxSize && count > 0)
            {
                break;
            }
        }

        return count == 0 ? [] : _entries.GetRange((int)(from - First), count);
    }

    /// <summary>
    /// Whether the log contains an entry with this index and term, or contained it before a compaction.
    /// </summary>
    public bool Matches(long index, long term) => TermAt(index) == term;

    /// <summary>Whether a log with this last entry is at least as up to date as this one (section 5.4.1).</summary>
    public bool IsUpToDate(long lastIndex, long lastTerm) =>
        lastTerm > LastTerm || (lastTerm == LastTerm && lastIndex >= Last);

    /// <summary>
    /// Finds the last index up to <paramref name="index"/> whose term is at most <paramref name="term"/>.
    /// </summary>
    /// <remarks>
    /// Leader and follower use it to skip whole terms in which their logs can't match, so that the number of probes
    /// depends on the number of terms, not of entries. The returned term is 0 if it is no longer known.
    /// </remarks>
    public (long Index, long Term) FindByTerm(long index, long term)
    {
        for (var at = index; at > 0; at--)
        {
            if (TermAt(at) is not { } here)
            {
                return (at, 0);
            }

            if (here <= term)
            {
                return (at, here);
            }
        }

        return (0, 0);
    }

    /// <summary>
    /// The index of the second-to-last membership change in the log, which is certainly committed; 0 if there are
    /// fewer than two.
    /// </summary>
    /// <remarks>
    /// A leader appends a change only after it has applied the previous one. The persisted commit index may be older
    /// than that: with it alone, a restarted node could campaign with a configuration that is two changes old, whose
    /// majority need not overlap with the current one.
    /// </remarks>
    private long ChangeBeforeLast()
    {
        var last = _entries.FindLastIndex(entry => entry.Kind == EntryKind.ConfChange);
        var before = last > 0 ? _entries.FindLastIndex(last - 1, entry => entry.Kind == EntryKind.ConfChange) : -1;
        return before < 0 ? 0 : _entries[before].Index;
    }

    internal void Append(Entry entry)
    {
        Invariant.Holds(entry.Index == Last + 1, "The entry leaves a gap in the log.");
        Invariant.Holds(entry.Term >= LastTerm, "The entry has a lower term than the last one.");
        _entries.Add(entry);
    }

    /// <summary>
    /// Merges a leader's entries. A conflicting entry is removed together with all entries after it (section 5.3).
    /// </summary>
    internal void Merge(IReadOnlyList<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (Matches(entry.Index, entry.Term) || entry.Index < First)
            {
                continue;
            }

            if (entry.Index <= Last)
            {
                Invariant.Holds(entry.Index > Committed, "A committed entry would be replaced.");
                _entries.RemoveRange((int)(entry.Index - First), (int)(Last - entry.Index + 1));
                Persisted = Math.Min(Persisted, entry.Index - 1);
            }

            Append(entry);
        }
    }

    internal void CommitTo(long index)
    {
        if (index > Committed)
        {
            Invariant.Holds(index <= Last, "The entry to commit is not in the log.");
            Committed = index;
        }
    }

    internal void PersistedTo(long index) => Persisted = Math.Max(Persisted, Math.Min(index, Last));

    internal void AppliedTo(long index)
    {
        Invariant.Holds(
            index >= Applied && index <= Committed, "The applied index went back, or beyond the commit index.");
        Applied = index;
    }

    /// <summary>Replaces the whole log with a leader's snapshot.</summary>
    internal void Restore(Snapshot snapshot)
    {
        _entries.Clear();
        (_baseIndex, _baseTerm) = (snapshot.Index, snapshot.Term);
        Pending = snapshot;
        Committed = snapshot.Index;
        Persisted = snapshot.Index;
    }

    internal void RestoreDone(Snapshot snapshot)
    {
        Invariant.Holds(Pending == snapshot, "No snapshot is waiting to be installed.");
        Snapshot = snapshot.Bare;
        Pending = null;
        Applied = Math.Max(Applied, snapshot.Index);
    }

    /// <summary>
    /// Records that storage has a new snapshot, and removes entries before <paramref name="keepFrom"/> that it
    /// includes.
    /// </summary>
    internal void Compact(Snapshot snapshot, long keepFrom)
    {
        Invariant.Holds(snapshot.Index <= Applied, "The snapshot includes unapplied entries.");
        Snapshot = snapshot.Bare;
        var last = Math.Min(keepFrom - 1, snapshot.Index);
        if (last > _baseIndex)
        {
            var term = TermAt(last) ?? throw Invariant.Unreachable("The entry to compact at is not in the log.");
            _entries.RemoveRange(0, (int)(last - _baseIndex));
            (_baseIndex, _baseTerm) = (last, term);
        }
    }
}
