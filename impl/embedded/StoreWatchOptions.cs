using Vigil.Client;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Embedded;

/// <summary>
/// Specifies which changes a watch of a <see cref="VigilStore"/> delivers, and where the watch starts.
/// </summary>
/// <example>
/// <c>StoreWatchOptions.For(KeyRange.Prefix("app/")) with { SnapshotFirst = true, Resync = true }</c>
/// </example>
public sealed record StoreWatchOptions
{
    /// <summary>Gets the keys to watch.</summary>
    public required KeyRange Range { get; init; }

    /// <summary>Gets the first revision to deliver, or 0 to start after the current revision.</summary>
    /// <remarks>If the revision is in the future, the watch waits for it.</remarks>
    public long StartRevision { get; init; }

    /// <inheritdoc cref="ClientWatchOptions.StartPosition"/>
    public WatchPosition? StartPosition { get; init; }

    /// <summary>Gets a value that indicates whether the watch begins with a snapshot of the range.</summary>
    /// <remarks>
    /// If <see langword="true"/>, the first response has a <see cref="StoreWatchResponse.Snapshot"/>, and the watch
    /// then delivers every later change. <see cref="StartRevision"/> is ignored.
    /// </remarks>
    public bool SnapshotFirst { get; init; }

    /// <summary>
    /// Gets a value that indicates whether the watch recovers automatically when it needs compacted history.
    /// </summary>
    /// <remarks>
    /// If <see langword="true"/>, the watch delivers a <see cref="StoreWatchResponse.Snapshot"/> and continues. If
    /// <see langword="false"/>, the watch throws <see cref="WatchCompactedException"/>. The option also applies when
    /// the store was reset (see <see cref="StoreResetException"/>).
    /// </remarks>
    public bool Resync { get; init; }

    /// <summary>
    /// Gets the object that saves the watch's position, so that the watch can resume after the process restarts. If the
    /// value is <see langword="null"/>, the position is not saved.
    /// </summary>
    /// <remarks>
    /// <para>
    /// A saved position overrides all other options that choose where the watch starts. If the store no longer
    /// has the history of that position, the watch reports a reset. If the position was saved for another range or
    /// filter, the watch begins with a snapshot. Without <see cref="SnapshotFirst"/> or <see cref="Resync"/>, it throws
    /// an <see cref="InvalidOperationException"/> instead.
    /// </para>
    /// <para>
    /// The watch saves its position when you request the next response. After a crash, it therefore delivers the
    /// response that you were processing again. The position of a watch without events advances every 10 seconds.
    /// </para>
    /// </remarks>
    public IWatchCursorStore? CursorStore { get; init; }

    /// <inheritdoc cref="ClientWatchOptions.CursorName"/>
    public string CursorName { get; init; } = "";

    /// <summary>Gets a value that indicates whether events include <see cref="Event.PrevKv"/>.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Gets a value that indicates whether the watch omits put events. Snapshots are not filtered.</summary>
    public bool NoPut { get; init; }

    /// <summary>Gets a value that indicates whether the watch omits delete events.</summary>
    public bool NoDelete { get; init; }

    /// <summary>
    /// Creates options that watch every key in <paramref name="range"/>. A string selects a single key.
    /// </summary>
    public static StoreWatchOptions For(KeyRange range) => new() { Range = range };

    /// <summary>The same options for a watch of a client.</summary>
    internal ClientWatchOptions ForClient() => new()
    {
        Key = Range.Key.ToWire(),
        RangeEnd = Range.End.ToWire(),
        StartRevision = StartRevision,
        StartPosition = StartPosition,
        SnapshotFirst = SnapshotFirst,
        Resync = Resync,
        CursorStore = CursorStore,
        CursorName = CursorName,
        PrevKv = PrevKv,
        NoPut = NoPut,
        NoDelete = NoDelete,
    };

    /// <summary>The exception of a watch with these options that needs compacted history.</summary>
    internal WatchCompactedException CompactedAt(long revision, Exception? cause = null) => new(
        revision,
        $"The watch of {Range} needs history before revision {revision}, which was compacted. Set"
        + " StoreWatchOptions.Resync, or read the keys again and watch from the revision of that read + 1.",
        cause);
}
