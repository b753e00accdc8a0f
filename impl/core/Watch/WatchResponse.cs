namespace Vigil.Core;

/// <summary>Specifies the kind of a <see cref="WatchResponse"/>.</summary>
public enum WatchResponseKind
{
    /// <summary>The watcher was created. Its events follow in later responses.</summary>
    Created,

    /// <summary>The response contains the events of one or more whole revisions, in order.</summary>
    Events,

    /// <summary>All events up to and including the revision of the response have been delivered.</summary>
    Progress,

    /// <summary>The watcher was canceled. This response is its last.</summary>
    Canceled,

    /// <summary>The watcher was rejected. <see cref="WatchResponse.CancelReason"/> contains the reason.</summary>
    Refused,
}

/// <summary>Represents a response that a <see cref="WatchStream"/> delivers to its reader.</summary>
public readonly struct WatchResponse
{
    internal WatchResponse(WatchResponseKind kind, long watchId, long revision)
    {
        Kind = kind;
        WatchId = watchId;
        Revision = revision;
    }

    /// <summary>The watch ID of responses that do not belong to a single watcher.</summary>
    public const long NoWatchId = -1;

    /// <summary>Gets the kind of the response.</summary>
    public WatchResponseKind Kind { get; }

    /// <summary>Gets the ID of the watcher that the response belongs to.</summary>
    /// <remarks>
    /// The ID is <see cref="NoWatchId"/> for a rejection and for a progress response of the whole stream.
    /// </remarks>
    public long WatchId { get; }

    /// <summary>Gets the revision of the response. Its meaning depends on the kind of the response.</summary>
    /// <remarks>
    /// <para>In a progress response, all events up to and including this revision have been delivered.</para>
    /// <para>
    /// In a creation response, this is the store's revision when the watcher was created. A watcher with a start
    /// revision of 0 starts at the next revision.
    /// </para>
    /// <para>In a cancellation that a compaction caused, the revision is 0.</para>
    /// <para>
    /// In other responses, this is the store's revision when the response was produced. It is never less than the
    /// revision of an event in the response.
    /// </para>
    /// </remarks>
    public long Revision { get; }

    /// <summary>Gets the events of the response. Other kinds of responses have no events.</summary>
    public ReadOnlyMemory<Event> Events { get; init; }

    /// <summary>Gets a value that indicates whether the watcher requested <see cref="Event.PrevKv"/>.</summary>
    public bool PrevKv => Watch?.PrevKv ?? false;

    /// <summary>The watcher's options if there are events; otherwise null.</summary>
    internal WatchOptions? Watch { get; init; }

    /// <summary>Gets the compacted revision if a compaction canceled the watcher; otherwise, 0.</summary>
    public long CompactRevision { get; init; }

    /// <summary>
    /// Gets the reason why the watcher was rejected, or why it was canceled when the events of one revision were too
    /// large.
    /// </summary>
    /// <remarks>
    /// The value is <see langword="null"/> in all other responses. A rejection uses etcd's message where etcd has the
    /// same error.
    /// </remarks>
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
