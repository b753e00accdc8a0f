using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Server;

/// <summary>Represents a member's current state in its cluster.</summary>
/// <param name="Term">The Raft term, which is at least 1.</param>
/// <param name="Leader">The ID of the leader, or 0 if no leader is known.</param>
/// <param name="Committed">The index of the last Raft log entry that is known to be committed.</param>
/// <param name="Applied">The index of the last Raft log entry that this member has applied.</param>
/// <param name="IsLearner">
/// <see langword="true"/> if the member is a learner, which has no vote; otherwise, <see langword="false"/>.
/// </param>
internal sealed record ClusterStatus(long Term, ulong Leader, long Committed, long Applied, bool IsLearner)
{
    /// <summary>The last entry of the member's log.</summary>
    public (long Term, long Index) LogEnd { get; init; }

    /// <summary>Whether the member may lack data or users that the cluster had before the member first ran.</summary>
    public bool IsJoining { get; init; }

    /// <summary>Whether the member has not known a leader since its process started.</summary>
    public bool IsStarting { get; init; }
}

/// <summary>
/// Defines operations on the state that all members share. Every member applies the same commands in the same order.
/// </summary>
/// <remarks>
/// <para>
/// An operation can fail with one of the <see cref="EtcdErrors"/> because there is no leader, the leader changed, the
/// request timed out or the member stopped. A change might still take effect after such an error.
/// </para>
/// <para>The members of this interface are thread-safe.</para>
/// </remarks>
public interface ICluster
{
    /// <summary>Gets this member's current state.</summary>
    internal ClusterStatus Status { get; }

    /// <summary>Gets the Raft term. This property is cheaper to read than <see cref="Status"/>.</summary>
    internal long Term { get; }

    /// <summary>
    /// Gets a token that is canceled when this member has been without a known leader for three election timeouts.
    /// </summary>
    /// <remarks>When the member learns of a leader again, this property returns a new token.</remarks>
    internal CancellationToken Leaderless { get; }

    /// <summary>Gets a copy of the cluster's member list, as known to this member.</summary>
    internal IReadOnlyList<Api.Member> Members { get; }

    /// <summary>Applies a command to the store on every member.</summary>
    /// <remarks>
    /// This method is for the host's own code, and does not check permissions. Clients use the gRPC services instead.
    /// </remarks>
    /// <param name="command">The command to apply.</param>
    /// <param name="cancellationToken">A token that cancels the wait. The command might still be applied.</param>
    /// <returns>
    /// The result of the command on this member. It is returned after the change is committed and can't be lost.
    /// </returns>
    ValueTask<CommandResult> ProposeAsync(StoreCommand command, CancellationToken cancellationToken);

    /// <summary>
    /// Changes the store on every member, if the user has the permission when the command is applied.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="who">The user that requests it; null if unauthenticated.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>A result that the caller must either read or discard.</returns>
    internal ValueTask<CommandResult> ProposeAsync(
        StoreCommand command, AuthInfo? who, CancellationToken cancellationToken);

    /// <summary>Changes users, roles or permissions on every member, or logs a user in.</summary>
    /// <returns>The token of a login; otherwise null.</returns>
    internal ValueTask<string?> ChangeAuthAsync(AuthChange change, CancellationToken cancellationToken);

    /// <summary>Waits until this member's store includes every write that was acknowledged before the call.</summary>
    /// <remarks>
    /// To make a read linearizable, call this method before you read from the store. Also call it before the first read
    /// or watch on a member that joins a cluster, because that member starts with an empty store.
    /// </remarks>
    ValueTask ConfirmReadAsync(CancellationToken cancellationToken);

    /// <summary>Raises or clears an alarm on every member.</summary>
    /// <returns>A list with the alarm if its state changed; otherwise, an empty list.</returns>
    internal ValueTask<IReadOnlyList<AlarmMember>> AlarmAsync(
        AlarmRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Raises the <c>NOSPACE</c> alarm for this member, without waiting for the alarm to take effect.
    /// </summary>
    internal void RaiseNoSpace();

    /// <summary>Renews a lease.</summary>
    /// <returns>The lease's time to live in seconds, or 0 if the lease does not exist or has expired.</returns>
    internal ValueTask<long> KeepAliveAsync(long id, CancellationToken cancellationToken);

    /// <summary>Renews one or more leases, with a single confirmation of the leader.</summary>
    /// <returns>The result of <see cref="KeepAliveAsync"/> for each lease.</returns>
    internal ValueTask<long[]> RenewAsync(long[] ids, CancellationToken cancellationToken);

    /// <summary>Gets the granted and the remaining time to live of a lease.</summary>
    /// <returns>Both times in seconds, or <see langword="null"/> if the lease does not exist.</returns>
    internal ValueTask<(long Granted, long Remaining)?> FindLeaseAsync(long id, CancellationToken cancellationToken);

    /// <summary>Adds a member.</summary>
    internal ValueTask<Api.Member> AddMemberAsync(
        IReadOnlyList<string> peerUrls, bool isLearner, CancellationToken cancellationToken);

    /// <summary>Removes a member.</summary>
    internal ValueTask RemoveMemberAsync(ulong id, CancellationToken cancellationToken);

    /// <summary>Changes a member's peer URLs.</summary>
    internal ValueTask UpdateMemberAsync(ulong id, IReadOnlyList<string> peerUrls, CancellationToken cancellationToken);

    /// <summary>Promotes a learner to a voting member.</summary>
    internal ValueTask PromoteMemberAsync(ulong id, CancellationToken cancellationToken);

    /// <summary>Transfers leadership to another member. Only the leader can perform this operation.</summary>
    internal ValueTask MoveLeaderAsync(ulong id, CancellationToken cancellationToken);
}
