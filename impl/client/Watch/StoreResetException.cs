using Vigil.Api;

namespace Vigil.Client;

/// <summary>The exception that is thrown when a watch can't continue because the store was reset.</summary>
/// <remarks>
/// <para>
/// A store is reset when it loses revisions that the watch has passed. That can happen when an in-memory server
/// restarts, a backup is restored, a new cluster is forced, or a data directory is replaced.
/// </para>
/// <para>
/// As after a compaction, the history that the watch needs is gone, so one handler can recover from both. Read the keys
/// again, and start a new watch at the revision of that read plus 1. Don't compare revisions from before the reset with
/// later revisions.
/// </para>
/// <para>
/// <see cref="WatchCompactedException.CompactRevision"/> is the revision that the new store had when the client
/// detected the reset.
/// </para>
/// </remarks>
public sealed class StoreResetException : WatchCompactedException
{
    internal StoreResetException(ResponseHeader header, string evidence)
        : base(
            new WatchResponse { Header = header, Canceled = true, CompactRevision = header.Revision },
            $"the store was reset: {evidence}. It restarted without its data, or was restored from a backup. Read the"
            + " keys again and watch from the next revision, or set Resync in the options of the watch.")
    {
    }
}
