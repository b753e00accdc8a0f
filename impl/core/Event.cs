namespace Vigil.Core;

/// <summary>Specifies the kind of change to a key. The values match etcd's protocol.</summary>
public enum EventType
{
    /// <summary>The key was created or updated.</summary>
    Put = 0,

    /// <summary>The key was deleted by a request, or because its lease expired or was revoked.</summary>
    Delete = 1,
}

/// <summary>Represents a change to a key.</summary>
/// <remarks>An event is immutable. Watchers that are up to date share the same instance.</remarks>
public sealed class Event
{
    /// <summary>The memory of an event besides its keys and values.</summary>
    internal const int OverheadBytes = 160;

    /// <summary>Separate fields take 8 bytes less than a <see cref="Core.Revision"/>, which has padding.</summary>
    private readonly long _mainRevision;
    private readonly int _subRevision;

    /// <summary>Initializes a new instance of the <see cref="Event"/> class.</summary>
    /// <param name="kv">The key-value pair after the change.</param>
    /// <param name="prevKv">The key-value pair before the change, or <see langword="null"/>.</param>
    /// <param name="revision">The position of the change, at the modification revision of the pair.</param>
    public Event(KeyValue kv, KeyValue? prevKv, Revision revision)
        : this(kv ?? throw new ArgumentNullException(nameof(kv)), prevKv, revision.Sub) =>
        ArgumentOutOfRangeException.ThrowIfNotEqual(revision.Main, kv.ModRevision);

    /// <param name="kv">The key after the change.</param>
    /// <param name="prevKv">The pair before it.</param>
    /// <param name="sub">The place among the changes of its revision.</param>
    /// <param name="unreadBytes">The bytes of its pairs that will be read before the event is delivered.</param>
    internal Event(KeyValue kv, KeyValue? prevKv, int sub, int unreadBytes = 0)
    {
        Kv = kv;
        PrevKv = prevKv;
        (_mainRevision, _subRevision) = (kv.ModRevision, sub);
        SizeBytes = OverheadBytes + kv.SizeBytes + (prevKv?.SizeBytes ?? 0) + unreadBytes;
    }

    /// <summary>Gets the kind of change: a put or a delete.</summary>
    public EventType Type => Kv.IsTombstone ? EventType.Delete : EventType.Put;

    /// <summary>Gets the key-value pair after the change.</summary>
    /// <remarks>For a delete, only the key and the modification revision are set.</remarks>
    public KeyValue Kv { get; }

    /// <summary>Gets the key-value pair before the change.</summary>
    /// <remarks>
    /// The value is <see langword="null"/> if the watch did not request previous pairs, or if the key did not exist.
    /// It is also <see langword="null"/> if the event was read from history and the revision before the change was
    /// already compacted.
    /// </remarks>
    public KeyValue? PrevKv { get; }

    /// <summary>Gets the position of the change in the store's history.</summary>
    public Revision Revision => new(_mainRevision, _subRevision);

    /// <summary>Gets a value that indicates whether the change created the key.</summary>
    public bool IsCreate => Kv.Version == 1;

    /// <summary>The memory that the event takes while it is referenced, in bytes, including object overhead.</summary>
    internal int SizeBytes { get; }

    /// <summary>The number of watchers' buffers that hold the event. Guarded by the store's lock.</summary>
    internal int Buffers { get; set; }

    /// <summary>The previous pair if it must be read when the event is delivered; otherwise null.</summary>
    internal DeferredPair? DeferredPrevious { get; private init; }

    /// <summary>The same change, with a previous pair that is not read yet.</summary>
    internal Event WithDeferredPrevious(IndexEntry previous) =>
        new(Kv, prevKv: null, Revision.Sub, unreadBytes: previous.Key.Length + previous.Version.Length)
        {
            DeferredPrevious = new DeferredPair(previous),
        };

    /// <summary>
    /// The event as it remains in history after a compaction. The pair before a change at or below the compacted
    /// revision can't be read any more, so it is not kept.
    /// </summary>
    internal Event After(long compactRevision) =>
        PrevKv is null || Revision.Main > compactRevision ? this : new Event(Kv, null, Revision.Sub);

    /// <summary>Returns the same event without keeping the store's pages and chunks alive.</summary>
    internal Event Detach()
    {
        var (kv, prevKv) = (Kv.Detach(), PrevKv?.Detach());
        return kv == Kv && prevKv == PrevKv ? this : new Event(kv, prevKv, _subRevision);
    }

    /// <summary>Formats the event as readable text.</summary>
    public override string ToString() => $"{Type.ToString().ToUpperInvariant()} {Kv}";
}
