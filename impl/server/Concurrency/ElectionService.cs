using Grpc.Core;
using Vigil.Api;
using Vigil.Core;
using Vigil.Replica;
using Vigil.Server.Mapping;

namespace Vigil.Server.Concurrency;

/// <summary>
/// etcd's <c>Election</c> service: the owner of the oldest key is the leader, and publishes the key's value.
/// Thread-safe.
/// </summary>
[BindServiceMethod(typeof(WireBinding), nameof(WireBinding.Bind))]
internal sealed class ElectionService(Claims claims) : Election.ElectionBase
{
    /// <inheritdoc/>
    public override async Task<CampaignResponse> Campaign(CampaignRequest request, ServerCallContext context)
    {
        var (claim, header) = await claims.OwnAsync(
            request.Name, request.Lease, request.Value, ClaimErrors.NotLeader, context);
        return new CampaignResponse
        {
            Header = header,
            Leader = new LeaderKey
            {
                Name = request.Name,
                Key = claim.Key,
                Rev = claim.CreateRevision,
                Lease = claim.Lease,
            },
        };
    }

    /// <inheritdoc/>
    /// <remarks>
    /// If the request does not contain the lease, the key keeps it; etcd attaches a new one of 60 s instead.
    /// </remarks>
    public override async Task<ProclaimResponse> Proclaim(ProclaimRequest request, ServerCallContext context)
    {
        var leader = request.Leader ?? throw ClaimErrors.LeaderMissing.ToException();
        var proclaimed = await WhileLeadingAsync(leader, context, new RequestOp
        {
            RequestPut = new PutRequest
            {
                Key = leader.Key,
                Value = request.Value,
                Lease = leader.Lease,
                IgnoreLease = leader.Lease == 0,
            },
        });
        return proclaimed.Succeeded
            ? new ProclaimResponse { Header = proclaimed.Header }
            : throw ClaimErrors.NotLeader.ToException();
    }

    /// <inheritdoc/>
    /// <remarks>Succeeds if the caller is not the leader.</remarks>
    public override async Task<ResignResponse> Resign(ResignRequest request, ServerCallContext context)
    {
        var leader = request.Leader ?? throw ClaimErrors.LeaderMissing.ToException();
        var resigned = await WhileLeadingAsync(
            leader, context, new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = leader.Key } });
        return new ResignResponse { Header = resigned.Header };
    }

    /// <inheritdoc/>
    public override async Task<LeaderResponse> Leader(LeaderRequest request, ServerCallContext context)
    {
        var oldest = await claims.OldestAsync(request.Name, context);
        return oldest.Claim is { } leader
            ? new LeaderResponse { Header = oldest.Header, Kv = leader }
            : throw ClaimErrors.NoLeader.ToException();
    }

    /// <inheritdoc/>
    /// <remarks>
    /// Sends every value that a leader publishes while it is observed, and at least the latest value of each leader
    /// that is not replaced immediately.
    /// </remarks>
    public override Task Observe(
        LeaderRequest request, IServerStreamWriter<LeaderResponse> responseStream, ServerCallContext context) =>
        claims.WhileServedAsync<bool>(request.Name, context, async ending =>
        {
            using var memory = claims.Reserve(request.Name, valueBytes: 0);
            Api.KeyValue? last = null;
            while (true)
            {
                var oldest = await claims.OldestAsync(request.Name, context);
                if (oldest.Claim is { } leader)
                {
                    // After a compaction, the leader may still have the value that was sent last.
                    if (!leader.Equals(last))
                    {
                        await SendAsync(new LeaderResponse { Header = oldest.Header, Kv = leader });
                    }

                    last = await FollowAsync(leader, oldest.Header.Revision + 1, SendAsync, ending);
                }
                else
                {
                    using var changes = claims.Watch(oldest.Header.Revision + 1, ClaimRequests.RangeOf(request.Name));
                    await changes.NextAsync(ending);
                }
            }

            Task SendAsync(LeaderResponse response)
            {
                memory.Cover(Claims.SizeOfCall(request.Name, response.Kv.CalculateSize()));
                return responseStream.SendAsync(response, ending);
            }
        });

    /// <summary>Sends the values of one leader until it resigns or they are compacted; returns the last.</summary>
    private async Task<Api.KeyValue> FollowAsync(
        Api.KeyValue leader, long revision, Func<LeaderResponse, Task> send, CancellationToken ending)
    {
        using var changes = claims.Watch(revision, KeyRange.Exact(leader.Key.ToStore()));
        while (await changes.NextAsync(ending) is { } next)
        {
            foreach (var change in next.Events)
            {
                if (change.Type == Api.Event.Types.EventType.Delete)
                {
                    return leader;
                }

                leader = change.Kv;
                await send(new LeaderResponse { Header = next.Header, Kv = leader });
            }
        }

        return leader;
    }

    private Task<TxnResponse> WhileLeadingAsync(LeaderKey leader, ServerCallContext context, RequestOp op)
    {
        var txn = new TxnRequest { Compare = { ClaimRequests.IsAsMade(leader.Key, leader.Rev) } };
        txn.Success.Add(op);
        return claims.TxnAsync(txn, context);
    }
}
