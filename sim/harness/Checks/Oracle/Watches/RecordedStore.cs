using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The store as the clients' history shows it: its writes, and the compactions until some point.</summary>
/// <param name="Changes">Returns the changes of a revision.</param>
/// <param name="Revision">The last revision.</param>
/// <param name="Bounds">The compactions.</param>
/// <param name="Seq">The point in the history; by default, its end.</param>
internal sealed record RecordedStore(
    Func<long, IReadOnlyList<Change>> Changes, long Revision, CompactionBounds Bounds, long Seq = long.MaxValue)
    : IStoreHistory
{
    public long CompactRevision => Bounds.AtMost(Seq);

    /// <summary>Returns the store that has all writes, in their certified order.</summary>
    public static RecordedStore Of(CertifiedOrder order, CompactionBounds bounds) =>
        new(order.Changes, order.LastRevision, bounds);

    /// <summary>Returns a store that has only the changes that a watch has delivered, each once.</summary>
    /// <remarks>While the order of the writes is undecided, a watch must still agree with itself.</remarks>
    public static RecordedStore SeenBy(WatchRecord watch, long returnedRevision, CompactionBounds bounds)
    {
        var changes = watch.Items.OfType<WatchEvents>().SelectMany(static item => item.Events)
            .DistinctBy(static one => (one.Revision, one.Type, one.Kv.Key))
            .GroupBy(static one => one.Revision)
            .ToDictionary(
                static events => events.Key,
                static events => events
                    .Select(static (one, sub) => new Change(one.Type, one.Kv, one.PrevKv, sub)).ToList());
        var last = changes.Keys.Append(returnedRevision).Append(WatchEvidence.LargestRevision(watch)).Max();
        return new(revision => changes.GetValueOrDefault(revision, []), last, bounds);
    }

    public IReadOnlyList<Change> ChangesAt(long revision) => Changes(revision);

    public bool WasCompactedAt(long revision) => Bounds.MayBe(revision) && revision <= CompactRevision;
}
