using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Raft;
using Vigil.Seams;

namespace Vigil.Sim.Harness;

/// <summary>
/// Raft messages with a single invalid number or combination that no correct member sends in any situation. Derived
/// from the paper, not from the code that rejects them.
/// </summary>
internal static class HostileNumbers
{
    /// <summary>The number of messages.</summary>
    public const int Count = 27;

    /// <summary>Creates a message.</summary>
    /// <param name="which">The index, from 0 to <see cref="Count"/>, exclusive.</param>
    /// <param name="known">The public information about the recipient.</param>
    public static RaftMessage Of(int which, ObservedTraffic known) => which switch
    {
        // The first term is that of a candidate, 1. Messages forwarded to a leader have no term.
        0 => known.Of(MessageKind.Vote, known.Other, 0),
        1 => known.Of(MessageKind.HeartbeatReply, known.Other, -1),
        2 => known.Of(MessageKind.PreVoteReply, known.Other, -1, message => message.Reject = true),
        3 => known.Of(MessageKind.PreVoteReply, known.Other, 0),
        4 => known.Of(MessageKind.VoteReply, known.Other, long.MaxValue, message => message.Reject = true),
        5 => known.Of(MessageKind.ReadIndex, known.Other, 1),
        6 => known.Of(MessageKind.TransferLeader, known.Other, 1),

        // Indexes start at 0, for an empty log, and never reach the maximum value.
        7 => Append(known, message => message.Index = -1),
        8 => Append(known, message => message.Commit = -1),
        9 => Append(known, message => message.Commit = long.MaxValue),
        10 => Reply(known, message => message.Index = long.MaxValue),
        11 => Reply(known, message => message.RejectHint = -1),
        12 => Reply(known, message => message.RejectHint = long.MaxValue),

        // A log never contains an entry from a later term than its node's.
        13 => Append(known, message => message.LogTerm = known.Term + 1),
        14 => Append(known, message => message.LogTerm = -1),
        15 => known.Of(MessageKind.Vote, known.Other, known.Term, message => message.LogTerm = known.Term + 1),

        // Appended entries are consecutive and their terms never decrease; proposed entries have content.
        16 => Append(known, message => message.LogTerm = known.Term, Entry(known.Term - 1, known.Committed + 1)),
        17 => Append(known, message => message.LogTerm = 0, Entry(0, known.Committed + 1)),
        18 => Append(known, static _ => { }, Entry(known.Term + 1, known.Committed + 1)),
        19 => Append(known, static _ => { }, Entry(known.Term, known.Committed + 2)),
        20 => Append(known, static _ => { }, Entry(known.Term, known.Committed + 1, EntryKind.ConfChange)),
        21 => known.Of(MessageKind.Heartbeat, known.Other, known.Term, entry: Entry(known.Term, known.Committed + 1)),
        22 => known.Of(MessageKind.Propose, known.Other, 0),
        23 => known.Of(MessageKind.Propose, known.Other, 0, entry: Entry(0, 0)),

        // Unknown message kinds, within a byte and above.
        24 => known.Of((MessageKind)77, known.Other, known.Term),
        25 => known.Of(
            MessageKind.Heartbeat, known.Other, known.Term, static message => message.Kind += byte.MaxValue + 1),

        // The term decreases between two entries.
        26 => Append(
            known,
            message => message.Entries.Add(Entry(known.Term, known.Committed + 1)),
            Entry(known.Term - 1, known.Committed + 2)),
        _ => throw Invariant.Unreachable("Unknown case."),
    };

    private static RaftMessage Append(ObservedTraffic known, Action<RaftMessage> wrong, RaftEntry? entry = null) =>
        known.Of(
            MessageKind.Append,
            known.Other,
            known.Term,
            message =>
            {
                (message.Index, message.LogTerm, message.Commit) = (known.Committed, known.Term, known.Committed);
                wrong(message);
            },
            entry);

    private static RaftMessage Reply(ObservedTraffic known, Action<RaftMessage> wrong) =>
        known.Of(
            MessageKind.AppendReply,
            known.Other,
            known.Term,
            message =>
            {
                message.Reject = true;
                wrong(message);
            });

    private static RaftEntry Entry(long term, long index, EntryKind kind = EntryKind.Normal) =>
        new() { Term = term, Index = index, Kind = (uint)kind, Data = ByteString.Empty };
}
