using Grpc.Core;
using Vigil.Api;
using Vigil.Api.Peers;
using Vigil.Core;
using Vigil.Server;

namespace Vigil.Replica;

/// <summary>
/// A single member without a disk: commands are applied immediately, and the data is lost with the process.
/// Thread-safe.
/// </summary>
/// <param name="store">The key-value store.</param>
/// <param name="lessor">The lessor of the same store.</param>
/// <param name="identity">The member's identity.</param>
/// <param name="alarms">The raised alarms.</param>
/// <param name="auth">Users, roles and permissions.</param>
internal sealed class MemoryCluster(
    WatchableStore store, Lessor lessor, ServerIdentity identity, Alarms alarms, AuthStore auth)
    : ICluster
{
    /// <summary>Orders commands and auth changes. The store's own lock is taken while this one is held.</summary>
    private readonly object _gate = new();
    private readonly CommandGate _commands = new(store, lessor, auth);

    /// <summary>The number of auth changes. Guarded by <see cref="_gate"/>.</summary>
    private long _authChanges;

    /// <inheritdoc/>
    /// <remarks>There is no log, so the store's revision takes the place of the indexes.</remarks>
    public ClusterStatus Status
    {
        get
        {
            var revision = store.CurrentRevision;
            return new ClusterStatus(1, identity.MemberId, revision, revision, IsLearner: false);
        }
    }

    /// <inheritdoc/>
    public long Term => 1;

    /// <inheritdoc/>
    public CancellationToken Leaderless => CancellationToken.None;

    /// <inheritdoc/>
    public IReadOnlyList<Api.Member> Members
    {
        get
        {
            var member = new Api.Member { ID = identity.MemberId, Name = identity.Name };
            member.PeerURLs.Add(identity.PeerUrls);
            member.ClientURLs.Add(identity.ClientUrls);
            return [member];
        }
    }

    /// <inheritdoc/>
    public ValueTask<CommandResult> ProposeAsync(StoreCommand command, CancellationToken cancellationToken)
    {
        CommandArguments.Check(command);
        return CommandResult.ReadAsync(ProposeAsync(command, AuthInfo.Root, cancellationToken));
    }

    /// <inheritdoc/>
    public ValueTask<CommandResult> ProposeAsync(
        StoreCommand command, AuthInfo? who, CancellationToken cancellationToken)
    {
        CommandResult result;
        lock (_gate)
        {
            result = _commands.Apply(command, who).ValueOrThrow().Store;
        }

        return ValueTask.FromResult(result);
    }

    /// <inheritdoc/>
    public ValueTask<string?> ChangeAuthAsync(AuthChange change, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return ValueTask.FromResult(auth.Apply(change, ++_authChanges, isOld: false).ValueOrThrow().Token);
        }
    }

    /// <inheritdoc/>
    public ValueTask ConfirmReadAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<AlarmMember>> AlarmAsync(
        AlarmRequest request, CancellationToken cancellationToken) =>
        ValueTask.FromResult(alarms.Apply(request));

    /// <inheritdoc/>
    public void RaiseNoSpace() => alarms.Raise(identity.MemberId, AlarmType.Nospace, isAutomatic: true);

    /// <inheritdoc/>
    public ValueTask<long> KeepAliveAsync(long id, CancellationToken cancellationToken) =>
        ValueTask.FromResult(lessor.KeepAlive(id));

    /// <inheritdoc/>
    public ValueTask<long[]> RenewAsync(long[] ids, CancellationToken cancellationToken) =>
        ValueTask.FromResult(Array.ConvertAll(ids, lessor.KeepAlive));

    /// <inheritdoc/>
    public ValueTask<(long Granted, long Remaining)?> FindLeaseAsync(long id, CancellationToken cancellationToken) =>
        ValueTask.FromResult(
            lessor.FindRemaining(id) is { } lease ? (lease.Seconds, lease.RemainingSeconds) : ((long, long)?)null);

    /// <inheritdoc/>
    public ValueTask<Api.Member> AddMemberAsync(
        IReadOnlyList<string> peerUrls, bool isLearner, CancellationToken cancellationToken) => throw Alone();

    /// <inheritdoc/>
    public ValueTask RemoveMemberAsync(ulong id, CancellationToken cancellationToken) => throw Alone();

    /// <inheritdoc/>
    public ValueTask UpdateMemberAsync(ulong id, IReadOnlyList<string> peerUrls, CancellationToken cancellationToken) =>
        throw Alone();

    /// <inheritdoc/>
    public ValueTask PromoteMemberAsync(ulong id, CancellationToken cancellationToken) => throw Alone();

    /// <inheritdoc/>
    public ValueTask MoveLeaderAsync(ulong id, CancellationToken cancellationToken) => id == identity.MemberId
        ? ValueTask.CompletedTask
        : throw EtcdErrors.BadLeaderTransferee.ToException();

    /// <summary>
    /// The error for membership changes: data that is only in memory can't be shared with other members.
    /// </summary>
    private static RpcException Alone() => new(new Status(
        EtcdErrors.NotCapable.Code,
        $"{EtcdErrors.NotCapable.Message}: a member that keeps its data in memory can't have other members; start it"
        + " with --data-dir"));
}
