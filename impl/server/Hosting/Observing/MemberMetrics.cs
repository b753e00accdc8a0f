using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Observing;

/// <summary>
/// The metrics of a member that are read on demand: its store, its state in the cluster, its limits. Names, types and
/// labels are etcd's if it has the metric.
/// </summary>
internal static class MemberMetrics
{
    private static readonly Metric[] All =
    [
        new("etcd_mvcc_db_total_size_in_bytes", "Size of all keys and their history.", false, s => s.Store.SizeBytes),
        new("etcd_mvcc_db_total_size_in_use_in_bytes", "Size in use, which always equals the total size.", false,
            s => s.Store.SizeBytes),
        new("etcd_mvcc_put_total", "Puts on this member.", true, s => s.Store.PutsTotal),
        new("etcd_mvcc_delete_total", "Deletions on this member.", true, s => s.Store.DeletesTotal),
        new("etcd_mvcc_range_total", "Reads of keys and ranges on this member.", true, s => s.Store.RangesTotal),
        new("etcd_mvcc_txn_total", "Transactions on this member.", true, s => s.Store.TxnsTotal),
        new("etcd_debugging_mvcc_current_revision", "The revision of the last write.", false, s => s.Store.Revision),
        new("etcd_debugging_mvcc_compact_revision", "The compacted revision.", false, s => s.Store.CompactRevision),
        new("etcd_debugging_mvcc_keys_total", "Keys, including deleted keys with history.", false, s => s.Store.Keys),
        new("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.", false, s => s.Store.Streams),
        new("etcd_debugging_mvcc_watcher_total", "Watchers.", false, s => s.Store.Watchers),
        new("etcd_debugging_mvcc_slow_watcher_total", "Watchers that are behind.", false,
            s => s.Store.Watchers - s.Store.SyncedWatchers),
        new("etcd_debugging_mvcc_pending_events_total", "Events that watchers have not read yet.", false,
            s => s.Store.BufferedEvents),
        new(
            "vigil_watch_buffer_bytes",
            "Memory used by events that watchers have not read yet.", false, s => s.Store.BufferedBytes),
        new("vigil_watch_caught_up_total", "Watchers that were behind and caught up.", true,
            s => s.Store.CaughtUpTotal),
        new("vigil_watch_blocked_total", "Watchers whose buffer was full.", true, s => s.Store.BlockedTotal),
        new(
            "vigil_watch_given_up_total",
            "Watch buffers discarded to stay below the total buffer limit.", true, s => s.Store.GivenUpTotal),
        new(
            "vigil_watch_compacted_total",
            "Slow watchers whose next revision was compacted.", true, s => s.Store.PassedTotal),
        new("vigil_leases", "Leases.", false, s => s.Store.Leases),
        new("etcd_debugging_lease_granted_total", "Leases that were granted.", true, s => s.Store.GrantsTotal),
        new("etcd_debugging_lease_revoked_total", "Leases expired or revoked.", true, s => s.Store.RevokesTotal),
        new("etcd_server_quota_backend_bytes", "The limit on the size of keys and history; 0 or below for none.", false,
            s => s.Member.Limits.QuotaBytes),
        new("vigil_memory_budget_bytes", "The memory that this member may use; 0 for no limit.", false,
            s => s.Member.Limits.MemoryBudgetBytes is > 0 and var budget ? budget : s.Member.Memory.Plan.HeapBytes),
        new("vigil_store_index_bytes", "Memory used by the index of keys and history.", false,
            s => s.Member.Store.IndexBytes),
        new("vigil_store_segment_memory_bytes", "Value segments in memory.", false,
            s => s.Member.Store.Segments.CountBytes().InMemory),
        new("vigil_store_segment_file_bytes", "Value segments in files.", false,
            s => s.Member.Store.Segments.CountBytes().InFiles),
        new("etcd_server_has_leader", "Whether this member knows a leader.", false, s => s.Status.Leader == 0 ? 0 : 1),
        new("etcd_server_is_leader", "Whether this member is the leader.", false,
            s => s.Status.Leader == s.Member.Identity.MemberId ? 1 : 0),
        new("etcd_server_is_learner", "Whether this member is a learner.", false, s => s.Status.IsLearner ? 1 : 0),
        new(
            "etcd_server_leader_changes_seen_total",
            "Leader changes that this member has seen.", true, s => s.Node.LeaderChanges),
        new("etcd_server_proposals_committed_total", "The index of the last committed entry.", false,
            s => s.Status.Committed),
        new(
            "etcd_server_proposals_applied_total",
            "The index of the last applied entry.", false, s => s.Status.Applied),
        new("etcd_server_proposals_pending", "Proposals waiting to be applied.", false, s => s.Node.Pending),
        new("etcd_server_proposals_failed_total", "Proposals that failed.", true, s => s.Node.Failed),
        new("etcd_server_slow_read_indexes_total", "Read index requests that were retried after a timeout.", true,
            s => s.Node.ReadsRetried),
        new("etcd_server_read_indexes_failed_total", "Linearizable reads that failed.", true,
            s => s.Node.ReadsFailed),
        new("vigil_snapshots_saved_total", "Snapshots written to compact the WAL.", true, s => s.Node.SnapshotsSaved),
        new("vigil_snapshots_installed_total", "Snapshots installed from a leader.", true,
            s => s.Node.SnapshotsInstalled),
        new("vigil_peer_messages_refused_total", "Messages rejected at the peer port.", true,
            s => s.Node.MessagesRefused),
        new("vigil_entries_skipped_total", "WAL entries that can't be applied.", true,
            s => s.Node.EntriesSkipped),
    ];

