using System.Text;

namespace Vigil.Raft;

/// <summary>A message between two nodes. Immutable; which fields are used depends on <see cref="Kind"/>.</summary>
internal sealed record Message
{
    /// <summary>The kind of the message.</summary>
    public required MessageKind Kind { get; init; }

    /// <summary>The receiver.</summary>
    public required ulong To { get; init; }

    /// <summary>The sender.</summary>
    public ulong From { get; init; }

    /// <summary>
    /// The sender's term; in pre-votes, the term that the candidate would start; 0 in requests that are forwarded to
    /// the leader.
    /// </summary>
    public long Term { get; init; }

    /// <summary>
    /// Votes: the last index of the candidate's log. Append: the index before the entries. AppendReply: the last
    /// matching index, or the rejected one. ReadIndexReply: the index to wait for. Replies to votes: the voter's
    /// commit index; 0 if that entry was compacted. A rejected Heartbeat: its commit index.
    /// </summary>
    public long Index { get; init; }

    /// <summary>
    /// The term of the entry at <see cref="Index"/>; in a rejection, the term at <see cref="RejectHint"/>.
    /// Heartbeat: the term at <see cref="Commit"/>, or 0 if it is unknown.
    /// </summary>
    public long LogTerm { get; init; }

    /// <summary>Append, Heartbeat: the leader's commit index.</summary>
    public long Commit { get; init; }

    /// <summary>
    /// Append: the entries after <see cref="Index"/>. Propose: the proposed entries, whose terms and indexes are not
    /// set.
    /// </summary>
    public IReadOnlyList<Entry> Entries { get; init; } = [];

    /// <summary>The size of <see cref="Entries"/> in bytes.</summary>
    public long EntryBytes => Entries.Count == 0 ? 0 : Entries.Sum(static entry => entry.Size);

    /// <summary>InstallSnapshot: the snapshot.</summary>
    public Snapshot? Snapshot { get; init; }

    /// <summary>Replies: whether the request was rejected.</summary>
    public bool Reject { get; init; }

    /// <summary>A rejected Append: the last index at which the follower's log may match.</summary>
    public long RejectHint { get; init; }

    /// <summary>Reads and heartbeats: the number of the read; 0 for none.</summary>
    public long Context { get; init; }

    /// <summary>
    /// Votes: whether the leader requested this election. Voters then ignore that they still hear from it.
    /// </summary>
    public bool Transfer { get; init; }

    /// <summary>TransferLeader: the new leader; otherwise 0.</summary>
    public ulong Node { get; init; }

    /// <inheritdoc/>
    public override string ToString()
    {
        var text = new StringBuilder($"{From}->{To} {Kind} term:{Term}");
        if (Kind is MessageKind.Vote or MessageKind.PreVote or MessageKind.Append)
        {
            text.Append($" log:{LogTerm}/{Index}");
        }
        else if (Kind is MessageKind.AppendReply or MessageKind.ReadIndexReply)
        {
            text.Append($" index:{Index}");
        }

        if (Kind is MessageKind.Append or MessageKind.Heartbeat)
        {
            text.Append($" commit:{Commit}");
        }

        if (Entries.Count > 0)
        {
            text.Append($" entries:[{string.Join(", ", Entries)}]");
        }

        return text
            .Append(
                Reject ? Kind == MessageKind.AppendReply ? $" rejected, hint:{LogTerm}/{RejectHint}" : " rejected" : "")
            .Append(Snapshot is { } snapshot ? $" {snapshot}" : "")
            .Append(Context != 0 ? $" read:{Context}" : "")
            .Append(Transfer ? " by transfer" : "")
            .Append(Node != 0 ? $" to:{Node}" : "")
            .ToString();
    }
}
