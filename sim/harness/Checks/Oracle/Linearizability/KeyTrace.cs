using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// What the responses reveal about one key: the revisions between which it did not change, where it was absent, and
/// its known writes. Add all observations, then close, then query.
/// </summary>
internal sealed class KeyTrace
{
    private readonly List<(long After, long Until)> _quiet = [];
    private readonly List<long> _absences = [];
    private readonly List<long> _writes = [];
    private readonly SortedList<long, KeyValue> _updates = [];
    private int[] _openUpTo = [];

    /// <summary>Records that nothing changed in (<paramref name="after"/>, <paramref name="until"/>].</summary>
    public void AddQuiet(long after, long until) => _quiet.Add((after, until));

    /// <summary>Records that the key was absent at <paramref name="revision"/>.</summary>
    public void AddAbsence(long revision) => _absences.Add(revision);

    /// <summary>Records that a known operation may have written the key at <paramref name="revision"/>.</summary>
    public void AddWrite(long revision) => _writes.Add(revision);

    /// <summary>Records an observed pair that replaced an earlier version of the key.</summary>
    public void AddUpdate(KeyValue pair) => _updates.TryAdd(pair.ModRevision, pair);

    /// <summary>Completes the trace, after which it can be queried.</summary>
    /// <param name="openUpTo">For each revision, the number of revisions up to it whose writer is unknown.</param>
    /// <param name="hasBlindDeletes">True when a known write may have deleted the key without reporting it.</param>
    public void Close(int[] openUpTo, bool hasBlindDeletes)
    {
        _openUpTo = openUpTo;
        _absences.Sort();
        _writes.Sort();

        // Between two absences a key changes either twice or not at all, so a single hole can't have changed it.
        for (var i = 0; !hasBlindDeletes && i < _absences.Count; i++)
        {
            var after = i == 0 ? 1 : _absences[i - 1];
            if (after < _absences[i] && Open(after, _absences[i]) == 1 && FirstFrom(_writes, after + 1) > _absences[i])
            {
                _quiet.Add((after, _absences[i]));
            }
        }

        Merge();
    }

    /// <summary>True when no unknown write can have changed the key at <paramref name="revision"/>.</summary>
    public bool IsQuiet(long revision)
    {
        var low = 0;
        var high = _quiet.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_quiet[middle].Until < revision)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low < _quiet.Count && _quiet[low].After < revision;
    }

    /// <summary>
    /// The revision by which an unknown write must have deleted the key if it is live after
    /// <paramref name="revision"/>; <see cref="long.MaxValue"/> when no deletion is required.
    /// </summary>
    public long DeleteDeadline(long revision)
    {
        var absence = FirstFrom(_absences, revision);
        return FirstFrom(_writes, revision + 1) <= absence ? long.MaxValue : absence;
    }

    /// <summary>
    /// True when an unknown put at <paramref name="revision"/> leaves a hole for the deletion that must follow it.
    /// </summary>
    public bool CanBePut(long revision)
    {
        var deadline = DeleteDeadline(revision);
        return deadline == long.MaxValue || Open(revision, deadline) > 0;
    }

    /// <summary>
    /// The next observed pair after <paramref name="revision"/>, if it shows that the key exists at that revision;
    /// otherwise null.
    /// </summary>
    public KeyValue? NextUpdate(long revision) =>
        _updates.TryGetValue(FirstFrom(_updates.Keys, revision + 1), out var next) && next.CreateRevision <= revision
            ? next
            : null;

    private static long FirstFrom(IList<long> sorted, long revision)
    {
        var low = 0;
        var high = sorted.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (sorted[middle] < revision)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low < sorted.Count ? sorted[low] : long.MaxValue;
    }

    private int Open(long after, long until) => _openUpTo[until] - _openUpTo[after];

    private void Merge()
    {
        _quiet.Sort();
        var last = -1;
        for (var i = 0; i < _quiet.Count; i++)
        {
            if (last >= 0 && _quiet[i].After <= _quiet[last].Until)
            {
                _quiet[last] = (_quiet[last].After, Math.Max(_quiet[last].Until, _quiet[i].Until));
                continue;
            }

            _quiet[++last] = _quiet[i];
        }

        _quiet.RemoveRange(last + 1, _quiet.Count - last - 1);
    }
}
