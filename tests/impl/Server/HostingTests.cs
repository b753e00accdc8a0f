using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Api.Peers;
using Vigil.Client.Hosting;
using Vigil.Samples.Web;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Vigil embedded in another application's process.</summary>
public sealed class HostingTests
{
    [Fact]
    public async Task A_server_can_be_started_and_stopped_in_process()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        await using var client = VigilChannel.Connect(host.Urls[0]);
        await client.PutAsync("greeting", "hello", timeout.Token);

        var read = await client.GetAsync("greeting", timeout.Token);
        Assert.Equal("hello", Assert.Single(read.Kvs).Value.ToStringUtf8());
    }

    [Fact]
    public async Task Vigil_can_be_added_to_an_existing_ASP_NET_Core_host()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddVigil(options => options.InMemory = true);
        await using var app = builder.Build();
        app.MapVigil();
        await app.StartAsync(timeout.Token);

        await using var client = VigilChannel.Connect(app.Urls.Single());
        Assert.Equal(2, (await client.PutAsync("greeting", "hello", timeout.Token)).Header.Revision);
        await app.StopAsync(timeout.Token);
    }

    [Fact]
    public async Task An_application_serves_its_own_endpoints_next_to_the_store()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var app = ColorsApp.Build(webPort: 0, clientPort: 0);
        await app.StartAsync(timeout.Token);
        string[] urls = [.. app.Urls];
        await using var client = VigilChannel.Connect(urls[1]);
        using var people = Direct.Http();
        people.BaseAddress = new Uri(urls[0]);
        using var put = await people.PutAsync(
            new Uri("/colors/sky?value=blue", UriKind.Relative), content: null, timeout.Token);
        Assert.Equal(HttpStatusCode.NoContent, put.StatusCode);

        var read = await client.GetAsync("colors/sky", timeout.Token);
        Assert.Equal("blue", Assert.Single(read.Kvs).Value.ToStringUtf8());
        await client.PutAsync("colors/sky", "grey", timeout.Token);
        Assert.Equal("grey", await people.GetStringAsync(new Uri("/colors/sky", UriKind.Relative), timeout.Token));
        using var none = await people.GetAsync(new Uri("/colors/grass", UriKind.Relative), timeout.Token);
        Assert.Equal(HttpStatusCode.NotFound, none.StatusCode);
        await app.StopAsync(timeout.Token);
    }

    /// <summary>
    /// A custom host maps all services on every endpoint, so that the endpoint has to refuse peer calls.
    /// </summary>
    [Fact]
    public async Task Peer_calls_are_refused_at_client_URLs()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        var folder = Directory.CreateTempSubdirectory("vigil-hosting-");
        try
        {
            await using var app = Build(options => options.DataDir = folder.FullName);
            await app.StartAsync(timeout.Token);
            using var channel = Direct.Channel(app.Urls.Single());
            var refusal = await Assert.ThrowsAsync<RpcException>(() => new Peer.PeerClient(channel)
                .MembersAsync(new MembersCall(), cancellationToken: timeout.Token).ResponseAsync);
            Assert.Equal(StatusCode.Unimplemented, refusal.StatusCode);
            Assert.StartsWith("vigil: this is a client URL", refusal.Status.Detail, StringComparison.Ordinal);
            await using var client = VigilChannel.Connect(app.Urls.Single());
            Assert.Equal(2, (await client.PutAsync("greeting", "hello", timeout.Token)).Header.Revision);
            await app.StopAsync(timeout.Token);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void AddVigil_refuses_invalid_options_by_name()
    {
        var refusal = Assert.Throws<OptionsValidationException>(
            () => Build(options => (options.InMemory, options.Limits) = (true, new() { WatchStreamsMax = 0 })));
        Assert.Equal("VigilServerOptions.Limits.WatchStreamsMax must be at least 1, but is 0.", refusal.Message);
    }

    [Fact]
    public async Task VigilHost_refuses_invalid_options_by_name()
    {
        var options = new VigilServerOptions { InMemory = true, Limits = new ServerLimits { WatchStreamsMax = 0 } };
        var refusal = await Assert.ThrowsAsync<StartException>(
            () => VigilHost.StartAsync(options, CancellationToken.None));
        Assert.Equal("VigilServerOptions.Limits.WatchStreamsMax must be at least 1, but is 0.", refusal.Message);
    }

    [Theory]
    [InlineData(false, null, null, "DataDir is not set: specify a directory, or set InMemory")]
    [InlineData(false, null, "a=http://127.0.0.1:1", "DataDir is not set")]
    [InlineData(true, "data", null, "has both DataDir and InMemory")]
    [InlineData(true, null, "a=http://127.0.0.1:1", "describes a cluster, whose members need a disk")]
    public async Task A_server_uses_memory_only_on_request(bool inMemory, string? data, string? members, string cause)
    {
        var options = new VigilServerOptions();
        Configure(options);

        Exception[] rejections =
        [
            await Assert.ThrowsAsync<StartException>(() => VigilHost.StartAsync(options, default)),
            Assert.Throws<OptionsValidationException>(() => Build(Configure)),
        ];

        Assert.All(rejections, rejection => Assert.Contains(cause, rejection.Message, StringComparison.Ordinal));

        void Configure(VigilServerOptions set) =>
            (set.InMemory, set.DataDir, set.Cluster) = (inMemory, data, new() { InitialCluster = members });
    }

    internal static WebApplication Build(Action<VigilServerOptions> configure)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddVigil(configure);
        var app = builder.Build();
        app.MapVigil();
        return app;
    }
}
