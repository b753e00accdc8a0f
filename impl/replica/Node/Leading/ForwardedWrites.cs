using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>Rejects the writes that a follower forwards while it is far behind. Used by the node's loop only.</summary>
/// <remarks>
/// Such a follower may receive a snapshot in place of the entries. A snapshot has no results, so the writes would time
/// out with an unknown outcome. The rejection travels with a contact, ahead of the entries that the follower lacks.
/// </remarks>
internal sealed class ForwardedWrites(RaftNode raft, ReplicatedState machine, NodeOptions options, PeerLinks links)
{
    /// <summary>Bounds the work for each message. Followers catch up quickly on many small entries.</summary>
    private const int MaxCountedEntries = 5_000;

    /// <summary>The lag and the uncommitted entries together must fit into the queue of the link.</summary>
    private long MaxLagBytes => options.BurstLagBytes / 4;

    /// <summary>Rejects the store commands of a proposal if its sender is too far behind.</summary>
    /// <returns>The message with the remaining entries; null if none remains.</returns>
    public PeerMessage? Admit(PeerMessage mail)
    {
        var message = mail.Message;
        if (message.Kind != MessageKind.Propose || !IsFarBehind(message.From))
        {
            return mail;
        }

        var admitted = new List<Entry>();
        foreach (var entry in message.Entries)
        {
            if (entry.Kind == EntryKind.Normal && StoreProposal.KeyOf(entry.Data.Span) is var (_, sequence))
            {
                links.RejectWrite(message.From, raft.Term, sequence);
            }
            else
            {
                admitted.Add(entry);
            }
        }

        return admitted.Count > 0 ? mail with { Message = message with { Entries = admitted } } : null;
    }

    /// <summary>Sends appended writes back at once, so that they arrive even if the log is compacted soon.</summary>
    public void SendBack(Message appended)
    {
        if (appended.Kind == MessageKind.Propose && !IsFarBehind(appended.From))
        {
            raft.SendRemaining(appended.From);
        }
    }

    private bool IsFarBehind(ulong follower)
    {
        if (raft.Role != RaftRole.Leader || raft.ProgressOf(follower) is not { } progress)
        {
            return false;
        }

        // While the leader probes, it doesn't know the follower's last entry, and assumes the best.
        var received = progress.State == ProgressState.Replicate
            ? progress.Match
            : Math.Max(progress.Next - 1, progress.PendingSnapshot);
        var first = Math.Max(Math.Max(received + 1, raft.Log.First), raft.Log.Last - MaxCountedEntries);
        var needsSnapshot = progress.State == ProgressState.Snapshot || progress.Next < raft.Log.First;
        var lagBytes = needsSnapshot ? machine.Store.SizeBytes : 0;

        // Entries that aren't committed yet are missing on the majority too.
        for (var index = first; index <= raft.Log.Committed && lagBytes <= MaxLagBytes; index++)
        {
            lagBytes += raft.Log[index].Size;
        }

        return lagBytes > MaxLagBytes;
    }
}
