using System.Net;
using System.Net.Sockets;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Vigil.Client.Hosting;
using Vigil.Replica;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Http2;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Connections have a share of a member's memory.</summary>
public sealed class ConnectionMemoryTests
{
    [Fact]
    public async Task Without_memory_a_port_gets_only_its_own_connections_until_memory_is_released()
    {
        var memory = new MemoryAccount(new MemoryPlan(HeapBytes: 32 << 20), TimeProvider.System);
        var files = new OpenFiles(max: null, TimeProvider.System, NullLogger<OpenFiles>.Instance);
        var sockets = new SocketListeners(
            Options.Create(new SocketTransportOptions()),
            NullLoggerFactory.Instance,
            files,
            memory,
            new Listeners(new VigilServerOptions { InMemory = true }));
        await using var listener = await sockets.BindAsync(new IPEndPoint(IPAddress.Loopback, 0));
        var others = memory.Connections.TryReserve(memory.Plan.ConnectionBytes, holder: null)!;
        List<(Socket Client, ConnectionContext? Server)> open = [];
        while (open.Count < files.OwnOfPort)
        {
            open.Add((await ConnectAsync(), await listener.AcceptAsync()));
        }

        using var rejected = await ConnectAsync();
        var accepting = listener.AcceptAsync().AsTask();
        await Task.WhenAny(accepting, rejected.ReceiveAsync(new byte[1]));
        Assert.False(accepting.IsCompleted);

        others.Dispose();
        open.Add((await ConnectAsync(), await accepting));
        Assert.NotEqual(0, memory.Connections.UsedBytes);
        foreach (var (client, server) in open)
        {
            client.Dispose();
            await server!.DisposeAsync();
        }

        Assert.Equal(0, memory.Connections.UsedBytes);

        async Task<Socket> ConnectAsync()
        {
            var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(listener.EndPoint);
            return client;
        }
    }

    [Fact(Timeout = Hang.Milliseconds)]
    public async Task In_another_host_only_the_connections_that_call_the_member_are_limited()
    {
        var memory = new MemoryAccount(new MemoryPlan(HeapBytes: 32 << 20), TimeProvider.System);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2);
        });
        builder.Services.AddVigil(options => options.InMemory = true).AddSingleton(memory);
        await using var app = builder.Build();
        app.MapVigil().MapGet("/shop", () => "open");
        await app.StartAsync();
        var files = app.Services.GetRequiredService<OpenFiles>();
        using var others = memory.Connections.TryReserve(memory.Plan.ConnectionBytes, holder: null);
        List<IDisposable> open = [];
        while (open.Count < 2 * (files.OwnOfPort + 1))
        {
            var (browser, client) = (Direct.Http(), VigilChannel.Connect(app.Urls.Last()));
            open.AddRange([browser, client]);
            Assert.Equal("open", await browser.GetStringAsync(new Uri($"{app.Urls.First()}/shop")));

            var failure = await Record.ExceptionAsync(() => client.PutAsync("k", "v"));
            Assert.Equal(
                open.Count > 2 * files.OwnOfPort ? "vigil: the server has too many connections" : null,
                (failure as RpcException)?.Status.Detail ?? failure?.Message);
        }

        open.ForEach(connection => connection.Dispose());
    }
}
