using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Mapping;

namespace Vigil.Server;

/// <summary>etcd's <c>Lease</c> service. Thread-safe.</summary>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class LeaseService : Api.Lease.LeaseBase
{
    /// <summary>The most renewals of a stream that share one confirmation of the leader.</summary>
    private const int MaxRenewalsAtOnce = 4096;

    private readonly LocalMember _member;
    private readonly CancellationToken _stopping;

    /// <summary>Creates the service for <paramref name="member"/>.</summary>
    /// <param name="member">The member that serves the leases.</param>
    /// <param name="stopping">
    /// Cancelled when the server stops: every stream then ends with <see cref="EtcdErrors.Stopped"/>.
    /// </param>
    public LeaseService(LocalMember member, CancellationToken stopping)
    {
        _member = member;
        _stopping = stopping;
    }

    /// <inheritdoc/>
    public override async Task<LeaseGrantResponse> LeaseGrant(LeaseGrantRequest request, ServerCallContext context)
    {
        _member.AdmitLease(context);
        Result<LeaseGrantResult> result;
        do
        {
            // A generated id may be in use by now, so another one is tried; a requested id is refused then.
            var id = request.ID == 0 ? _member.Lessor.DrawId() : request.ID;
            result = await _member.WriteAsync<LeaseGrantResult>(new GrantLeaseCommand(id, request.TTL), context);
        }
        while (request.ID == 0 && result.Error == StoreError.LeaseExists);

        var grant = result.ValueOrThrow();
        return new LeaseGrantResponse
        {
            Header = _member.Header(grant.Revision),
            ID = grant.Lease.Id,
            TTL = grant.Lease.Seconds,
        };
    }

    /// <inheritdoc/>
    public override async Task<LeaseRevokeResponse> LeaseRevoke(LeaseRevokeRequest request, ServerCallContext context)
    {
        _member.Admit();
        var command = new RevokeLeaseCommand(request.ID);
        var revoke = (await _member.WriteAsync<LeaseRevokeResult>(command, context)).ValueOrThrow();
        return new LeaseRevokeResponse { Header = _member.Header(revoke.Revision) };
    }

    /// <inheritdoc/>
    public override async Task LeaseKeepAlive(
        IAsyncStreamReader<LeaseKeepAliveRequest> requestStream,
        IServerStreamWriter<LeaseKeepAliveResponse> responseStream,
        ServerCallContext context)
    {
        var leaderless = _member.LeaderlessFor(context);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(
            context.CancellationToken, _stopping, leaderless);
        try
        {
            await using var batches =
                new RequestBatches(requestStream, MaxRenewalsAtOnce, ending.Token);
            while (await batches.ReadAsync() is [_, ..] batch)
            {
                await RenewAsync(batch, responseStream, context, ending.Token);
            }
        }
        catch (Exception e) when (StreamErrors.IsEnd(e, ending.Token))
        {
            if (_stopping.IsCancellationRequested)
            {
                throw EtcdErrors.Stopped.ToException();
            }

            if (leaderless.IsCancellationRequested)
            {
                throw EtcdErrors.NoLeader.ToException();
            }

            // The client has disconnected and does not need a status.
        }
    }

    /// <inheritdoc/>
    public override async Task<LeaseTimeToLiveResponse> LeaseTimeToLive(
        LeaseTimeToLiveRequest request,
        ServerCallContext context)
    {
        await _member.AdmitAsync(context, may => may.Known());
        var response = new LeaseTimeToLiveResponse { ID = request.ID, TTL = -1 };

        // The leader knows the remaining time. The keys are read from this member, after it has caught up.
        var finding = _member.Cluster.FindLeaseAsync(request.ID, context.CancellationToken).AsTask();
        await Task.WhenAll(
            finding,
            request.Keys ? _member.Cluster.ConfirmReadAsync(context.CancellationToken).AsTask() : Task.CompletedTask);
        if (await finding is var (granted, remaining))
        {
            response.TTL = remaining;
            response.GrantedTTL = granted;
            if (request.Keys && await FindAsync(request.ID, context) is { } lease)
            {
                response.Keys.AddRange(lease.Keys.Select(key => key.ToWire()));
            }
        }

        response.Header = _member.Header();
        return response;
    }

    /// <inheritdoc/>
    /// <remarks>
    /// On the leader, sorted by expiry and then by the order of the grants. Other members do not know the remaining
    /// times and sort by the order of the grants. This is etcd's order.
    /// </remarks>
    public override async Task<LeaseLeasesResponse> LeaseLeases(LeaseLeasesRequest request, ServerCallContext context)
    {
        var leads = _member.Cluster.Status.Leader == _member.Identity.MemberId;
        var memory = new ResponseMemory(_member.Memory, context) { Remedy = "revoke leases, or provide more memory" };
        var leases = await _member.ReadAsync(
            context,
            MayList,
            () => leads
                ? _member.Lessor.ListByDeadline(memory)
                : [.. _member.Store.ListLeases(memory).OrderBy(lease => lease.Grant)],
            memory);
        var response = new LeaseLeasesResponse { Header = _member.Header() };
        response.Leases.AddRange(leases.Select(lease => new LeaseStatus { ID = lease.Id }));
        return response;
    }

    /// <summary>Renews leases and responds in order, up to the first lease that the caller may not renew.</summary>
    private async Task RenewAsync(
        List<long> requested,
        IServerStreamWriter<LeaseKeepAliveResponse> responses,
        ServerCallContext context,
        CancellationToken ending)
    {
        var may = _member.Auth.Check(await _member.Authenticator.FindAsync(context), _member.Store);
        var ids = new List<long>(requested.Count);
        EtcdError? rejection = null;
        foreach (var id in requested)
        {
            rejection = may.Known() ?? may.Lease(id);
            if (rejection is not null)
            {
                break;
            }

            ids.Add(id);
        }

        // The header is read first, so that the leases existed at its revision.
        var header = _member.Header();
        var ttls = ids.Count == 0 ? [] : await _member.Cluster.RenewAsync([.. ids], ending);
        for (var i = 0; i < ids.Count; i++)
        {
            responses.WriteOptions = i < ids.Count - 1 ? StreamWrites.Unflushed : null;
            await responses.SendAsync(new() { Header = header, ID = ids[i], TTL = ttls[i] }, ending);
        }

        if (rejection is not null)
        {
            throw rejection.ToException();
        }
    }

    /// <summary>Listing all leases requires the permission to read every key that is attached to one.</summary>
    private EtcdError? MayList(AuthCheck may) =>
        may.Known() ?? (may.Admin() is null ? null : CheckKeysOfAll(may, _member.Store.ListLeases()));

    private static EtcdError? CheckKeysOfAll(AuthCheck may, IEnumerable<LeaseInfo> leases) =>
        leases.Select(lease => may.KeysOf(lease.Id)).FirstOrDefault(refusal => refusal is not null);

    private ValueTask<LeaseInfo?> FindAsync(long id, ServerCallContext context)
    {
        var memory = new ResponseMemory(_member.Memory, context) { Remedy = "request the lease without its keys" };
        return _member.ReadAsync(context, may => may.KeysOf(id), () => _member.Store.FindLease(id, memory), memory);
    }
}
