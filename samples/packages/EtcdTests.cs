using dotnet_etcd;
using Etcdserverpb;
using Grpc.Net.Client;
using Microsoft.AspNetCore.TestHost;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Samples.Packages;

/// <summary>dotnet-etcd, with an etcd-compatible server in the same process.</summary>
public class EtcdTests
{
    [Fact]
    public async Task A_watch_delivers_every_put_in_order()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Services.AddVigil(options => options.InMemory = true);
        await using var app = builder.Build();
        app.MapVigil();
        await app.StartAsync();
        using var channel = GrpcChannel.ForAddress(
            "http://localhost", new GrpcChannelOptions { HttpHandler = app.GetTestServer().CreateHandler() });
        using var client = new EtcdClient(channel.CreateCallInvoker());
        var seen = new List<string>();
        var isOver = new TaskCompletionSource();
        await client.WatchRangeAsync("orders/", (WatchResponse response) =>
        {
            lock (seen)
            {
                seen.AddRange(response.Events.Select(static one => one.Kv.Value.ToStringUtf8()));
                if (seen.Count == 3)
                {
                    isOver.TrySetResult();
                }
            }
        });
        await client.PutAsync("orders/1", "new");
        await client.PutAsync("orders/1", "paid");
        await client.PutAsync("orders/1", "sent");
        await isOver.Task;
        Assert.Equal(["new", "paid", "sent"], seen);
        await app.StopAsync();
    }
}
