using System.Net;
using System.Net.Sockets;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>The proxy in front of a server forwards bytes unchanged, as fast as its simulated links allow.</summary>
public sealed class TcpProxyTests : IDisposable
{
    private readonly ManualClock _clock = new();
    private readonly Links _links;
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);
    private readonly TcpProxy _proxy;

    public TcpProxyTests()
    {
        _links = new Links(_clock);
        _server.Start();
        _proxy = new TcpProxy("a", (IPEndPoint)_server.LocalEndpoint, _links, (_, _) => "client 0");
    }

    public void Dispose()
    {
        _proxy.Dispose();
        _server.Dispose();
    }

    [Fact]
    public async Task Bytes_are_forwarded_in_both_directions()
    {
        var (client, server) = await ConnectAsync();
        await client.SendAsync(new byte[] { 1, 2, 3 });
        Assert.Equal([1, 2, 3], await ReadAsync(server, 3));
        await server.SendAsync(new byte[] { 4 });
        Assert.Equal([4], await ReadAsync(client, 1));
    }

    [Fact]
    public async Task Bytes_sent_during_a_stall_arrive_after_it()
    {
        var (client, server) = await ConnectAsync();
        _links.Of("client 0", "a").Stall();
        await client.SendAsync(new byte[] { 1 });
        await server.SendAsync(new byte[] { 2 });

        // The other direction is a separate link.
        Assert.Equal([2], await ReadAsync(client, 1));
        Assert.Equal(0, server.Available);
        _links.Of("client 0", "a").Resume();
        Assert.Equal([1], await ReadAsync(server, 1));
    }

    [Fact]
    public async Task Overlapping_stalls_end_with_the_last_one()
    {
        var link = _links.Of("client 0", "a");
        link.Stall();
        link.Stall();
        var pass = link.PassAsync(1, CancellationToken.None);
        link.Resume();
        Assert.False(pass.IsCompleted);
        link.Resume();
        await pass;
    }

    [Fact]
    public async Task A_slow_link_delays_bytes_by_latency_and_bandwidth()
    {
        var link = _links.Of("client 0", "a");
        link.Slow(delayMs: 10, bytesPerSecond: 1_000);
        var pass = link.PassAsync(500, CancellationToken.None);
        Assert.False(pass.IsCompleted);
        Assert.Equal(TimeSpan.FromMilliseconds(510), await _clock.FireAsync(CancellationToken.None));
        await pass;
    }

    [Fact]
    public async Task A_reset_closes_client_and_server_connections()
    {
        var (client, server) = await ConnectAsync();
        _proxy.Reset("somebody else");
        await client.SendAsync(new byte[] { 1 });
        Assert.Equal([1], await ReadAsync(server, 1));
        _proxy.Reset("client 0");
        await Assert.ThrowsAsync<SocketException>(() => ReadAsync(client, 1));
        await Assert.ThrowsAsync<SocketException>(() => ReadAsync(server, 1));
    }

    [Fact]
    public async Task A_connection_to_an_unreachable_server_is_reset()
    {
        _server.Stop();
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await Assert.ThrowsAsync<SocketException>(async () =>
        {
            // The connection may be reset before it is reported as established.
            await client.ConnectAsync(_proxy.Address);
            await ReadAsync(client, 1);
        });
    }

    [Fact]
    public async Task Disposing_the_proxy_closes_all_connections()
    {
        var (client, _) = await ConnectAsync();
        _proxy.Dispose();
        await _proxy.Work;
        await Assert.ThrowsAsync<SocketException>(() => ReadAsync(client, 1));
    }

    private async Task<(Socket Client, Socket Server)> ConnectAsync()
    {
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var accept = _server.AcceptSocketAsync();
        await client.ConnectAsync(_proxy.Address);
        return (client, await accept);
    }

    private static async Task<byte[]> ReadAsync(Socket socket, int count)
    {
        var bytes = new byte[count];
        for (var read = 0; read < count;)
        {
            var more = await socket.ReceiveAsync(bytes.AsMemory(read));
            read += more > 0 ? more : throw new SocketException((int)SocketError.ConnectionReset);
        }

        return bytes;
    }
}
