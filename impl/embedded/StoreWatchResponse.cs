using Vigil.Client;
using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>Represents a watch response, which contains either events or a snapshot.</summary>
/// <remarks>A response is immutable, so you can keep it.</remarks>
public sealed class StoreWatchResponse
{
    /// <summary>Initializes a new instance of the <see cref="StoreWatchResponse"/> class.</summary>
    /// <exception cref="ArgumentException">The response has both events and a snapshot, or neither.</exception>
    public StoreWatchResponse(IReadOnlyList<Event> events, RangeResult? snapshot)
    {
        ArgumentNullException.ThrowIfNull(events);
        if ((events.Count == 0) == (snapshot is null))
        {
            throw new ArgumentException("A response must have either events or a snapshot.", nameof(events));
        }

        (Events, Snapshot) = ([.. events], snapshot);
    }

    internal StoreWatchResponse(Event[] events) => Events = events;

    internal StoreWatchResponse(RangeResult snapshot) => (Events, Snapshot) = ([], snapshot);

    /// <summary>Gets the events of one or more whole revisions, in order.</summary>
    /// <remarks>The list is empty if the response has a <see cref="Snapshot"/>.</remarks>
    public IReadOnlyList<Event> Events { get; }

    /// <summary>
    /// Gets the contents of the watched range, or <see langword="null"/> if the response contains events.
    /// </summary>
    /// <remarks>A snapshot replaces everything that you knew about the range.</remarks>
    public RangeResult? Snapshot { get; }

    /// <summary>Gets the last revision that this response covers.</summary>
    public long Revision => Snapshot?.Revision ?? Events[^1].Kv.ModRevision;

    /// <summary>Gets the position from which a watch continues after this response.</summary>
    /// <remarks>
    /// For exactly-once processing, write it in the same transaction as your results, and pass it as
    /// <see cref="StoreWatchOptions.StartPosition"/>. A response that you create has a position that names no history.
    /// </remarks>
    public WatchPosition Position
    {
        get => field ?? new(Revision + 1);
        init;
    }
}
