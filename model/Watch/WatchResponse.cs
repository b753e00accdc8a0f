namespace Vigil.Model;

/// <summary>Where the store took the events of a response from. This decides about their previous pairs.</summary>
internal enum EventSource
{
    /// <summary>Either of the other sources. A previous pair may be missing if the event is compacted.</summary>
    Unknown,

    /// <summary>The writes themselves. A later compaction removes no previous pair.</summary>
    Writes,

    /// <summary>The history as it is now. It has no previous pair at or below the compacted revision.</summary>
    History,
}

/// <summary>A response of a watch. Every kind of response is defined in this file.</summary>
internal abstract record WatchResponse
{
    /// <summary>The ID of a response that belongs to no single watch.</summary>
    public const long NoWatchId = -1;

    private WatchResponse(long revision) => Revision = revision;

    /// <summary>The revision. Each kind of response says what it means.</summary>
    public long Revision { get; init; }

    /// <summary>The watch that the response belongs to. Only the responses of a stream need it.</summary>
    public long WatchId { get; init; }

    /// <summary>Returns this response with what the test knows about the source of its events, if it has any.</summary>
    public WatchResponse From(EventSource source) => this is Events events ? events with { Source = source } : this;

    /// <summary>A readable form for reports.</summary>
    public sealed override string ToString() => this switch
    {
        Created => $"the creation of watch {WatchId} at revision {Revision}",
        Rejected rejected => $"a rejection at revision {Revision} ({rejected.Reason})",
        Events events => $"events of watch {WatchId}: {string.Join("; ", events.Items)}",
        Progress => $"progress of {(WatchId == NoWatchId ? "the stream" : $"watch {WatchId}")} at revision {Revision}",
        Compacted => $"the compaction error of watch {WatchId} for revision {Revision}",
        Canceled canceled => $"the cancellation of watch {WatchId} at revision {Revision} {canceled.Reason}".TrimEnd(),
        _ => $"a snapshot at revision {Revision}",
    };

    /// <summary>The watch exists. A watch without a start revision delivers the changes after the revision.</summary>
    public sealed record Created(long Revision) : WatchResponse(Revision);

    /// <summary>The server did not create the watch. The revision is the store's.</summary>
    public sealed record Rejected(long Revision, string Reason) : WatchResponse(Revision);

    /// <summary>The events of one or more whole revisions. The revision is the store's.</summary>
    public sealed record Events(long Revision, IReadOnlyList<WatchEvent> Items) : WatchResponse(Revision)
    {
        /// <summary>What the test knows about the source of the events.</summary>
        public EventSource Source { get; init; }
    }

    /// <summary>All events up to and including the revision were delivered.</summary>
    public sealed record Progress(long Revision) : WatchResponse(Revision);

    /// <summary>The watch has ended, because it needs history below the revision, which was compacted.</summary>
    public sealed record Compacted(long Revision) : WatchResponse(Revision);

    /// <summary>The watch has ended. The reason is empty if its user asked. The revision is the store's.</summary>
    public sealed record Canceled(long Revision, string Reason) : WatchResponse(Revision);

    /// <summary>The pairs of the range at the revision, in key order. Only libraries deliver it.</summary>
    public sealed record Snapshot(long Revision, IReadOnlyList<KeyValue> Pairs) : WatchResponse(Revision);
}
