using System.Runtime.CompilerServices;
using Vigil.Core;
using Vigil.Raft;

namespace Vigil.Replica;

/// <summary>
/// Refuses messages that no correct member ever sends, whatever the receiver's state. They are checked before they
/// reach the node's loop. Thread-safe.
/// </summary>
/// <remarks>
/// An attacker who knows the ids and sends only possible messages can't be told from a member; only a private network
/// or a peer secret keeps such an attacker out. Impossible messages are refused here and in
/// <see cref="PeerAdmission"/>, so that no message can crash a member.
/// </remarks>
internal static class PeerRules
{
    /// <summary>
    /// The highest valid term and index: more than elections and writes can ever reach, and low enough that additions
    /// do not overflow.
    /// </summary>
    public const long MaxNumber = 1L << 62;

    /// <summary>Validates a message.</summary>
    /// <param name="message">The received message; the data of a snapshot is not checked here.</param>
    /// <param name="self">The id of the receiving member.</param>
    /// <exception cref="InvalidDataException">
    /// No correct member sends this message; the exception's message says why.
    /// </exception>
    public static void Check(Message message, ulong self)
    {
        // A member never sends messages to itself.
        Refuse(
            message.From == 0 || message.From == self,
            $"{message.From:x} is not a valid sender ID");
        CheckNumbers(message);

        CheckEntries(message);
    }

    /// <summary>Validates a complete snapshot, and prepares its installation.</summary>
    /// <returns>The revision of the snapshot's store.</returns>
    /// <exception cref="InvalidDataException">The snapshot is invalid; the exception's message says why.</exception>
    public static long Prepare(Message message, Snapshot snapshot, WatchableStore store, NodeOptions options)
    {
        // The snapshot's last entry was committed, so its term is not above the leader's.
        Refuse(snapshot.Index is < 1 or > MaxNumber, $"the snapshot index {snapshot.Index} is out of range");
        Refuse(
            snapshot.Term < 1 || snapshot.Term > message.Term,
            $"a leader of term {message.Term} can't have a snapshot of term {snapshot.Term}");

        // Ids are in ascending order, each once, either as a voter or as a learner.
        Refuse(
            snapshot.Conf.Voters.Count == 0
                || !IsAscending(snapshot.Conf.Voters)
                || !IsAscending(snapshot.Conf.Learners)
                || snapshot.Conf.Voters.Any(snapshot.Conf.Learners.Contains),
            $"{snapshot.Conf} is not a valid cluster membership");
        return ReplicatedState.Prepare(MemberSnapshot.Of(snapshot), store, options.Version);
    }

    private static void CheckNumbers(Message message)
    {
        // The term is that of a leader or candidate, which is at least 1. Only messages that are forwarded to a
        // leader have none, and a member that has just joined is in term 0 when it rejects a pre-vote.
        var isPassedOn = message.Kind is MessageKind.Propose or MessageKind.ReadIndex or MessageKind.TransferLeader;
        var mayBeNew = message is { Kind: MessageKind.PreVoteReply, Reject: true };
        Refuse(
            isPassedOn ? message.Term != 0 : message.Term < (mayBeNew ? 0 : 1) || message.Term > MaxNumber,
            $"a message of kind {message.Kind} can't have term {message.Term}");

        // Index 0 stands for an empty log.
        Refuse(
            !IsIndex(message.Index) || !IsIndex(message.Commit) || !IsIndex(message.RejectHint),
            "a log index is out of range");

        // No log has an entry of a term that its owner has not reached.
        Refuse(
            message.LogTerm < 0 || message.LogTerm > message.Term,
            $"a member in term {message.Term} can't have an entry of term {message.LogTerm}");
    }

    private static void CheckEntries(Message message)
    {
        if (message.Entries.Count == 0)
        {
            Refuse(message.Kind == MessageKind.Propose, "a proposal has no entries");
            return;
        }

        Refuse(message.Kind is not (MessageKind.Append or MessageKind.Propose), $"{message.Kind} allows no entries");
        var term = message.LogTerm;
        foreach (var entry in message.Entries)
        {
            if (message.Kind == MessageKind.Append)
            {
                // Terms never decrease within a log, and its owner has reached all of them.
                Refuse(
                    entry.Term < Math.Max(1, term) || entry.Term > message.Term,
                    $"an entry of term {entry.Term} can't follow an entry of term {term} in term {message.Term}");
                term = entry.Term;
            }

            // Only the first entry of a leader in its term is empty, and that entry is never forwarded as a proposal.
            if (!entry.Data.IsEmpty)
            {
                EntryContent.Read(entry);
            }
            else
            {
                Refuse(
                    message.Kind == MessageKind.Propose || entry.Kind != EntryKind.Normal, "an entry has no content");
            }
        }
    }

    private static bool IsIndex(long index) => index is >= 0 and <= MaxNumber;

    private static bool IsAscending(IReadOnlyList<ulong> ids)
    {
        for (var i = 0; i < ids.Count; i++)
        {
            if (ids[i] <= (i == 0 ? 0 : ids[i - 1]))
            {
                return false;
            }
        }

        return true;
    }

    private static void Refuse(bool isImpossible, string why)
    {
        if (isImpossible)
        {
            throw new InvalidDataException($"Invalid peer message: {why}.");
        }
    }

    private static void Refuse(
        bool isImpossible, [InterpolatedStringHandlerArgument(nameof(isImpossible))] ref RefusalMessageHandler why)
    {
        if (isImpossible)
        {
            Refuse(isImpossible, why.Text);
        }
    }
}
