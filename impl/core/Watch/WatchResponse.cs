namespace Vigil.Core;

/// <summary>The kind of a <see cref="WatchResponse"/>.</summary>
public enum WatchResponseKind
{
    /// <summary>The watcher was created; its events follow.</summary>
    Created,

    /// <summary>Events, in order and in whole revisions.</summary>
    Events,

    /// <summary>All events up to the response's revision were delivered.</summary>
    Progress,

    /// <summary>The watcher was canceled; this is its last response.</summary>
    Canceled,

    /// <summary>The watcher was rejected; see <see cref="WatchResponse.CancelReason"/>.</summary>
    Refused,
}

/// <summary>A response that a <see cref="WatchStream"/> delivers to its reader.</summary>
public readonly struct WatchResponse
{
    internal WatchResponse(WatchResponseKind kind, long watchId, long revision)
    {
        Kind = kind;
        WatchId = watchId;
        Revision = revision;
    }

    /// <summary>The watch ID in responses that don't belong to a single watcher.</summary>
    public const long NoWatchId = -1;

    /// <summary>The kind of the response.</summary>
    public WatchResponseKind Kind { get; }

    /// <summary>
    /// The watcher's ID; <see cref="NoWatchId"/> for a rejection, and for progress of the whole stream.
    /// </summary>
    public long WatchId { get; }

    /// <summary>
    /// For progress, the revision up to which everything was delivered, inclusive. For a creation, the store's
    /// revision at that time; a watcher from the current revision starts after it. Otherwise the store's revision
    /// when the response was read, which is never below that of an event in it. 0 if the watcher was canceled by a
    /// compaction.
    /// </summary>
    public long Revision { get; }

    /// <summary>The events, or empty.</summary>
    public ReadOnlyMemory<Event> Events { get; init; }

    /// <summary>Whether the watcher requested <see cref="Event.PrevKv"/>.</summary>
    public bool PrevKv => Watch?.PrevKv ?? false;

    /// <summary>The watcher's options if there are events; otherwise null.</summary>
    internal WatchOptions? Watch { get; init; }

    /// <summary>The compacted revision that canceled the watcher; 0 if it was canceled for another reason.</summary>
    public long CompactRevision { get; init; }

    /// <summary>Why the watcher was rejected, in etcd's words, or canceled for its size; otherwise null.</summary>
    public string? CancelReason { get; init; }

    /// <summary>The memory of the events in bytes.</summary>
    internal long EventBytes
    {
        get
        {
            var bytes = 0L;
            foreach (var change in Events.Span)
            {
                bytes += change.SizeBytes;
            }

            return bytes;
        }
    }
}
