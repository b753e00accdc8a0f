using System.ComponentModel;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Server.Auth;

namespace Vigil.Server;

/// <summary>A member's current state in its cluster.</summary>
/// <param name="Term">Raft's term; at least 1.</param>
/// <param name="Leader">The leader's id; 0 if none is known.</param>
/// <param name="Committed">The index of the last entry that is known to be committed.</param>
/// <param name="Applied">The index of the last entry that this member has applied.</param>
/// <param name="IsLearner">Whether the member is a learner, which has no vote.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterStatus(long Term, ulong Leader, long Committed, long Applied, bool IsLearner)
{
    /// <summary>The last entry of the member's log.</summary>
    internal (long Term, long Index) LogEnd { get; init; }
}

/// <summary>
/// Changes the state that all members share: every member applies the same commands in the same order. Thread-safe.
/// </summary>
/// <remarks>
/// Failures are one of <see cref="EtcdErrors"/>: no leader, leader changed, timed out, stopped. A change may still
/// take effect after such an error.
/// </remarks>
public interface ICluster
{
    /// <summary>This member's current state.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ClusterStatus Status { get; }

    /// <summary>Raft's term; cheaper than <see cref="Status"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    long Term { get; }

    /// <summary>
    /// Cancelled when this member has known no leader for an election time-out; replaced by a new token when it knows
    /// one again.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    CancellationToken Leaderless { get; }

    /// <summary>The members, as far as this one knows; each is a copy.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    IReadOnlyList<Api.Member> Members { get; }

    /// <summary>
    /// Changes the store on every member. For the host's own code, which has full access; clients use the gRPC
    /// services.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The result on this member, once the change is committed and can't be lost.</returns>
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

    /// <summary>
    /// Completes when a read of this member's store shows everything that was acknowledged before the call.
    /// </summary>
    ValueTask ConfirmReadAsync(CancellationToken cancellationToken);

    /// <summary>Raises or disarms an alarm on every member.</summary>
    /// <returns>The alarm if it changed; otherwise nothing.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ValueTask<IReadOnlyList<AlarmMember>> AlarmAsync(AlarmRequest request, CancellationToken cancellationToken);

    /// <summary>Raises the NOSPACE alarm for this member, without waiting.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    void RaiseNoSpace();

    /// <summary>Renews a lease.</summary>
    /// <returns>Its TTL in seconds; 0 if the lease does not exist or has expired.</returns>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ValueTask<long> KeepAliveAsync(long id, CancellationToken cancellationToken);

    /// <summary>Renews one or more leases, with a single confirmation of the leader.</summary>
    /// <returns>The result of <see cref="KeepAliveAsync"/> for each lease.</returns>
    internal ValueTask<long[]> RenewAsync(long[] ids, CancellationToken cancellationToken);

    /// <summary>The granted TTL and the remaining time of a lease in seconds; null if it does not exist.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ValueTask<(long Granted, long Remaining)?> FindLeaseAsync(long id, CancellationToken cancellationToken);

    /// <summary>Adds a member.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ValueTask<Api.Member> AddMemberAsync(
        IReadOnlyList<string> peerUrls, bool isLearner, CancellationToken cancellationToken);

    /// <summary>Removes a member.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ValueTask RemoveMemberAsync(ulong id, CancellationToken cancellationToken);

    /// <summary>Changes a member's peer URLs.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ValueTask UpdateMemberAsync(ulong id, IReadOnlyList<string> peerUrls, CancellationToken cancellationToken);

    /// <summary>Promotes a learner to a voter.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ValueTask PromoteMemberAsync(ulong id, CancellationToken cancellationToken);

    /// <summary>Transfers leadership to another member; only the leader can.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    ValueTask MoveLeaderAsync(ulong id, CancellationToken cancellationToken);
}
