namespace Vigil.Core;

/// <summary>The kind of a change to a key. The values are those of etcd's protocol.</summary>
public enum EventType
{
    /// <summary>The key was put.</summary>
    Put = 0,

    /// <summary>The key was deleted, by a request or because its lease expired or was revoked.</summary>
    Delete = 1,
}

/// <summary>A change to a key. Immutable; the watchers that are up to date share it.</summary>
public sealed class Event
{
    /// <summary>Separate fields take 8 bytes less than a <see cref="Core.Revision"/>, which has padding.</summary>
    private readonly long _mainRevision;
    private readonly int _subRevision;

    /// <param name="kv">The key after the change.</param>
    /// <param name="prevKv">The pair before it.</param>
    /// <param name="sub">The place among the changes of its revision.</param>
    /// <param name="unreadBytes">The bytes of its pairs that will be read before the event is delivered.</param>
    internal Event(KeyValue kv, KeyValue? prevKv, int sub, int unreadBytes = 0)
    {
        Kv = kv;
        PrevKv = prevKv;
        (_mainRevision, _subRevision) = (kv.ModRevision, sub);
        SizeBytes = 160 + kv.SizeBytes + (prevKv?.SizeBytes ?? 0) + unreadBytes;
    }

    /// <summary>Whether the key was put or deleted.</summary>
    public EventType Type => Kv.IsTombstone ? EventType.Delete : EventType.Put;

    /// <summary>The key after the change; for a delete only its key and modification revision are set.</summary>
    public KeyValue Kv { get; }

    /// <summary>
    /// The key-value pair before the change; null if the key did not exist, or if the revision before the change was
    /// compacted when it was read from history.
    /// </summary>
    public KeyValue? PrevKv { get; }

    /// <summary>The position of the change in history.</summary>
    public Revision Revision => new(_mainRevision, _subRevision);

    /// <summary>True if the put created the key.</summary>
    public bool IsCreate => Kv.Version == 1;

    /// <summary>The memory that the event takes while it is referenced, in bytes, including object overhead.</summary>
    internal int SizeBytes { get; }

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

    /// <summary>Formats the event for people.</summary>
    public override string ToString() => $"{Type.ToString().ToUpperInvariant()} {Kv}";
}
