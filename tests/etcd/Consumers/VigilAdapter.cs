using Grpc.Core;
using Vigil.Api;
using Vigil.Client;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>Calls etcd through Vigil.Client.</summary>
internal class VigilAdapter(VigilClient client, bool requiresLeader = true) : IClient
{
    public virtual Task<PutResponse> PutAsync(PutRequest request) => client.PutAsync(request, default);

    public Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request) => client.DeleteAsync(request, default);

    public Task<RangeResponse> RangeAsync(RangeRequest request) => client.GetAsync(request, default);

    public Task<CompactionResponse> CompactAsync(CompactionRequest request) => client.CompactAsync(request, default);

    public Task<TxnResponse> TxnAsync(TxnRequest request) => client.TxnAsync(request, default);

    public async Task<long> GrantAsync(TimeSpan ttl) => (await client.GrantLeaseAsync(ttl, default)).ID;

    public async Task<bool> RenewAsync(long lease)
    {
        try
        {
            return (await client.KeepLeaseAliveOnceAsync(lease, default)).TTL > 0;
        }
        catch (RpcException failure) when (EtcdErrors.LeaseNotFound.Is(failure))
        {
            return false;
        }
    }

    public IAsyncEnumerable<WatchResponse> WatchAsync(WatchCreateRequest request)
    {
        var options = new ClientWatchOptions
        {
            Key = request.Key,
            RangeEnd = request.RangeEnd,
            StartRevision = request.StartRevision,
            PrevKv = request.PrevKv,
            NoPut = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput),
            NoDelete = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete),
            ProgressNotify = request.ProgressNotify,
            CreatedNotify = request.StartRevision == 0,
            RequireLeader = requiresLeader,
        };
        return client.WatchAsync(options, default);
    }
}
