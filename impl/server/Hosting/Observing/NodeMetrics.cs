using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using Microsoft.Extensions.Options;
using Vigil.Api.Peers;

namespace Vigil.Server.Hosting.Observing;

/// <summary>
/// Measures the events of a durable member: its disk, and the communication with other members. Thread-safe.
/// </summary>
internal sealed class NodeMetrics
{
    private readonly TimeSpan _slowApply;
    private readonly Histogram<double> _syncs;
    private readonly Histogram<double> _commits;
    private readonly ConcurrentDictionary<ulong, PeerCounts> _peers = new();
    private long _slowApplies;

    /// <param name="meters">The host's meters.</param>
    /// <param name="options">The server's options.</param>
    public NodeMetrics(IMeterFactory meters, IOptions<VigilServerOptions> options)
    {
        _slowApply = options.Value.Observing.SlowApply;
        var meter = Instruments.Of(meters);
        _syncs = Instruments.AddDurations(
            meter, "etcd_disk_wal_fsync_duration_seconds",
            "Time to fsync appended WAL entries.", 0.001, 14);
        _commits = Instruments.AddDurations(
            meter, "etcd_disk_backend_commit_duration_seconds",
            "Time to apply a batch of committed entries to the store.", 0.001, 14);
        meter.CreateObservableCounter(
            "etcd_server_slow_apply_total", () => Interlocked.Read(ref _slowApplies), null,
            "Entries that took longer to apply than --warning-apply-duration.");
        meter.CreateObservableCounter(
            "etcd_network_peer_sent_bytes_total", () => _peers.Values.Select(peer => peer.SentBytes), null,
            "Bytes sent to other members.");
        meter.CreateObservableCounter(
            "etcd_network_peer_received_bytes_total", () => _peers.Values.Select(peer => peer.ReceivedBytes), null,
            "Bytes received from other members.");
        meter.CreateObservableCounter(
            "etcd_network_peer_sent_failures_total", () => _peers.Values.Select(peer => peer.SendFailures), null,
            "Failures to send to another member.");
        meter.CreateObservableCounter(
            "etcd_network_peer_received_failures_total", () => _peers.Values.Select(peer => peer.ReceiveFailures), null,
            "Failures to receive from another member.");
    }

    public void Synced(TimeSpan duration) => _syncs.Record(duration.TotalSeconds);

    public void Applied(TimeSpan duration)
    {
        if (duration > _slowApply)
        {
            Interlocked.Increment(ref _slowApplies);
        }
    }

    public void TurnApplied(TimeSpan duration) => _commits.Record(duration.TotalSeconds);

    public void Sending(ulong member, RaftBatch batch) => Of(member).AddSent(batch.CalculateSize());

    public void Received(ulong member, RaftBatch batch) => Of(member).AddReceived(batch.CalculateSize());

    public void SnapshotSent(ulong member, long bytes) => Of(member).AddSent(bytes);

    public void SnapshotReceived(ulong member, long bytes) => Of(member).AddReceived(bytes);

    public void BrokenOff(ulong member) => Of(member).AddBreak();

    public void Unreachable(ulong member) => Of(member).AddFailure();

    private PeerCounts Of(ulong member) => _peers.GetOrAdd(
        member, static id => new PeerCounts(id.ToString("x", CultureInfo.InvariantCulture)));
}
