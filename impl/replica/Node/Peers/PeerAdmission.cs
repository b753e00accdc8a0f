using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>
/// Refuses messages that no correct member sends given this member's current state. This is the last check before
/// Raft processes a message. Used by the node's loop only.
/// </summary>
/// <remarks>
/// Raft's own invariants are checked after it: a message that passes here and violates one is a bug of ours.
/// </remarks>
internal sealed class PeerAdmission(RaftNode raft, ReplicatedState machine, LogConflicts conflicts)
{
    /// <summary>
    /// The most terms that one message can advance this member. Only days of continuous elections would use up more;
    /// see <see cref="Follow"/>.
    /// </summary>
    public const long TermsAtOnce = 1 << 20;

    /// <summary>Passes a message to Raft, unless no correct member sends it.</summary>
    /// <returns>The reason for the refusal; null if there is none.</returns>
    /// <exception cref="StorageException">
    /// This member has lost its disk, or has entries that the cluster has lost. It must neither vote nor follow.
    /// </exception>
    public string? Step(PeerMessage mail)
    {
        var message = mail.Message;
        if (mail.HasRun && raft.Log.Last <= RaftNode.FoundingIndex)
        {
            throw new StorageException(
                $"member {raft.Id:x} has already been bootstrapped, according to member {message.From:x}, but its data"
                + " is not in --data-dir: start it with its original directory; or remove it from the cluster, add it"
                + " again, and start it with an empty directory and --initial-cluster-state existing");
        }

        if (IsFarAhead(message))
        {
            Follow(message);
            return $"term {message.Term} is too far ahead of term {raft.Term}";
        }

        if (FindViolation(message) is { } impossible)
        {
            return impossible;
        }

        if (conflicts.MustIgnore(mail))
        {
            return null;
        }

        NoteCopiedEntries(mail);
        return Pass(message);
    }

    /// <summary>Finds a member that an unapplied membership change in the log adds; null if there is none.</summary>
    public Api.Member? FindInLog(ulong id)
    {
        for (var index = raft.Log.Last; index > raft.Log.Applied && index >= raft.Log.First; index--)
        {
            var entry = raft.Log[index];
            if (entry.Kind == EntryKind.ConfChange && Added(entry) is { PeerURLs.Count: > 0 } member && member.ID == id)
            {
                return member;
            }
        }

        return null;
    }

    private static Api.Member? Added(Entry entry)
    {
        try
        {
            return EntryContent.Read(entry).Proposal?.Member;
        }
        catch (InvalidDataException)
        {
            // The entry will be skipped and reported when it is applied.
            return null;
        }
    }

    private void NoteCopiedEntries(PeerMessage mail)
    {
        if (mail is { UnverifiedIndex: > 0, Message.Kind: MessageKind.Append } && mail.Message.Entries.Any(IsCopied))
        {
            machine.Verification.NoteCopy(mail.UnverifiedIndex);
        }

        bool IsCopied(Entry entry) => entry.Index <= mail.UnverifiedIndex
            && entry.Index > raft.Log.Committed && !raft.Log.Matches(entry.Index, entry.Term);
    }

    private string? Pass(Message message)
    {
        raft.Step(message);
        return null;
    }

    private bool IsFarAhead(Message message) => message.Term - TermsAtOnce > raft.Term;

    /// <summary>Advances the term part of the way towards one that is far ahead.</summary>
    /// <remarks>
    /// Raising the term is always safe, whoever sent the message. If the whole distance were followed, a single
    /// forged message could exhaust the terms and prevent all further elections; this way it takes 2^42 messages. If
    /// far terms were ignored, a member whose term had been raised by a forged message, or one that was away for
    /// years, could never rejoin.
    /// </remarks>
    private void Follow(Message message)
    {
        // Without a leader, a rejected pre-vote is the only message with the term that its sender is in.
        if (message is not ({ Kind: MessageKind.Vote or MessageKind.PreVote }
            or { Kind: MessageKind.PreVoteReply, Reject: false }))
        {
            raft.Step(new Message
            {
                Kind = MessageKind.HeartbeatReply,
                To = message.To,
                From = message.From,
                Term = raft.Term + TermsAtOnce,
            });
        }
    }

    /// <summary>Finds what makes a message impossible in its term; null if nothing does.</summary>
    private string? FindViolation(Message message)
    {
        if (message.Term != raft.Term)
        {
            // The message is from another term: either it is ignored, or this member moves to that term and knows
            // nothing about it yet.
            return null;
        }

        return message.Kind switch
        {
            // A term has one leader, and no other member sends these messages.
            MessageKind.Append or MessageKind.Heartbeat or MessageKind.InstallSnapshot or MessageKind.TimeoutNow
                or MessageKind.ReadIndexReply when raft.Leader != 0 && raft.Leader != message.From =>
                $"{raft.Leader:x} is the leader of term {raft.Term}, not {message.From:x}",

            // A follower acknowledges only entries that the leader has sent in this term, and a leader's log only
            // grows.
            MessageKind.AppendReply when raft.Role == RaftRole.Leader && !message.Reject
                && message.Index > raft.Log.Last =>
                $"a follower acknowledged entry {message.Index}, but the leader's last entry is {raft.Log.Last}",

            // A follower returns the number that the leader has sent.
            MessageKind.HeartbeatReply when raft.Role == RaftRole.Leader
                && (message.Context < 0 || message.Context > raft.LastReadSequence) =>
                $"a heartbeat response refers to the unknown read {message.Context}",
            _ => null,
        };
    }
}
