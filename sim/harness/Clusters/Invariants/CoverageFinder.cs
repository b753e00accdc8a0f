using Vigil.Core;
using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>Finds the coverage points that a history reached.</summary>
internal static class CoverageFinder
{
    public static CoverageCounts History(
        ExecutionHistory history,
        CertifiedOrder? order,
        StoreStats stats,
        IReadOnlyList<(long Joined, long Full)> shared)
    {
        var coverage = new CoverageCounts();
        coverage.Reach(CoveragePoint.WatchShared, shared.Sum(client => client.Joined));
        coverage.Reach(CoveragePoint.SharerTooSlow, shared.Sum(client => client.Full));
        coverage.Reach(CoveragePoint.UserRevived, history.Revivals);
        coverage.Reach(CoveragePoint.NewestDelivered, history.Snapshots.Count(snapshot => snapshot.IsNewest));
        coverage.Reach(CoveragePoint.SnapshotDelivered, history.Snapshots.Count(snapshot => !snapshot.IsNewest));
        coverage.Reach(CoveragePoint.WatcherCaughtUp, stats.CaughtUpTotal);
        coverage.Reach(CoveragePoint.WatcherBlocked, stats.BlockedTotal);
        coverage.Reach(CoveragePoint.WatcherPassed, stats.PassedTotal);
        coverage.Reach(CoveragePoint.BufferGivenUp, stats.GivenUpTotal);
        coverage.Reach(CoveragePoint.WatchAgain, history.Recreations);
        coverage.Reach(CoveragePoint.OlderHash, history.Hashes.Count(hash => hash.IsOfClient && hash.Requested > 0));
        var granted = new HashSet<long>();
        foreach (var operation in history.Operations)
        {
            Reach(coverage, operation);
            if (operation is { Request: LeaseGrantRequest grant, Outcome.IsOk: true } && !granted.Add(grant.Id))
            {
                coverage.Reach(CoveragePoint.LeaseAgain);
            }
        }

        foreach (var watch in history.Watches)
        {
            Reach(coverage, watch);
        }

        if (order is not null)
        {
            Reach(coverage, history, order);
        }

        return coverage;
    }

    /// <summary>Adds the coverage points that the cluster's members counted; nothing for a single server.</summary>
    public static void Reach(CoverageCounts coverage, SimCluster cluster)
    {
        foreach (var (leaderChanges, snapshots) in cluster.Members.Select(member => member.Counts))
        {
            // The first election is not a change of leader.
            coverage.Reach(CoveragePoint.LeaderChanged, Math.Max(0, leaderChanges - 1));
            coverage.Reach(CoveragePoint.SnapshotInstalled, snapshots);
        }
    }

    private static void Reach(CoverageCounts coverage, ExecutionHistory history, CertifiedOrder order)
    {
        var expiries = new HashSet<long>();
        for (var revision = 2L; revision <= order.LastRevision; revision++)
        {
            if (order.Writer(revision) is >= 0 and var writer
                && history.Operations[writer] is { Request: LeaseRevokeRequest } end)
            {
                coverage.Reach(
                    end.Client == Operation.TheStore ? CoveragePoint.LeaseExpired : CoveragePoint.LeaseRevoked);
                if (end.Client == Operation.TheStore)
                {
                    expiries.Add(revision);
                }
            }
        }

        foreach (var watch in history.Watches)
        {
            foreach (var item in watch.Items)
            {
                if (item is WatchEvents events && events.Events.Any(change => expiries.Contains(change.Revision)))
                {
                    coverage.Reach(CoveragePoint.ExpiryDelivered);
                }
            }
        }
    }

    private static void Reach(CoverageCounts coverage, Operation operation)
    {
        if (!operation.IsOfClient)
        {
            // Upkeep operations are not calls: they record that a compaction may have happened.
            coverage.Reach(CoveragePoint.KeptLess, operation.Client == Operation.Upkeep ? 1 : 0);
        }
        else if (operation.Outcome.IsUnknown)
        {
            coverage.Reach(CoveragePoint.UnknownOutcome);
        }
        else if (operation.Outcome.Error == ModelError.NoSpace)
        {
            coverage.Reach(CoveragePoint.NoSpaceRefused);
        }
        else if (operation.Outcome.Error == ModelError.LeaseNotFound
            || operation.Outcome.Response is LeaseKeepAliveResponse { Seconds: 0 })
        {
            coverage.Reach(CoveragePoint.LeaseMissing);
        }
        else if (operation.Outcome.Response is LeaseKeepAliveResponse)
        {
            coverage.Reach(CoveragePoint.LeaseRenewed);
        }
        else if (operation.Request is RangeRequest && operation.Outcome.Error == ModelError.Compacted)
        {
            coverage.Reach(CoveragePoint.CompactedRead);
        }
        else if (operation.Outcome.Response is TxnResponse { Succeeded: false })
        {
            coverage.Reach(CoveragePoint.ComparisonFailed);
        }
        else if (operation.Outcome.Response is TxnResponse { Succeeded: true, Responses.Count: > 1 })
        {
            coverage.Reach(CoveragePoint.ManyChangesAtOnce);
        }
    }

    private static void Reach(CoverageCounts coverage, WatchRecord watch)
    {
        var isResumed = false;
        foreach (var item in watch.Items)
        {
            switch (item)
            {
                case WatchReconnected:
                    coverage.Reach(CoveragePoint.WatchResumed);
                    isResumed = true;
                    break;
                case WatchEvents when isResumed:
                    coverage.Reach(CoveragePoint.EventsAfterResume);
                    isResumed = false;
                    break;
                case WatchProgress { IsAnswer: true }:
                    coverage.Reach(CoveragePoint.ProgressAnswered);
                    break;
                case WatchProgress:
                    coverage.Reach(CoveragePoint.ProgressDelivered);
                    break;
                case WatchCompacted:
                    coverage.Reach(CoveragePoint.WatchCompacted);
                    break;
                default:
                    break;
            }
        }
    }
}
