using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Vigil.Replica;
using Vigil.Server.Hosting.Http2;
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
            Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance, files, memory);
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
}
