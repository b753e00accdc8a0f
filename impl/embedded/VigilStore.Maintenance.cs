using Vigil.Core;

namespace Vigil.Embedded;

/// <content>Compaction and defragmentation.</content>
public sealed partial class VigilStore
{
    /// <summary>Discards the history before a revision. The current keys and values are not affected.</summary>
    /// <remarks>If a durable store shrinks substantially, its disk space is free when the task completes.</remarks>
    /// <exception cref="StoreException">The revision is already compacted or is in the future.</exception>
    public Task<CompactResult> CompactAsync(long revision, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(revision);
        return _backend.CompactAsync(revision, cancellationToken);
    }

    /// <summary>Removes all compacted values from the store's files, including the write-ahead log.</summary>
    /// <param name="cancellationToken">A token that cancels the wait. The work continues.</param>
    /// <remarks>
    /// The store frees most space by itself. Call this method to free the rest, or to erase a deleted secret. It
    /// rewrites each file that contains a compacted value, while the store serves other requests.
    /// </remarks>
    /// <exception cref="StoreException">The store is read-only, or the disk has no space to rewrite a file.</exception>
    public Task DefragmentAsync(CancellationToken cancellationToken = default) =>
        _backend.DefragmentAsync(cancellationToken);
}
