using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>Generated clients get the same responses in the fast mode and through HTTP/2.</summary>
public sealed class TransportTests
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("key");

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, OnMachines = true, Executions = 2)]
    [Trait("Category", "Slow")]
    public Task Calls_work_on_machines(SimEtcd etcd) => Calls_work(etcd);

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, OnMachines = true, Executions = 2)]
    [Trait("Category", "Slow")]
    public Task A_member_keeps_an_idle_connection_open(SimEtcd etcd) => etcd.StartClient("app", async app =>
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var url = new Uri(app.Urls[0]);
        await socket.ConnectAsync(url.Host, url.Port);
        await Task.Delay(TimeSpan.FromMinutes(5), app.Clock);
        Assert.False(socket.Poll(0, SelectMode.SelectRead), "The member has closed the connection.");
    }).Completion;

    [EtcdProperty(Members = 3, Faults = EtcdFaults.None, Executions = 2)]
    public Task Calls_work(SimEtcd etcd) => etcd.StartClient("app", async app =>
    {
        var kv = new KV.KVClient(app.Invoker);
        using var watch = new Watch.WatchClient(app.Invoker).Watch();
        await watch.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = Key, StartRevision = 2 } });
        await watch.RequestStream.CompleteAsync();

        var large = ByteString.CopyFrom(new byte[1_000_000]);
        await kv.PutAsync(new() { Key = Key, Value = large });
        Assert.Equal(large, (await kv.RangeAsync(new() { Key = Key })).Kvs[0].Value);
        Assert.True(await watch.ResponseStream.MoveNext() && await watch.ResponseStream.MoveNext());
        Assert.Equal(large, watch.ResponseStream.Current.Events[0].Kv.Value);

        var future = kv.RangeAsync(new() { Key = Key, Revision = 9 });
        Assert.True(EtcdErrors.FutureRev.Is(await Assert.ThrowsAsync<RpcException>(() => future.ResponseAsync)));
        var tooLarge = kv.PutAsync(new() { Key = Key, Value = ByteString.CopyFrom(new byte[3_000_000]) });
        var rejection = await Assert.ThrowsAsync<RpcException>(() => tooLarge.ResponseAsync);
        Assert.Contains("large", rejection.Status.Detail, StringComparison.Ordinal);
    }).Completion;
}
