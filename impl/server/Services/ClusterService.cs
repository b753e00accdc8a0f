using Grpc.Core;
using Vigil.Api;
using Vigil.Replica;

namespace Vigil.Server;

/// <summary>etcd's <c>Cluster</c> service: lists and changes the members. Thread-safe.</summary>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class ClusterService : Cluster.ClusterBase
{
    private readonly LocalMember _member;

    /// <summary>Creates the service for <paramref name="member"/>.</summary>
    public ClusterService(LocalMember member) => _member = member;

    // The headers here have no revision, as in etcd: members are not part of the store.

    /// <inheritdoc/>
    public override async Task<MemberListResponse> MemberList(MemberListRequest request, ServerCallContext context)
    {
        if (request.Linearizable)
        {
            await _member.Cluster.ConfirmReadAsync(context.CancellationToken);
        }

        await _member.AdmitAsync(context, may => may.Known());
        var response = new MemberListResponse { Header = _member.Header(revision: 0) };
        response.Members.Add(_member.Cluster.Members);
        return response;
    }

    /// <inheritdoc/>
    public override async Task<MemberAddResponse> MemberAdd(MemberAddRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        var added =
            await _member.Cluster.AddMemberAsync(request.PeerURLs, request.IsLearner, context.CancellationToken);
        var response = new MemberAddResponse { Header = _member.Header(revision: 0), Member = added };
        response.Members.Add(_member.Cluster.Members);
        return response;
    }

    /// <inheritdoc/>
    public override async Task<MemberRemoveResponse> MemberRemove(
        MemberRemoveRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        await _member.Cluster.RemoveMemberAsync(request.ID, context.CancellationToken);
        var response = new MemberRemoveResponse { Header = _member.Header(revision: 0) };
        response.Members.Add(_member.Cluster.Members);
        return response;
    }

    /// <inheritdoc/>
    public override async Task<MemberUpdateResponse> MemberUpdate(
        MemberUpdateRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        await _member.Cluster.UpdateMemberAsync(request.ID, request.PeerURLs, context.CancellationToken);
        var response = new MemberUpdateResponse { Header = _member.Header(revision: 0) };
        response.Members.Add(_member.Cluster.Members);
        return response;
    }

    /// <inheritdoc/>
    public override async Task<MemberPromoteResponse> MemberPromote(
        MemberPromoteRequest request, ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Admin());
        await _member.Cluster.PromoteMemberAsync(request.ID, context.CancellationToken);
        var response = new MemberPromoteResponse { Header = _member.Header(revision: 0) };
        response.Members.Add(_member.Cluster.Members);
        return response;
    }
}
