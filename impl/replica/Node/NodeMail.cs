using System.Diagnostics;
using Vigil.Api;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>A message or request to the node's loop.</summary>
internal interface INodeMail;

/// <summary>A message from another member, which <see cref="PeerRules"/> has accepted.</summary>
/// <param name="Message">The Raft message.</param>
/// <param name="Stream">The stream that it arrived on, which is ended if the message is refused; null for none.</param>
/// <param name="Revision">The store revision of the snapshot that it carries; meaningless without one.</param>
internal sealed record PeerMessage(Message Message, PeerStream? Stream, long Revision = long.MaxValue) : INodeMail
{
    /// <summary>Keeps the files of the snapshot that it carries until that is installed; null without one.</summary>
    public IDisposable? Pin { get; init; }

    /// <summary>The reservation for its entries, until they are in the log; null without entries.</summary>
    public IDisposable? Memory { get; init; }

    /// <summary>Whether the sender knows that this member has had entries on its disk.</summary>
    public bool HasRun { get; init; }

    /// <summary>The sender's <see cref="DataVerification.UnverifiedIndex"/>.</summary>
    public long UnverifiedIndex { get; init; }
}

/// <summary>A member that this one's log may not list yet has sent messages, or was configured.</summary>
internal sealed record PeerMet(Api.Member Peer) : INodeMail;

/// <summary>Another member is alive in a term. See <see cref="PeerLinks"/>.</summary>
internal sealed record PeerContact(ulong Member, long Term) : INodeMail
{
    /// <summary>The sequences of this member's proposals that the other member will never append.</summary>
    public IReadOnlyList<ulong> RejectedWrites { get; init; } = [];
}

/// <summary>Messages to a member were lost.</summary>
internal sealed record PeerUnreachable(ulong Member) : INodeMail;

/// <summary>The transfer of a snapshot to another member has ended, successfully or not.</summary>
internal sealed record SnapshotSent(ulong Member, long Term, bool HasArrived) : INodeMail;

/// <summary>Work beside the loop has found a file damaged, could not write one, or has a bug.</summary>
internal sealed record StorageFailed(Exception Cause) : INodeMail
{
    /// <summary>The exception that ends the member.</summary>
    public Exception ToException() => Cause switch
    {
        StorageException => new StorageException(Cause.Message, Cause),
        IOException => new IOException($"A snapshot could not be written: {Cause.Message}", Cause),
        OutOfMemoryException => new InsufficientMemoryException("There is too little memory for a snapshot.", Cause),
        _ => new UnreachableException("A snapshot could not be taken.", Cause),
    };
}

/// <summary>Segments were compacted for the next snapshot.</summary>
internal sealed record SegmentsCompacted : INodeMail;

/// <summary>The log before the latest snapshot was deleted from the disk.</summary>
internal sealed record LogCompacted : INodeMail;

/// <summary>A snapshot was saved.</summary>
/// <param name="Snapshot">The snapshot, with its state.</param>
/// <param name="Bytes">The bytes that were written for it.</param>
/// <param name="Pin">Keeps its files until it is the latest snapshot.</param>
internal sealed record SnapshotSaved(Snapshot Snapshot, long Bytes, IDisposable Pin) : INodeMail;

/// <summary>Another member reports that this one was removed.</summary>
internal sealed record RemovalReported : INodeMail;

/// <summary>The revocation of an expired lease could not be committed.</summary>
/// <param name="Lease">The lease.</param>
/// <param name="Term">The term in which the lease was found expired.</param>
internal sealed record LeaseNotEnded(LeaseGrant Lease, long Term) : INodeMail;

/// <summary>
/// Renews leases that may have checkpoints; answered with their TTLs, and with the proposals that must be applied
/// before the renewals are confirmed.
/// </summary>
internal sealed class LeaseRenewal(long[] ids) : Waiter<(long[] Seconds, List<Api.Peers.Proposal> Proposals)>, INodeMail
{
    public long[] Ids => ids;
}

/// <summary>Requests a checkpoint of leases; answered when it is applied, or this member does not lead.</summary>
internal sealed class CheckpointRequest : Waiter<bool>, INodeMail;

/// <summary>Requests a defragmentation; answered when no file has a value that was compacted before.</summary>
/// <remarks>The answer is false if the disk has too little space for the work.</remarks>
internal sealed class DefragmentCall : Waiter<bool>, INodeMail
{
    /// <summary>
    /// If set, only cheap space is freed: wasteful segments, files without readers, and a WAL above this size.
    /// </summary>
    public long? ToleratedLogBytes { get; init; }
}

/// <summary>The proposal of this member's attributes has ended, successfully or not.</summary>
internal sealed record AttributesProposed : INodeMail;

/// <summary>Requests a leadership transfer; answered when the target leads.</summary>
internal sealed class LeaderTransfer(ulong target) : Waiter<bool>, INodeMail
{
    public ulong Target => target;
}

/// <summary>Asks for the best successor of this leader; 0 for none.</summary>
internal sealed class SuccessorQuestion : Waiter<ulong>, INodeMail;

/// <summary>
/// Asks whether the voters may change; answered with the refusal, or null. Without any member given, a new voter is to
/// be added.
/// </summary>
internal sealed class ReconfigQuestion : Waiter<EtcdError?>, INodeMail
{
    /// <summary>The voter to remove; null for none.</summary>
    public ulong? Removed { get; private init; }

    /// <summary>The learner to promote; null for none.</summary>
    public ulong? Promoted { get; init; }

    /// <summary>The question of a peer's check, in which the ID 0 stands for no member.</summary>
    public static ReconfigQuestion Of(Api.Peers.ReconfigCheck check) =>
        new() { Removed = check.Removed == 0 ? null : check.Removed };
}

/// <summary>
/// Asks whether an unapplied membership change adds this member; answered with its addresses, or null.
/// </summary>
internal sealed class SenderQuestion(ulong sender) : Waiter<Api.Member?>, INodeMail
{
    public ulong Sender => sender;
}

/// <summary>A linearizable read, which waits for its read index to be applied.</summary>
internal sealed class PendingRead : Waiter<bool>, INodeMail;

/// <summary>An entry to be appended to the log.</summary>
internal sealed class PendingProposal : Waiter<ApplyResult>, INodeMail
{
    /// <summary>The entry's data; null once the caller has left, because the loop may be stalled.</summary>
    public required byte[]? Data
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Identifies the waiting request together with this member's id.</summary>
    public required ulong Sequence { get; init; }

    /// <summary>Whether <see cref="Data"/> is a change of the membership.</summary>
    public bool IsConfChange { get; init; }

    /// <summary>The term in which it was last proposed; 0 before. Used by the node's loop only.</summary>
    public long Term { get; set; }
}
