using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Replica;

namespace Vigil.Sim.Harness;

/// <summary>Tells the story of an execution what a member does besides serving requests.</summary>
/// <param name="id">The ID of the member.</param>
/// <param name="note">Adds a line.</param>
/// <param name="expiries">Is told of the member's elections and entries.</param>
internal sealed class MemberNotes(ulong id, Action<Func<string>> note, ExpiryCheck expiries) : INodeObserver
{
    public bool HasReportedLoss { get; private set; }

    public bool HasReportedDifference { get; private set; }

    /// <summary>Called when the transfer of a snapshot to this member is complete.</summary>
    public Action? OnSnapshotReceived { get; set; }

    /// <summary>Called when this member has saved or installed a snapshot, with the words for a report.</summary>
    public Action<string>? OnSnapshot { get; set; }

    public void LeaderChanged(long term, ulong leader)
    {
        if (leader == id)
        {
            note(() => $"leads in term {term}");
            expiries.OnElected(term);
        }
    }

    public void Applied(Entry entry, EntryContent content, ApplyResult result, TimeSpan duration)
    {
        expiries.OnApplied(entry, content, result);
        if (content.Proposal?.Leases is { } times)
        {
            note(() => $"applies a checkpoint of leases at entry {entry.Index}: {times.ToText()}");
        }
    }

    public void SnapshotSaved(long index, long bytes)
    {
        note(() => $"saves a snapshot at entry {index}");
        OnSnapshot?.Invoke("saving a snapshot");
    }

    public void SnapshotSent(ulong member, long bytes) => note(() => $"has sent a snapshot of {bytes} bytes");

    public void SnapshotInstalled(long index, long bytes)
    {
        note(() => $"installs a snapshot at entry {index}");
        OnSnapshot?.Invoke("installing a snapshot");
    }

    public void EntriesLost(LogLoss loss)
    {
        HasReportedLoss = true;
        note(() => $"reports that {loss.Node:x} has lost entry {loss.Index}");
    }

    public void DataDiffers(ulong member, long revision)
    {
        HasReportedDifference = true;
        note(() => $"reports that the data of {member:x} differs at revision {revision}");
    }

    public IDisposable? Proposing(ulong origin, ulong sequence) => null;

    public void Synced(IReadOnlyList<Entry> entries, TimeSpan duration)
    {
    }

    public void Ticked(bool isStalled)
    {
    }

    public void TurnApplied(TimeSpan duration)
    {
    }

    public void Sending(ulong member, RaftBatch batch)
    {
    }

    public void Received(ulong member, RaftBatch batch)
    {
    }

    public void SnapshotReceived(ulong member, long bytes)
    {
        note(() => $"has received a snapshot of {bytes} bytes");
        OnSnapshotReceived?.Invoke();
    }

    public void BrokenOff(ulong member)
    {
    }

    public void Unreachable(ulong member)
    {
    }
}
