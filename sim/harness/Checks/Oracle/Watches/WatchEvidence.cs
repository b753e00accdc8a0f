using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// The events that watches observed, as evidence of what unknown writes did: an event shows what its revision
/// changed, and a missing event shows what it did not change.
/// </summary>
internal sealed class WatchEvidence
{
    private readonly List<Observation> _observations = [];
    private readonly List<Coverage> _coverages = [];

    public WatchEvidence(IReadOnlyList<WatchRecord> watches, long convergedRevision)
    {
        foreach (var watch in watches)
        {
            Add(watch, convergedRevision);
        }

        // The sort is stable, so the events of one watch stay together and in their order.
        _observations = [.. _observations.OrderBy(static observation => observation.Event.Revision)];
    }

    /// <summary>All observed events, by revision.</summary>
    public IReadOnlyList<Observation> Observations => _observations;

    /// <summary>The largest revision in the items of the watch; 0 when there is none.</summary>
    public static long LargestRevision(WatchRecord watch)
    {
        var largest = 0L;
        foreach (var item in watch.Items)
        {
            largest = Math.Max(largest, RevisionOf(item));
        }

        return largest;
    }

    /// <summary>
    /// True when the revisions of events and progress notifications never decrease; otherwise the watch is no
    /// evidence.
    /// </summary>
    public static bool IsAscending(WatchRecord watch)
    {
        var last = 0L;
        foreach (var item in watch.Items)
        {
            if (item is not WatchEvents events)
            {
                last = item is WatchProgress progress ? Math.Max(last, progress.HeaderRevision) : last;
                continue;
            }

            var first = true;
            foreach (var e in events.Events)
            {
                if (e.Revision < last || (first && e.Revision == last))
                {
                    return false;
                }

                last = e.Revision;
                first = false;
            }
        }

        return true;
    }

    /// <summary>
    /// True when every watch that covers the revision observed the requested changes, and in this order.
    /// </summary>
    /// <param name="revision">The revision.</param>
    /// <param name="changes">The changes to compare with.</param>
    /// <param name="keys">Receives the keys that explain a mismatch.</param>
    public bool Agrees(long revision, IReadOnlyList<Change> changes, List<Blob> keys)
    {
        var first = FirstAt(revision);
        var end = first;
        var previous = -1;
        for (; end < _observations.Count && _observations[end].Event.Revision == revision; end++)
        {
            var place = IndexOf(changes, _observations[end]);
            var continuesWatch = end > first && ReferenceEquals(_observations[end].Watch, _observations[end - 1].Watch);
            if (place < 0 || (continuesWatch && place < previous))
            {
                AddKeys(changes, keys);
                keys.Add(_observations[end].Event.Kv.Key);
                return false;
            }

            previous = place;
        }

        foreach (var coverage in _coverages)
        {
            if (revision >= coverage.From && revision <= coverage.To
                && Wanted(coverage.Watch, changes) != Seen(coverage.Watch, first, end))
            {
                AddKeys(changes, keys);
                return false;
            }
        }

        return true;
    }

    private static long RevisionOf(WatchItem item) => item switch
    {
        WatchCreated created => created.HeaderRevision,
        WatchProgress progress => progress.HeaderRevision,
        WatchEvents events => Math.Max(events.HeaderRevision, LastOf(events)),
        _ => 0,
    };

    private static long LastOf(WatchEvents events) => events.Events.Count == 0 ? 0 : events.Events[^1].Revision;

    private static int IndexOf(IReadOnlyList<Change> changes, Observation seen)
    {
        for (var i = 0; i < changes.Count; i++)
        {
            // A compaction may have removed the previous pair.
            var expected = seen.Watch.Request.EventOf(changes[i]);
            if (seen.Event == expected || seen.Event == expected with { PrevKv = null })
            {
                return i;
            }
        }

        return -1;
    }

    private static void AddKeys(IReadOnlyList<Change> changes, List<Blob> keys)
    {
        for (var i = 0; i < changes.Count; i++)
        {
            keys.Add(changes[i].Kv.Key);
        }
    }

    private static int Wanted(WatchRecord watch, IReadOnlyList<Change> changes)
    {
        var wanted = 0;
        for (var i = 0; i < changes.Count; i++)
        {
            wanted += watch.Request.Wants(changes[i].Type, changes[i].Kv.Key) ? 1 : 0;
        }

        return wanted;
    }

    private int Seen(WatchRecord watch, int first, int end)
    {
        var seen = 0;
        for (var i = first; i < end; i++)
        {
            seen += ReferenceEquals(_observations[i].Watch, watch) ? 1 : 0;
        }

        return seen;
    }

    private int FirstAt(long revision)
    {
        var low = 0;
        var high = _observations.Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_observations[middle].Event.Revision < revision)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    private void Add(WatchRecord watch, long convergedRevision)
    {
        var from = watch.Request.StartRevision;
        var to = watch.IsLive ? convergedRevision : 0;
        foreach (var item in watch.Items)
        {
            switch (item)
            {
                case WatchCreated created when from == 0:
                    from = created.HeaderRevision + 1;
                    break;
                case WatchProgress progress:
                    to = Math.Max(to, progress.HeaderRevision);
                    break;
                case WatchEvents events:
                    from = from == 0 && events.Events.Count > 0 ? events.Events[0].Revision : from;
                    to = Math.Max(to, LastOf(events));
                    foreach (var e in events.Events)
                    {
                        _observations.Add(new Observation(watch, e));
                    }

                    break;
            }
        }

        if (from > 0)
        {
            _coverages.Add(new Coverage(watch, from, to));
        }
    }

    /// <summary>An event and the watch that observed it.</summary>
    internal readonly record struct Observation(WatchRecord Watch, WatchEvent Event)
    {
        private static readonly Change Sample =
            new(ChangeType.Put, new KeyValue(Blob.Utf8("key"), Blob.Utf8("value"), 2, 3, 2, Lease: 1), null, Sub: 0);

        /// <summary>Whether, by the model, this watch's events have every field of the stored pairs.</summary>
        public bool ShowsWholePairs => Watch.Request.EventOf(Sample).Kv == Sample.Kv;
    }

    private readonly record struct Coverage(WatchRecord Watch, long From, long To);
}
