using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>A response of a watch: either events or a snapshot. It is immutable, so it can be kept.</summary>
public sealed class StoreWatchResponse
{
    internal StoreWatchResponse(Event[] events) => Events = events;

    internal StoreWatchResponse(RangeResult snapshot) => (Events, Snapshot) = ([], snapshot);

    /// <summary>The events of whole revisions, in order. Empty if there is a <see cref="Snapshot"/>.</summary>
    public IReadOnlyList<Event> Events { get; }

    /// <summary>
    /// The contents of the watched range, which replace everything that was known about the range; otherwise null.
    /// </summary>
    public RangeResult? Snapshot { get; }

    /// <summary>The last revision that this response covers. To resume, watch from this revision + 1.</summary>
    public long Revision => Snapshot?.Revision ?? Events[^1].Kv.ModRevision;
}
