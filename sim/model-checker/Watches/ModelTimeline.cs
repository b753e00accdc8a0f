using Vigil.Model;

namespace Vigil.Sim.ModelChecker;

/// <summary>The writes and the compactions of one store, in a form that is cheap to hash.</summary>
internal sealed record ModelTimeline : IStoreHistory
{
    /// <summary>One bit for each revision at which the store was compacted. No scope has 64 revisions.</summary>
    private ulong _compactions = 1;

    /// <summary>The writes so far.</summary>
    public required ModelHistory History { get; set; }

    /// <summary>The compacted revision; 0 before the first compaction.</summary>
    public int Compacted => (int)ulong.Log2(_compactions);

    /// <summary>The revisions at which a compaction removes history.</summary>
    public IEnumerable<int> Compactable =>
        Enumerable.Range(Math.Max(2, Compacted + 1), History.Revision - Math.Max(1, Compacted));

    public long Revision => History.Revision;

    public long CompactRevision => Compacted;

    /// <summary>Records a compaction.</summary>
    public void Compact(int revision) => _compactions |= 1UL << revision;

    public IReadOnlyList<Change> ChangesAt(long revision) =>
        revision >= 0 && revision <= Revision ? History.Changes[revision] : [];

    public bool WasCompactedAt(long revision) =>
        revision is > 0 and < 64 && (_compactions & (1UL << (int)revision)) != 0;
}
