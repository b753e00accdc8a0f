using System.Runtime.CompilerServices;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Etcd;

namespace Vigil.Tests.Etcd;

/// <summary>Calls a store through generated clients, with one stream for each watch.</summary>
internal sealed class RemoteAdapter(CallInvoker server, AdapterFeatures features) : IEtcdAdapter
{
    private readonly KV.KVClient _keys = new(server);

    public AdapterFeatures Features => features;

    public Task<PutResponse> PutAsync(PutRequest request) => _keys.PutAsync(request).ResponseAsync;

    public Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request) =>
        _keys.DeleteRangeAsync(request).ResponseAsync;

    public Task<RangeResponse> RangeAsync(RangeRequest request) => _keys.RangeAsync(request).ResponseAsync;

    public Task<CompactionResponse> CompactAsync(CompactionRequest request) =>
        _keys.CompactAsync(request).ResponseAsync;

    public IAsyncEnumerable<WatchResponse> WatchAsync(WatchCreateRequest request) => ReadAsync(request, default);

    private async IAsyncEnumerable<WatchResponse> ReadAsync(
        WatchCreateRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        using var call = new Watch.WatchClient(server).Watch(cancellationToken: stop);
        await call.RequestStream.WriteAsync(new() { CreateRequest = request }, stop);
        while (await call.ResponseStream.MoveNext(stop))
        {
            yield return call.ResponseStream.Current;
        }
    }
}
