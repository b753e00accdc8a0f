using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>What a watch of a <see cref="VigilStore"/> delivers, and from which revision.</summary>
/// <example>
/// <c>StoreWatchOptions.For(KeyRange.Prefix("app/")) with { SnapshotFirst = true, Resync = true }</c>
/// </example>
public sealed record StoreWatchOptions
{
    /// <summary>The keys to watch.</summary>
    public required KeyRange Range { get; init; }

    /// <summary>
    /// The first revision to deliver, inclusive; 0 for the revision after the current revision. If it is in the
    /// future, the watch waits for it.
    /// </summary>
    public long StartRevision { get; init; }

    /// <summary>
    /// Whether the watch begins with the contents of the range (<see cref="StoreWatchResponse.Snapshot"/>) and then
    /// delivers every later change. Overrides <see cref="StartRevision"/>.
    /// </summary>
    public bool SnapshotFirst { get; init; }

    /// <summary>
    /// What happens when the watch needs compacted history. If true, the watch delivers a
    /// <see cref="StoreWatchResponse.Snapshot"/> and continues. If false, it throws
    /// <see cref="WatchCompactedException"/>.
    /// </summary>
    public bool Resync { get; init; }

    /// <summary>Whether events include <see cref="Event.PrevKv"/>.</summary>
    public bool PrevKv { get; init; }

    /// <summary>Whether puts are omitted. Snapshots are not filtered.</summary>
    public bool NoPut { get; init; }

    /// <summary>Whether deletes are omitted.</summary>
    public bool NoDelete { get; init; }

    /// <summary>Watches every key in <paramref name="range"/>. A string selects a single key.</summary>
    public static StoreWatchOptions For(KeyRange range) => new() { Range = range };
}
