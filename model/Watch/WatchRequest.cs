namespace Vigil.Model;

/// <summary>Asks for the changes of a range of keys. Specifies which events a watch gets.</summary>
/// <param name="Range">The keys to watch. As in etcd, an empty key means a single zero byte.</param>
internal sealed record WatchRequest(KeyRange Range)
{
    /// <summary>The first revision to deliver; 0 for the changes after the watch is created.</summary>
    public long StartRevision { get; init; }

    /// <summary>Whether each event has the previous pair.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Whether to filter out puts.</summary>
    public bool NoPut { get; init; }

    /// <summary>Whether to filter out deletions.</summary>
    public bool NoDelete { get; init; }

    /// <summary>Whether the watch gets progress notifications while it has no events.</summary>
    public bool ProgressNotify { get; init; }

    /// <summary>Whether the transport may split a response. The model sees only whole responses.</summary>
    public bool Fragment { get; init; }

    /// <summary>The ID of the watch on its stream; 0 to let the stream assign the next free ID.</summary>
    public long WatchId { get; init; }

    /// <summary>Whether a library reports the creation of the watch. A stream always does.</summary>
    public bool CreatedNotify { get; init; }

    /// <summary>Whether a library ignores the start revision, and starts with all pairs of the range.</summary>
    public bool SnapshotFirst { get; init; }

    /// <summary>Whether a library ignores the start revision, and starts with the last modified pair.</summary>
    public bool FromLastRevision { get; init; }

    /// <summary>Whether a library delivers all pairs of the range instead of the compaction error.</summary>
    public bool Resync { get; init; }

    /// <summary>
    /// Whether a library may share a server watch that started earlier. The watch can then receive events that the
    /// server has compacted since.
    /// </summary>
    public bool MayShare { get; init; }

    /// <summary>The watched keys, with the lowest key in place of an empty key.</summary>
    public KeyRange Keys => Range.Key.IsEmpty ? Range with { Key = KeyRange.All.Key } : Range;

    /// <summary>The reason that etcd gives when it rejects this request; null if the request is valid.</summary>
    public string? Rejection =>
        StartRevision < 0 ? "etcdserver: mvcc: required revision has been compacted"
        : Keys.IsEmpty ? "mvcc: watcher range is empty"
        : null;

    /// <summary>Whether the watch gets an event for a change of this type to this key.</summary>
    public bool Wants(ChangeType type, Blob key) => !(type == ChangeType.Put ? NoPut : NoDelete) && Keys.Contains(key);

    /// <summary>Returns the event that the watch gets for a change that it <see cref="Wants"/>.</summary>
    public WatchEvent EventOf(Change change) => new(change.Type, change.Kv, PrevKv ? change.PrevKv : null);

    /// <summary>A readable form for reports.</summary>
    public override string ToString() => RequestText.Of(
        StartRevision == 0 ? $"watch {Range} from now" : $"watch {Range} from {StartRevision}",
        NoPut ? "no puts" : null,
        NoDelete ? "no deletes" : null,
        PrevKv ? "previous pairs" : null,
        SnapshotFirst ? "snapshot first" : null,
        FromLastRevision ? "from the last revision" : null,
        Resync ? "resync" : null);
}
