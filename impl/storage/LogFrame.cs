using Vigil.Raft;

namespace Vigil.Storage;

/// <summary>The kind of a <see cref="LogFrame"/>.</summary>
internal enum LogFrameKind
{
    /// <summary>The file with the identity of the directory's owner.</summary>
    Identity,

    /// <summary>A snapshot, with its index, its term and the size of its data.</summary>
    Snapshot,

    /// <summary>A file of values, with its size.</summary>
    Values,

    /// <summary>
    /// The header of a segment, with the hard state that it repeats. The index is that of the next entry when it was
    /// created.
    /// </summary>
    Segment,

    /// <summary>Hard state.</summary>
    HardState,

    /// <summary>An entry, with its index, its term and the size of its data.</summary>
    Entry,

    /// <summary>
    /// An unfinished write at the end of the last segment, left by a crash; the next start removes it.
    /// </summary>
    Unfinished,

    /// <summary>Corruption: the store can't be opened, or ignores this snapshot.</summary>
    Damage,
}

/// <summary>An item in a member's directory, for people to inspect.</summary>
/// <param name="File">The file that contains it.</param>
/// <param name="Offset">Its offset in the file, in bytes.</param>
/// <param name="Kind">The kind of the item.</param>
internal sealed record LogFrame(string File, long Offset, LogFrameKind Kind)
{
    /// <summary>The index of the item; 0 if it has none.</summary>
    public long Index { get; init; }

    /// <summary>The term of the item; 0 if it has none.</summary>
    public long Term { get; init; }

    /// <summary>
    /// The size of the data in bytes. For corruption and unfinished writes, the distance to the next batch or to the
    /// end of the file.
    /// </summary>
    public long Bytes { get; init; }

    /// <summary>The hard state, if the item has one; otherwise null.</summary>
    public HardState? HardState { get; init; }

    /// <summary>
    /// The number of the batch that contains the item; 0 outside batches. A batch is valid either as a whole or not
    /// at all.
    /// </summary>
    public long Batch { get; init; }

    /// <summary>Additional information; may be empty.</summary>
    public string Text { get; init; } = "";
}
