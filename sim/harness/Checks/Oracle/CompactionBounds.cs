using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Bounds on the store's compacted revision at any point in time, derived from what the clients observed.
/// </summary>
internal sealed class CompactionBounds
{
    private readonly List<(long Seq, long Revision)> _called = [];
    private readonly List<(long Seq, long Revision)> _done = [];
    private readonly SortedSet<long> _revisions = [];

    public CompactionBounds(IReadOnlyList<Operation> operations)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            if (operations[i].Request is not CompactRequest compact || operations[i].Outcome.Error is not null)
            {
                continue;
            }

            _called.Add((operations[i].Invoked, compact.Revision));
            _revisions.Add(compact.Revision);
            if (operations[i].Outcome.IsOk)
            {
                _done.Add((operations[i].Returned, compact.Revision));
            }
        }

        ToRunningMaximum(_called);
        ToRunningMaximum(_done);
    }

    /// <summary>True when no compaction that could have taken effect was called.</summary>
    public bool IsNever => _called.Count == 0;

    /// <summary>
    /// The lower bound on the compacted revision at <paramref name="seq"/>; 0 when there may have been no compaction.
    /// </summary>
    public long AtLeast(long seq) => At(_done, seq);

    /// <summary>
    /// The upper bound on the compacted revision at <paramref name="seq"/>; 0 when there was no compaction.
    /// </summary>
    public long AtMost(long seq) => At(_called, seq);

    /// <summary>True when a compaction at exactly this revision may have taken effect.</summary>
    public bool MayBe(long revision) => _revisions.Contains(revision);

    /// <summary>Sorts the entries by time and replaces each revision with the running maximum.</summary>
    private static void ToRunningMaximum(List<(long Seq, long Revision)> entries)
    {
        entries.Sort();
        for (var i = 1; i < entries.Count; i++)
        {
            entries[i] = (entries[i].Seq, Math.Max(entries[i].Revision, entries[i - 1].Revision));
        }
    }

    private static long At(List<(long Seq, long Revision)> entries, long seq)
    {
        var low = 0;
        var high = entries.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (entries[middle].Seq < seq)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low == 0 ? 0 : entries[low - 1].Revision;
    }
}
