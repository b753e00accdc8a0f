using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>Keeps members with different committed entries from following each other. Used by the loop only.</summary>
/// <remarks>
/// Raft assumes that every leader has all committed entries, so it doesn't compare them. That assumption fails after a
/// member has lost entries or votes, as when its directory is restored from a copy. This member then ignores the
/// leader. A leader that most members ignore steps down. If the leader stays, this member is the minority, and exits.
/// </remarks>
internal sealed class LogConflicts(RaftNode raft, ReplicatedState machine, NodeOptions options, TimeProvider time)
{
    /// <summary>The time for the other members to find a conflict too, and for their leader to step down.</summary>
    private const int TimeoutsBeforeExit = 10;

    /// <summary>The leader whose log conflicts, its term, and the timestamp of the first evidence.</summary>
    private (ulong Leader, long Term, long Since) _conflict;

    /// <summary>Creates the error that ends a member whose log conflicts with its leader's log.</summary>
    public static StorageException Explain(RaftNode raft, ulong leader) => new(
        $"the WAL of member {raft.Id:x}, which is committed up to entry {raft.Log.Committed}, conflicts with the WAL of"
        + $" the leader {leader:x}: the cluster has lost writes that this member has. The cause is a member that was"
        + " rolled back to an earlier copy of its directory, or a disk that loses writes after fsync. Keep this"
        + " directory, because it may have the only copy of those writes. Replace this member with member replace, and"
        + " start the new member with an empty directory");

    /// <summary>Whether a message is from a leader or a voter with another history.</summary>
    /// <exception cref="StorageException">Such a leader has a majority.</exception>
    public bool MustIgnore(PeerMessage mail)
    {
        var message = mail.Message;
        if (message.Term < raft.Term || message.Kind is not (MessageKind.Append or MessageKind.Heartbeat
            or MessageKind.InstallSnapshot or MessageKind.ReadIndexReply or MessageKind.TimeoutNow))
        {
            return IsConflictingVote(message);
        }

        if ((_conflict.Leader, _conflict.Term) != (message.From, message.Term))
        {
            if (!ShowsConflict(mail))
            {
                return false;
            }

            _conflict = (message.From, message.Term, time.GetTimestamp());
        }

        return time.GetElapsedTime(_conflict.Since) < TimeoutsBeforeExit * options.ElectionTimeout
            ? true
            : throw Explain(raft, message.From);
    }

    /// <remarks>Revisions never decrease, so a newer snapshot with a lower revision is of another history.</remarks>
    private bool ShowsConflict(PeerMessage mail) => mail.Message switch
    {
        { Kind: MessageKind.Append } append => Contradicts(append.Index, append.LogTerm) || HasConflictingEntry(append),
        { Kind: MessageKind.Heartbeat } heartbeat => Contradicts(heartbeat.Commit, heartbeat.LogTerm),
        { Snapshot: { } snapshot } => Contradicts(snapshot.Index, snapshot.Term)
            || (snapshot.Index > raft.Log.Committed && mail.Revision < machine.Store.CurrentRevision),
        _ => false,
    };

    /// <summary>Whether a message grants a vote, although this member lacks what the voter has committed.</summary>
    /// <remarks>Without a rollback, such a candidate can't win, so it is safe to ignore the vote.</remarks>
    private bool IsConflictingVote(Message message) =>
        message is { Kind: MessageKind.VoteReply or MessageKind.PreVoteReply, Reject: false, LogTerm: > 0 }
        && (message.Index > raft.Log.Last
            || (raft.Log.TermAt(message.Index) is { } term
                ? term != message.LogTerm
                : Contradicts(message.Index, message.LogTerm)));

    private bool HasConflictingEntry(Message append) => append.Index < raft.Log.Last
        && append.Entries.Any(entry => Contradicts(entry.Index, entry.Term) || HasOtherData(entry));

    /// <summary>Whether no log can have both the committed entries and an entry with this index and term.</summary>
    /// <remarks>Terms never decrease, so the nearest committed entry also bounds the terms of other indexes.</remarks>
    private bool Contradicts(long index, long term)
    {
        var log = raft.Log;
        var nearest = Math.Min(log.TermAt(index) is null ? Math.Max(index, log.First) : index, log.Committed);
        return term > 0 && log.TermAt(nearest) is { } own
            && (index == nearest ? term != own : index > nearest ? term < own : term > own);
    }

    /// <summary>Whether the log has other data under the same index and term: the term had two leaders.</summary>
    private bool HasOtherData(Entry entry) => entry.Index >= raft.Log.First && entry.Index <= raft.Log.Last
        && raft.Log[entry.Index] is var own && own.Term == entry.Term && !own.Data.Span.SequenceEqual(entry.Data.Span);
}
