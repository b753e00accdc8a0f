using Vigil.Api;

namespace Vigil.Client;

/// <summary>
/// A watch can't continue because the store was reset: its cluster ID changed, or its revision went backwards. This
/// happens when an in-memory server restarts, or when a cluster is restored from a backup.
/// </summary>
/// <remarks>
/// As after a compaction, the history that the watch needs is gone, and the same handler recovers from both: read the
/// keys again, and watch from the revision of that response + 1. Revisions from before the reset can't be compared
/// with later ones. <see cref="WatchCompactedException.CompactRevision"/> is the revision of the new store when the
/// reset was detected.
/// </remarks>
public sealed class StoreResetException : WatchCompactedException
{
    internal StoreResetException(ResponseHeader header, string evidence)
        : base(
            new WatchResponse { Header = header, Canceled = true, CompactRevision = header.Revision },
            $"the store was reset: {evidence}. It restarted without its data, or was restored from a backup. Read the"
            + " keys again and watch from the next revision, or set ClientWatchOptions.Resync.")
    {
    }
}
