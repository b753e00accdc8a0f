using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>
/// Applies committed entries, each once and in order, and answers the callers that wait for them. Used by the node's
/// loop only.
/// </summary>
internal sealed class Applier(
    RaftNode raft,
    ReplicatedState machine,
    NodeParts parts,
    Proposals proposals,
    PeerLinks links,
    RemovedMemberShutdown retirement,
    PeerRefusals refusals)
{
    private long _installed;

    /// <summary>The number of snapshots from a leader that replaced this member's state. Thread-safe.</summary>
    public long Installed => Interlocked.Read(ref _installed);

    /// <summary>Applies an entry. One that can't be decoded is skipped, on every member alike.</summary>
    /// <param name="entry">The entry that follows the last applied one.</param>
    /// <param name="ticks">The loop's tick count.</param>
    public void Apply(Entry entry, long ticks)
    {
        proposals.Applying(entry.Term);
        var begin = parts.Observer is null ? 0 : parts.Time.GetTimestamp();
        if (entry.Data.IsEmpty)
        {
            machine.Skip(entry);
        }
        else if (Read(entry) is not { } content)
        {
            machine.Skip(entry);
        }
        else if (content.Command is { } command)
        {
            var result = machine.Apply(entry, command);
            Report(entry, content, result, begin);
            proposals.Applied(command.Origin, command.Sequence, result);
        }
        else if (content is { Change: { } change, Proposal: { } context })
        {
            var result = new ApplyResult(default, Refusal: Apply(entry, change, context, ticks));
            Report(entry, content, result, begin);
            proposals.Applied(context.Origin, context.Sequence, result);
        }
        else if (content.Proposal is { } proposal)
        {
            var result = machine.Apply(entry, proposal);
            Report(entry, content, result, begin);
            proposals.Applied(proposal.Origin, proposal.Sequence, result);
        }
    }

    /// <summary>Replaces this member's state with a leader's snapshot.</summary>
    /// <param name="snapshot">The snapshot from the leader.</param>
    /// <param name="ticks">The loop's tick count.</param>
    public void Install(Snapshot snapshot, long ticks)
    {
        machine.Install(snapshot);
        Interlocked.Increment(ref _installed);
        MembersChanged(ticks);
    }

    /// <summary>Updates the links to the other members, and checks whether this member was removed.</summary>
    public void MembersChanged(long ticks)
    {
        links.Follow(machine.Membership, ticks);
        retirement.Notice(ticks);
    }

    /// <remarks>
    /// If an unreadable entry stopped the member, it would stop again at every start, and so would all others: bytes
    /// that no member proposed would cost the whole cluster.
    /// </remarks>
    private EntryContent? Read(Entry entry)
    {
        try
        {
            return EntryContent.Read(entry);
        }
        catch (InvalidDataException e)
        {
            refusals.Skip(entry.Index, e.Message);
            return null;
        }
    }

    private void Report(Entry entry, EntryContent content, ApplyResult result, long begin)
    {
        if (parts.Observer is { } observer && !machine.IsOld(entry))
        {
            observer.Applied(entry, content, result, parts.Time.GetElapsedTime(begin));
        }
    }

    /// <returns>Why the change was refused; null if it was made.</returns>
    private EtcdError? Apply(Entry entry, ConfChange change, Proposal proposal, long ticks)
    {
        var refusal = machine.Apply(entry, change, proposal.Member ?? new Api.Member());
        if (refusal is null)
        {
            raft.ApplyConfChange(change);
            MembersChanged(ticks);
        }

        return refusal;
    }
}
