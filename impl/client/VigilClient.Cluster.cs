using System.Runtime.CompilerServices;
using Vigil.Api;
using Vigil.Seams;

namespace Vigil.Client;

/// <content>Cluster membership and leadership.</content>
public sealed partial class VigilClient
{
    /// <summary>Lists the members of the cluster, as known to the server that handles the request.</summary>
    [OverloadResolutionPriority(1)] // Otherwise `default` could be a request.
    public Task<MemberListResponse> ListMembersAsync(CancellationToken cancellationToken = default) =>
        ListMembersAsync(new MemberListRequest(), cancellationToken);

    /// <summary>Lists the members of the cluster, using the options in the specified request.</summary>
    /// <remarks>To get a result that is guaranteed to be up to date, send a linearizable request.</remarks>
    public Task<MemberListResponse> ListMembersAsync(
        MemberListRequest request, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            request,
            isRead: true,
            static (endpoint, query, options) => endpoint.Cluster.MemberListAsync(query, options),
            cancellationToken);

    /// <summary>Replaces the client's endpoints with the client URLs of the cluster's current members.</summary>
    /// <remarks>
    /// Learners and members that have never started are excluded. Calls in progress on the previous endpoints continue.
    /// This method corresponds to etcd's <c>Sync</c>.
    /// </remarks>
    /// <returns>The new endpoints. If the list is empty, the client keeps its current endpoints.</returns>
    /// <exception cref="InvalidOperationException">
    /// The client was created with connections that the caller owns, or by <see cref="WithNamespace"/>.
    /// </exception>
    public Task<IReadOnlyList<string>> SyncEndpointsAsync(CancellationToken cancellationToken = default)
    {
        using (CallerContext.Leave())
        {
            return _sync?.SyncAsync(cancellationToken) ?? Task.FromException<IReadOnlyList<string>>(
                new InvalidOperationException(
                    "This client was created from existing connections and can't open new connections. Create the"
                    + " client with VigilChannel.Connect. A client returned by WithNamespace shares the connections of"
                    + " its parent client."));
        }
    }

    /// <summary>Synchronizes the endpoints periodically until the client is disposed.</summary>
    /// <param name="interval">The time between two updates; zero to never update.</param>
    internal void KeepSynced(TimeSpan interval)
    {
        if (interval > TimeSpan.Zero && _sync is { } sync)
        {
            _spawner?.Spawn("client.sync", () => sync.KeepSyncedAsync(interval, _ending.Token));
        }
    }

    /// <summary>Adds a member to the cluster. Start the new member after this call completes.</summary>
    /// <param name="peerUrls">
    /// The URLs at which the other members reach the new member. At least one is required.
    /// </param>
    /// <param name="isLearner">
    /// <see langword="true"/> to add the member as a learner, which has no vote until it is promoted;
    /// <see langword="false"/> to add a voting member.
    /// </param>
    /// <param name="cancellationToken">A token that cancels the call. The member might still be added.</param>
    public Task<MemberAddResponse> AddMemberAsync(
        IEnumerable<string> peerUrls, bool isLearner, CancellationToken cancellationToken = default)
    {
        var request = new MemberAddRequest { IsLearner = isLearner };
        request.PeerURLs.Add(peerUrls);
        return _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, add, options) => endpoint.Cluster.MemberAddAsync(add, options),
            cancellationToken);
    }

    /// <summary>Permanently removes a member from the cluster.</summary>
    public Task<MemberRemoveResponse> RemoveMemberAsync(ulong id, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new MemberRemoveRequest { ID = id },
            isRead: false,
            static (endpoint, remove, options) => endpoint.Cluster.MemberRemoveAsync(remove, options),
            cancellationToken);

    /// <summary>Changes the peer URLs of a member.</summary>
    public Task<MemberUpdateResponse> UpdateMemberAsync(
        ulong id, IEnumerable<string> peerUrls, CancellationToken cancellationToken = default)
    {
        var request = new MemberUpdateRequest { ID = id };
        request.PeerURLs.Add(peerUrls);
        return _requests.SendAsync(
            request,
            isRead: false,
            static (endpoint, update, options) => endpoint.Cluster.MemberUpdateAsync(update, options),
            cancellationToken);
    }

    /// <summary>Promotes a learner to a voting member.</summary>
    /// <remarks>The server rejects the request until the learner has caught up with the leader.</remarks>
    public Task<MemberPromoteResponse> PromoteMemberAsync(ulong id, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new MemberPromoteRequest { ID = id },
            isRead: false,
            static (endpoint, promote, options) => endpoint.Cluster.MemberPromoteAsync(promote, options),
            cancellationToken);

    /// <summary>Transfers leadership to another member.</summary>
    /// <remarks>Only the leader accepts this request, so use a client whose only endpoint is the leader.</remarks>
    /// <param name="id">The ID of the member that becomes the leader.</param>
    /// <param name="cancellationToken">A token that cancels the call. Leadership might still be transferred.</param>
    public Task<MoveLeaderResponse> MoveLeaderAsync(ulong id, CancellationToken cancellationToken = default) =>
        _requests.SendAsync(
            new MoveLeaderRequest { TargetID = id },
            isRead: false,
            static (endpoint, move, options) => endpoint.Maintenance.MoveLeaderAsync(move, options),
            cancellationToken);
}
