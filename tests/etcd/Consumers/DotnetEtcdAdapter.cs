using dotnet_etcd;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Rpc = Etcdserverpb;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>Calls etcd through dotnet-etcd, and moves to the next member after a failure.</summary>
/// <remarks>
/// Watches use the library's gRPC client, because its own reconnects have the bugs in <see cref="DotnetEtcdTests"/>.
/// </remarks>
internal sealed class DotnetEtcdAdapter(IReadOnlyList<string> urls, bool requiresLeader) : IClient
{
    private readonly EtcdClient?[] _clients = new EtcdClient?[urls.Count];
    private int _member;

    private static DateTime Deadline => DateTime.UtcNow.AddSeconds(5);

    private EtcdClient Client => _clients[_member] ??= Connect([urls[_member]]);

    public static EtcdClient Connect(IEnumerable<string> urls) => new(
        string.Join(',', urls),
        configureChannelOptions: static channel => channel.Credentials = ChannelCredentials.Insecure);

    public Task<PutResponse> PutAsync(PutRequest request) =>
        AwaitAsync(Client.PutAsync(As<Rpc.PutRequest>(request), deadline: Deadline), As<PutResponse>);

    public Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request) => AwaitAsync(
        Client.DeleteAsync(As<Rpc.DeleteRangeRequest>(request), deadline: Deadline), As<DeleteRangeResponse>);

    public Task<RangeResponse> RangeAsync(RangeRequest request) =>
        AwaitAsync(Client.GetAsync(As<Rpc.RangeRequest>(request), deadline: Deadline), As<RangeResponse>);

    public Task<CompactionResponse> CompactAsync(CompactionRequest request) =>
        AwaitAsync(Client.CompactAsync(As<Rpc.CompactionRequest>(request), deadline: Deadline), As<CompactionResponse>);

    public Task<TxnResponse> TxnAsync(TxnRequest request) =>
        AwaitAsync(Client.TransactionAsync(As<Rpc.TxnRequest>(request), deadline: Deadline), As<TxnResponse>);

    public Task<long> GrantAsync(TimeSpan ttl) => AwaitAsync(
        Client.LeaseGrantAsync(new() { TTL = (long)ttl.TotalSeconds }, deadline: Deadline), static lease => lease.ID);

    public async Task<bool> RenewAsync(long lease)
    {
        using var call = Client.GetConnection().LeaseClient.LeaseKeepAlive(deadline: Deadline);
        await SendAsync(call.RequestStream, new() { ID = lease });
        return await AwaitAsync(call.ResponseStream.MoveNext(), _ => call.ResponseStream.Current.TTL > 0);
    }

    public async IAsyncEnumerable<WatchResponse> WatchAsync(WatchCreateRequest request)
    {
        using var call = Client.GetConnection().WatchClient.Watch(requiresLeader ? [new("hasleader", "true")] : null);
        await SendAsync(call.RequestStream, new() { CreateRequest = As<Rpc.WatchCreateRequest>(request) });
        while (await AwaitAsync(call.ResponseStream.MoveNext(), static hasNext => hasNext))
        {
            yield return As<WatchResponse>(call.ResponseStream.Current);
        }
    }

    /// <summary>Converts a message between the two libraries' generated classes.</summary>
    private static T As<T>(IMessage message)
        where T : IMessage, new()
    {
        var converted = new T();
        converted.MergeFrom(message.ToByteString());
        return converted;
    }

    private async Task SendAsync<T>(IClientStreamWriter<T> requests, T request)
    {
        try
        {
            await requests.WriteAsync(request);
        }
        catch (Exception failure)
        {
            throw FailOver(failure);
        }
    }

    private async Task<TResult> AwaitAsync<T, TResult>(Task<T> call, Func<T, TResult> convert)
    {
        try
        {
            return convert(await call);
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            // dotnet-etcd reports a missed deadline, and some failures to connect, as a cancellation.
            throw FailOver(failure);
        }
    }

    private RpcException FailOver(Exception failure)
    {
        _member = (_member + 1) % urls.Count;
        return failure as RpcException ?? new RpcException(new Status(StatusCode.Unavailable, failure.Message));
    }
}
