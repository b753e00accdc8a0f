using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;

namespace Vigil.Client;

/// <summary>Specifies the keys that a watch observes, its start revision and the responses that it delivers.</summary>
/// <example>
/// <c>ClientWatchOptions.For(KeySelector.Prefix("app/")) with { StartRevision = 42, PrevKv = true }</c>
/// </example>
public sealed record ClientWatchOptions
{
    /// <summary>Gets the first key of the range, inclusive. An empty key means the lowest possible key.</summary>
    public required ByteString Key { get; init; }

    /// <summary>
    /// Gets the end of the range, in the notation of <see cref="KeySelector"/>. An empty value watches a single key.
    /// </summary>
    public ByteString RangeEnd { get; init; } = ByteString.Empty;

    /// <summary>
    /// Gets the first revision to deliver, inclusive. The default, 0, starts after the store's current revision.
    /// </summary>
    /// <remarks>
    /// If the revision is in the future, the watch waits for it. This option corresponds to etcd's <c>WithRev</c>.
    /// </remarks>
    public long StartRevision { get; init; }

    /// <summary>Gets the position at which the watch starts, such as the <c>Position</c> of a response.</summary>
    /// <remarks>
    /// <para>
    /// The position overrides <see cref="StartRevision"/>, <see cref="SnapshotFirst"/> and similar options, unless it
    /// is <see langword="null"/> or its revision is 0. A position in the <see cref="CursorStore"/> overrides this one.
    /// </para>
    /// <para>
    /// The watch checks the position as it checks a saved one. If the store doesn't have the history of the position,
    /// the watch reports a reset. If the position belongs to another range, namespace or filter, the watch begins with
    /// a snapshot. Without <see cref="SnapshotFirst"/> or <see cref="Resync"/>, it throws an
    /// <see cref="InvalidOperationException"/> instead.
    /// </para>
    /// </remarks>
    public WatchPosition? StartPosition { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the watch begins with the most recently modified key of the range.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The first response contains that key as a put event, without a previous key-value pair. If the range is empty or
    /// <see cref="NoPut"/> is set, the first response is a progress notification instead. The watch then delivers every
    /// change after the revision in the header of the first response. If the store is compacted before you enumerate
    /// the watch, the first response can contain a key that was changed after the watch was created.
    /// </para>
    /// <para>
    /// This option overrides <see cref="StartRevision"/> and can't be combined with <see cref="SnapshotFirst"/>. It
    /// corresponds to etcd's <c>WithLastRev</c>.
    /// </para>
    /// </remarks>
    public bool FromLastRevision { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the watch begins with a snapshot, which holds the current contents of the
    /// range.
    /// </summary>
    /// <remarks>
    /// The first response has the contents in <see cref="Api.WatchResponse.Snapshot"/>. The watch then delivers every
    /// later change. This option overrides <see cref="StartRevision"/>.
    /// </remarks>
    public bool SnapshotFirst { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the watch recovers automatically when it needs history that was compacted.
    /// </summary>
    /// <remarks>
    /// <para>
    /// If the value is <see langword="true"/>, the watch delivers the current contents of the range in
    /// <see cref="Api.WatchResponse.Snapshot"/> and continues from there. If the value is <see langword="false"/>, the
    /// watch throws a <see cref="WatchCompactedException"/>.
    /// </para>
    /// <para>
    /// The option also applies when the store was reset (see <see cref="StoreResetException"/>). After a reset, the
    /// revision of the snapshot can be lower than revisions that the watch has already delivered.
    /// </para>
    /// </remarks>
    public bool Resync { get; init; }

    /// <summary>
    /// Gets the object that saves the watch's position, so that the watch can resume after the process restarts. If the
    /// value is <see langword="null"/>, the position is not saved.
    /// </summary>
    /// <remarks>
    /// <para>
    /// A saved position overrides all other options that choose where the watch starts. If the store no longer has the
    /// history of that position, the watch reports a reset. If the position was saved for another range, namespace or
    /// filter, the watch begins with a snapshot. Without <see cref="SnapshotFirst"/> or <see cref="Resync"/>, it throws
    /// an <see cref="InvalidOperationException"/> instead.
    /// </para>
    /// <para>
    /// The watch saves its position when you request the next response. After a crash, the watch therefore delivers the
    /// response that you were processing again, from the start of its revision, and skips nothing. The one exception is
    /// <see cref="FromLastRevision"/>: if the process crashes before it has processed the first response, the watch
    /// begins with the key that is the newest after the restart.
    /// </para>
    /// <para>
    /// For exactly-once processing, write the <c>Position</c> of each response in the same transaction as your results,
    /// and return it from <see cref="IWatchCursorStore.LoadAsync"/>.
    /// </para>
    /// </remarks>
    public IWatchCursorStore? CursorStore { get; init; }

    /// <summary>
    /// Gets the name under which the position is saved. The name is required when <see cref="CursorStore"/> is set.
    /// </summary>
    public string CursorName { get; init; } = "";

    /// <summary>Gets a value that indicates whether events include the previous key-value pair.</summary>
    /// <remarks>This option corresponds to etcd's <c>WithPrevKV</c>.</remarks>
    public bool PrevKv { get; init; }

    /// <summary>Gets a value that indicates whether the watch omits put events.</summary>
    /// <remarks>Snapshots are not filtered. This option corresponds to etcd's <c>WithFilterPut</c>.</remarks>
    public bool NoPut { get; init; }

    /// <summary>Gets a value that indicates whether the watch omits delete events.</summary>
    /// <remarks>This option corresponds to etcd's <c>WithFilterDelete</c>.</remarks>
    public bool NoDelete { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the watch delivers periodic progress notifications.
    /// </summary>
    /// <remarks>
    /// A progress notification is a response without events. This option corresponds to etcd's
    /// <c>WithProgressNotify</c>.
    /// </remarks>
    public bool ProgressNotify { get; init; }

    /// <summary>Gets a value that indicates whether the watch delivers a response that confirms its creation.</summary>
    /// <remarks>
    /// The confirmation is delivered only once, even if the watch reconnects. After you begin to enumerate such a
    /// watch, wait for the confirmation before you send the writes that the watch must deliver. This option corresponds
    /// to etcd's <c>WithCreatedNotify</c>.
    /// </remarks>
    public bool CreatedNotify { get; init; }

    /// <summary>Gets a value that indicates whether the server can split large responses into fragments.</summary>
    /// <remarks>
    /// The default is <see langword="true"/>. The watch delivers each revision as soon as it has all of its events.
    /// Without fragments, etcd sends up to 1,000 revisions in one message, whatever their size. This option corresponds
    /// to etcd's <c>WithFragment</c>.
    /// </remarks>
    public bool Fragment { get; init; } = true;

    /// <summary>
    /// Gets a value that indicates whether the watch switches to another server when its server has no leader or can't
    /// serve a linearizable read. The default is <see langword="true"/>.
    /// </summary>
    /// <remarks>
    /// The client checks the server with one read every 10 seconds. If the value is <see langword="false"/>, the watch
    /// stays on a server that is partitioned from its cluster, and gets only the changes that this server has.
    /// </remarks>
    public bool RequireLeader { get; init; } = true;

    /// <summary>Is notified of interruptions; null for no notifications.</summary>
    internal IWatchHealth? Health { get; init; }

    /// <summary>Whether <see cref="Resync"/> also replaces progress that may have overtaken events.</summary>
    internal bool NeedsExactProgress { get; init; }

    /// <summary>What is known about the store to which the start revision refers.</summary>
    internal StoreMark Origin { get; init; }

    /// <summary>Where a watch from the current revision starts if a later call overtakes it; otherwise null.</summary>
    internal WatchStarts.Start? Start { get; init; }

    /// <summary>The prefix that the client adds to all keys; empty for none.</summary>
    internal ByteString Namespace { get; init; } = ByteString.Empty;

    /// <summary>A digest of the options that select the events; never 0.</summary>
    /// <remarks>Saved positions contain the result, so it must not change.</remarks>
    internal ulong Scope
    {
        get
        {
            byte[] parts =
            [
                .. SHA256.HashData(Namespace.Span), .. SHA256.HashData(Range.Key.Span),
                .. SHA256.HashData(RangeEnd.Span), Convert.ToByte(NoPut), Convert.ToByte(NoDelete),
            ];
            return BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(parts)) | 1;
        }
    }

    /// <summary>An empty key means the lowest possible key to a watch; a range request would reject it.</summary>
    internal KeySelector Range => new(Key.IsEmpty ? KeySelector.All.Key : Key, RangeEnd);

    /// <summary>
    /// Creates options that watch every key in <paramref name="range"/>. To watch a single key, pass a string.
    /// </summary>
    public static ClientWatchOptions For(KeySelector range) => new() { Key = range.Key, RangeEnd = range.RangeEnd };

    /// <exception cref="ArgumentException">The options contradict each other.</exception>
    internal void Check()
    {
        SavedPosition.Check(CursorStore, CursorName);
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