    /// <summary>Creates the instruments of a member. They are only read when a listener requests them.</summary>
    /// <param name="meter">The meter from <see cref="Instruments"/>.</param>
    /// <param name="member">The member.</param>
    public static void AddTo(Meter meter, LocalMember member)
    {
        foreach (var metric in All)
        {
            if (metric.IsCounter)
            {
                meter.CreateObservableCounter(metric.Name, () => metric.Read(new Sample(member)), null, metric.Help);
            }
            else
            {
                meter.CreateObservableGauge(metric.Name, () => metric.Read(new Sample(member)), null, metric.Help);
            }
        }

        var version = member.Identity.EtcdVersion;
        var id = member.Identity.MemberId.ToString("x", CultureInfo.InvariantCulture);
        AddLabel(meter, "etcd_server_id", "The member's id.", "server_id", id);
        AddLabel(
            meter, "etcd_server_version", "The version of etcd that is served.", "server_version",
            version);
        AddLabel(
            meter, "etcd_cluster_version", "The version of etcd that all members serve.", "cluster_version",
            Versions.ClusterOf(version));
        var seen = new ConcurrentDictionary<ulong, string>();
        meter.CreateObservableGauge(
            "etcd_debugging_server_alarms", () => Alarms(member, seen), null, "Alarms that are raised, by member.");
    }

    /// <summary>A metric whose value is always 1 and whose label has the information.</summary>
    private static void AddLabel(Meter meter, string name, string help, string label, string value) =>
        meter.CreateObservableGauge(name, () => new Measurement<long>(1, Label(label, value)), null, help);

    /// <remarks>
    /// A disarmed alarm is reported as 0 instead of disappearing, so that alerts end immediately and not after a
    /// time-out. Removed members are reported too, since otherwise their last value would remain.
    /// </remarks>
    /// <param name="member">The member.</param>
    /// <param name="seen">The members that were reported before, with their labels.</param>
    private static IEnumerable<Measurement<long>> Alarms(LocalMember member, ConcurrentDictionary<ulong, string> seen)
    {
        foreach (var other in member.Cluster.Members)
        {
            seen.TryAdd(other.ID, other.ID.ToString("x", CultureInfo.InvariantCulture));
        }

        return
            from other in seen
            from type in new[] { AlarmType.Nospace, AlarmType.Corrupt }
            select new Measurement<long>(
                member.Alarms.IsRaised(other.Key, type) ? 1 : 0,
                Label("server_id", other.Value),
                Label("alarm_type", type.ToString().ToUpperInvariant()));
    }

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);

    private sealed record Metric(string Name, string Help, bool IsCounter, Func<Sample, long> Read);

    private sealed record Sample(LocalMember Member, StoreStats Store, ClusterStatus Status, NodeStats Node)
    {
        public Sample(LocalMember member)
            : this(
                member,
                member.Store.ReadStats(),
                member.Cluster.Status,
                member.Cluster is ClusterNode node ? node.Stats : default)
        {
        }
    }
}
