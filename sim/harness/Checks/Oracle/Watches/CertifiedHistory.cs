using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The store as the clients' history shows it: all its writes, and the compactions until some point.</summary>
/// <param name="Order">The order of the writes.</param>
/// <param name="Bounds">The compactions.</param>
/// <param name="Seq">The point in the history; by default, its end.</param>
internal sealed record CertifiedHistory(CertifiedOrder Order, CompactionBounds Bounds, long Seq = long.MaxValue)
    : IStoreHistory
{
    public long Revision { get; init; } = Order.LastRevision;

    public long CompactRevision => Bounds.AtMost(Seq);

    public IReadOnlyList<Change> ChangesAt(long revision) => Order.Changes(revision);

    public bool WasCompactedAt(long revision) => Bounds.MayBe(revision) && revision <= CompactRevision;
}
