using System.Globalization;
using Vigil.Api.Peers;
using Vigil.Raft;

namespace Vigil.Sim.Sweeps;

/// <summary>Describes the messages between members of a cluster.</summary>
internal static class PeerMessageText
{
    /// <summary>Describes a batch of Raft messages.</summary>
    public static string Of(RaftBatch batch) => string.Join("; ", batch.Messages.Select(Of));

    /// <summary>Describes a chunk of a snapshot. The first one identifies the snapshot.</summary>
    public static string Of(SnapshotChunk chunk) => chunk.Message is null
        ? $"snapshot: a chunk of {chunk.Data.Length} bytes"
        : $"snapshot at {chunk.Index} of term {chunk.Term}, {chunk.Size} bytes";

    /// <summary>Whether the batch only contains heartbeats and their replies.</summary>
    public static bool IsRoutine(RaftBatch batch) => batch.Messages.All(message =>
        message.Context == 0 && KindOf(message) is (MessageKind.Heartbeat or MessageKind.HeartbeatReply));

    private static string Of(RaftMessage message) => KindOf(message) switch
    {
        MessageKind.PreVote =>
            $"pre-vote for term {message.Term}? log up to {message.Index} of term {message.LogTerm}",
        MessageKind.PreVoteReply => $"pre-vote for term {message.Term}: {(message.Reject ? "no" : "yes")}",
        MessageKind.Vote => $"vote for term {message.Term}? log up to {message.Index} of term {message.LogTerm}",
        MessageKind.VoteReply => $"vote for term {message.Term}: {(message.Reject ? "no" : "yes")}",
        MessageKind.Append => $"append {Entries(message)} at term {message.Term}, commit {message.Commit}",
        MessageKind.AppendReply => message.Reject
            ? $"no match at {message.Index}: try {message.RejectHint}"
            : $"matches up to {message.Index}",
        MessageKind.Heartbeat => $"heartbeat{Read(message)} at term {message.Term}, commit {message.Commit}",
        MessageKind.HeartbeatReply => $"heartbeat reply{Read(message)}",
        MessageKind.InstallSnapshot => "snapshot",
        MessageKind.Propose => message.Entries.Count == 1 ? "propose" : $"propose {message.Entries.Count} entries",
        MessageKind.ReadIndex => $"index for read {message.Context}?",
        MessageKind.ReadIndexReply => $"read {message.Context} at index {message.Index}",
        MessageKind.TransferLeader =>
            string.Create(CultureInfo.InvariantCulture, $"transfer leadership to {message.Node:x}"),
        MessageKind.TimeoutNow => $"campaign now, after term {message.Term}",
        _ => $"message of kind {message.Kind}",
    };

    /// <summary>A hostile peer can send any number. It must not wrap around to a valid kind.</summary>
    private static MessageKind KindOf(RaftMessage message) => (MessageKind)byte.CreateSaturating(message.Kind);

    private static string Entries(RaftMessage message) => message.Entries.Count switch
    {
        0 => $"no entries after {message.Index}",
        1 => $"{unchecked(message.Index + 1)}",
        var count => $"{unchecked(message.Index + 1)}..{unchecked(message.Index + count)}",
    };

    private static string Read(RaftMessage message) => message.Context == 0 ? "" : $" for read {message.Context}";
}
