using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Replica;

namespace Vigil.Server.Hosting.Observing;

/// <summary>Passes a node's events on to the metrics, the log and the traces. Thread-safe.</summary>
internal sealed class NodeReporter(NodeMetrics metrics, NodeLog log, NodeTraces traces) : INodeObserver
{
    public IDisposable? Proposing(ulong origin, ulong sequence) => traces.Propose(origin, sequence);

    public void Synced(IReadOnlyList<Entry> entries, TimeSpan duration)
    {
        metrics.Synced(duration);
        log.Synced(entries.Count, duration);
        traces.Synced(entries, duration);
    }

    public void Applied(Entry entry, EntryContent content, ApplyResult result, TimeSpan duration)
    {
        metrics.Applied(duration);
        log.Applied(entry, content, result, duration);
        traces.Applied(entry, duration);
    }

    public void TurnApplied(TimeSpan duration) => metrics.TurnApplied(duration);

    public void LeaderChanged(long term, ulong leader) => log.LeaderChanged(term, leader);

    public void Ticked(bool isStalled) => log.Ticked(isStalled);

    public void SnapshotSaved(long index, long bytes) => log.SnapshotSaved(index, bytes);

    public void SnapshotInstalled(long index, long bytes) => log.SnapshotInstalled(index, bytes);

    public void EntriesLost(LogLoss loss) => log.EntriesLost(loss);

    public void DataDiffers(ulong member, long revision) => log.DataDiffers(member, revision);

    public void Sending(ulong member, RaftBatch batch)
    {
        traces.AddTo(batch);
        metrics.Sending(member, batch);
    }

    public void Received(ulong member, RaftBatch batch)
    {
        metrics.Received(member, batch);
        log.Received(member);
        traces.Learn(batch);
    }

    public void SnapshotSent(ulong member, long bytes) => metrics.SnapshotSent(member, bytes);

    public void SnapshotReceived(ulong member, long bytes) => metrics.SnapshotReceived(member, bytes);

    public void BrokenOff(ulong member) => metrics.BrokenOff(member);

    public void Unreachable(ulong member)
    {
        metrics.Unreachable(member);
        log.Unreachable(member);
    }
}
