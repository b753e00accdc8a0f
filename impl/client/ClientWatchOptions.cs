using Google.Protobuf;

namespace Vigil.Client;

/// <summary>What a watch delivers, and from which revision.</summary>
/// <example>
/// <c>ClientWatchOptions.For(KeySelector.Prefix("app/")) with { StartRevision = 42, PrevKv = true }</c>
/// </example>
public record ClientWatchOptions
{
    /// <summary>The first key, inclusive; empty for the lowest possible key.</summary>
    public required ByteString Key { get; init; }

    /// <summary>The end of the range, as in <see cref="KeySelector"/>; empty to watch a single key.</summary>
    public ByteString RangeEnd { get; init; } = ByteString.Empty;

    /// <summary>
    /// The first revision to deliver, inclusive; 0 for the one after the current revision. If it is in the future,
    /// the watch waits for it. etcd's <c>WithRev</c>.
    /// </summary>
    public long StartRevision { get; init; }

    /// <summary>
    /// Begins with the most recently modified key of the range, as a put; if the range is empty or
    /// <see cref="NoPut"/> is set, with a progress response instead. Then delivers everything after the revision in
    /// that response's header. Overrides <see cref="StartRevision"/>. The first event has no previous key-value pair.
    /// etcd's <c>WithLastRev</c>.
    /// </summary>
    public bool FromLastRevision { get; init; }

    /// <summary>
    /// Begins with the current contents of the whole range (<see cref="Api.WatchResponse.Snapshot"/>), then delivers
    /// every later change. Overrides <see cref="StartRevision"/>.
    /// </summary>
    public bool SnapshotFirst { get; init; }

    /// <summary>
    /// What to do when the watch needs history that was compacted: true delivers the current contents of the whole
    /// range (<see cref="Api.WatchResponse.Snapshot"/>) and continues from there; false throws
    /// <see cref="WatchCompactedException"/>. The same applies when the store was reset
    /// (<see cref="StoreResetException"/>); the snapshot's revision can then be lower than earlier ones.
    /// </summary>
    public bool Resync { get; init; }

    /// <summary>
    /// Stores the watch's position, so that it survives a restart of the process; null to not store it.
    /// </summary>
    /// <remarks>
    /// A stored position overrides every other start. It is saved when the next response is requested, so after a
    /// crash the response that was being processed is delivered again, from the start of its revision, and nothing is
    /// skipped. There is one exception: with <see cref="FromLastRevision"/>, a consumer that crashes before it has
    /// processed the first response begins with the key that is the newest by then. For exactly-once processing,
    /// write the revision (<c>Header.Revision</c> of a snapshot, otherwise that of the last event) in the same
    /// transaction as the results, and skip responses that are not above it. If the store may be reset, always
    /// apply a snapshot, because its revision can be lower.
    /// </remarks>
    public IWatchCursorStore? CursorStore { get; init; }

    /// <summary>The name of the position in <see cref="CursorStore"/>. Required when there is a store.</summary>
    public string CursorName { get; init; } = "";

    /// <summary>Whether events include the previous key-value pair. etcd's <c>WithPrevKV</c>.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Omits puts; snapshots are not filtered. etcd's <c>WithFilterPut</c>.</summary>
    public bool NoPut { get; init; }

    /// <summary>Omits deletes. etcd's <c>WithFilterDelete</c>.</summary>
    public bool NoDelete { get; init; }

    /// <summary>
    /// Whether the server periodically reports progress while there are no events. Such a response has no events.
    /// etcd's <c>WithProgressNotify</c>.
    /// </summary>
    public bool ProgressNotify { get; init; }

    /// <summary>
    /// Whether a response confirms that the watch was created. It is delivered once, even if the stream breaks.
    /// etcd's <c>WithCreatedNotify</c>.
    /// </summary>
    public bool CreatedNotify { get; init; }

    /// <summary>
    /// Lets the server split large responses; they are reassembled before they are delivered. etcd's
    /// <c>WithFragment</c>.
    /// </summary>
    public bool Fragment { get; init; }

    /// <summary>
    /// Whether the watch leaves a member that has no leader or can't serve a linearizable read, even without
    /// <see cref="VigilClientOptions.RequireLeader"/>. A partitioned member would keep it open and send nothing.
    /// </summary>
    public bool RequireLeader { get; init; }

    /// <summary>Is notified of interruptions; null for no notifications.</summary>
    internal IWatchHealth? Health { get; init; }

    /// <summary>What is known about the store to which the start revision refers.</summary>
    internal StoreMark Origin { get; init; }

    /// <summary>An empty key means the lowest possible key to a watch; a range request would reject it.</summary>
    internal KeySelector Range => new(Key.IsEmpty ? KeySelector.All.Key : Key, RangeEnd);

    /// <summary>Watches every key in <paramref name="range"/>; a string selects a single key.</summary>
    public static ClientWatchOptions For(KeySelector range) => new() { Key = range.Key, RangeEnd = range.RangeEnd };

    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    internal void Check()
    {
        if (CursorStore is not null && CursorName.Length == 0)
        {
            throw new ArgumentException("A watch with a CursorStore needs a CursorName.", nameof(CursorName));
        }

        if (FromLastRevision && SnapshotFirst)
        {
            throw new ArgumentException(
                "Set either FromLastRevision or SnapshotFirst, not both.", nameof(FromLastRevision));
        }
    }

    internal Api.WatchRequest ToRequest(long startRevision)
    {
        var create = new Api.WatchCreateRequest
        {
            Key = Key,
            RangeEnd = RangeEnd,
            StartRevision = startRevision,
            PrevKv = PrevKv,
            ProgressNotify = ProgressNotify,
            Fragment = Fragment,
        };
        if (NoPut)
        {
            create.Filters.Add(Api.WatchCreateRequest.Types.FilterType.Noput);
        }

        if (NoDelete)
        {
            create.Filters.Add(Api.WatchCreateRequest.Types.FilterType.Nodelete);
        }

        return new Api.WatchRequest { CreateRequest = create };
    }

    internal Api.RangeRequest ToRangeRequest() => new() { Key = Range.Key, RangeEnd = RangeEnd };
}
