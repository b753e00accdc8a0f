using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Vigil.Properties.Threads;

/// <summary>
/// What code may assume of TCP on the loopback address. <c>dotnet test</c> runs these tests on the system's sockets,
/// and properties/Control on the simulated ones.
/// </summary>
public sealed class SocketTests : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _client = new(SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _server;
    private readonly byte[] _buffer = new byte[8];

    public SocketTests()
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        _client.Connect(_listener.LocalEndPoint!);
        _server = _listener.Accept();
    }

    public void Dispose() => Array.ForEach([_client, _server, _listener], static socket => socket.Dispose());

    [Fact]
    public void Both_ends_know_each_other()
    {
        var (mine, its) = ((IPEndPoint)_client.LocalEndPoint!, (IPEndPoint)_server.RemoteEndPoint!);
        Assert.Equal((mine.Address, mine.Port), (its.Address.MapToIPv6(), its.Port));
        Assert.Equal(_listener.LocalEndPoint, _server.LocalEndPoint);
    }

    [Fact]
    public async Task Bytes_arrive_in_order_and_then_the_end()
    {
        var reads = Task.Run(() => ReadAllAsync(_server));
        await _client.SendAsync(new byte[] { 1, 2 });
        _client.Send([new ArraySegment<byte>([3]), new ArraySegment<byte>([4, 5])]);
        _client.Shutdown(SocketShutdown.Send);
        Assert.Equal([1, 2, 3, 4, 5], await reads);
        _server.Send([6]);
        Assert.Equal(1, await _client.ReceiveAsync(_buffer));
    }

    [Fact]
    public async Task A_sender_waits_for_a_slow_reader()
    {
        var sends = _client.SendAsync(new byte[24 << 20]);
        Assert.False(sends.IsCompleted);
        var reads = ReadAllAsync(_server);
        Assert.Equal(24 << 20, await sends);
        _client.Close();
        Assert.Equal(24 << 20, (await reads).Length);
    }

    [Fact]
    public void Peeking_and_polling_leave_the_bytes()
    {
        Assert.False(_server.Poll(1000, SelectMode.SelectRead));
        _client.Send([1, 2, 3]);
        Assert.True(_server.Poll(-1, SelectMode.SelectRead));
        Assert.Equal((3, 3), (_server.Receive(_buffer, SocketFlags.Peek), _server.Available));
        ArraySegment<byte>[] parts = [new byte[1], new byte[4]];
        Assert.Equal((3, 1, 3), (_server.Receive(parts), (int)parts[0][0], (int)parts[1][1]));
    }

    [Fact]
    public void A_blocking_read_times_out()
    {
        _server.ReceiveTimeout = 20;
        Assert.Equal(SocketError.TimedOut, ErrorOf(() => _server.Receive(_buffer)));
    }

    [Fact]
    public async Task A_read_can_be_canceled()
    {
        using var stop = new CancellationTokenSource();
        var reads = _server.ReceiveAsync(_buffer, stop.Token).AsTask();
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reads);
    }

    [Fact]
    public void Closing_with_unread_bytes_resets_the_connection()
    {
        _client.Send([1]);
        Assert.True(_server.Poll(-1, SelectMode.SelectRead));
        _server.Close();
        Assert.Equal(SocketError.ConnectionReset, ErrorOf(() => _client.Receive(_buffer)));
    }

    [Fact]
    public void Closing_without_lingering_resets_the_connection()
    {
        _server.LingerState = new LingerOption(true, 0);
        _server.Close();
        Assert.Equal(SocketError.ConnectionReset, ErrorOf(() => _client.Receive(_buffer)));
    }

    [Fact]
    public void The_second_send_to_a_closed_socket_fails()
    {
        _server.Close();
        Assert.Equal(0, _client.Receive(_buffer));
        Assert.Equal(1, _client.Send([1]));
        Assert.True(_client.Poll(-1, SelectMode.SelectError));
        Assert.Equal(SocketError.Shutdown, ErrorOf(() => _client.Send([1])));
    }

    [Fact]
    public async Task A_port_without_a_listener_refuses()
    {
        using var bound = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        bound.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var other = new TcpClient(AddressFamily.InterNetwork);
        var refused =
            await Assert.ThrowsAsync<SocketException>(() => other.ConnectAsync((IPEndPoint)bound.LocalEndPoint!));
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
    }

    [Fact]
    public void A_port_has_one_listener()
    {
        using var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        Assert.Equal(SocketError.AddressAlreadyInUse, ErrorOf(() => other.Bind(_listener.LocalEndPoint!)));
    }

    [Fact]
    public async Task Closing_a_listener_ends_its_accept()
    {
        var accepts = _listener.AcceptAsync();
        _listener.Close();
        Assert.Equal(
            SocketError.OperationAborted, (await Assert.ThrowsAsync<SocketException>(() => accepts)).SocketErrorCode);
    }

    [Fact]
    public async Task Localhost_is_looked_up()
    {
        var accepts = _listener.AcceptAsync();
        using var other = new TcpClient();
        await other.ConnectAsync("localhost", ((IPEndPoint)_listener.LocalEndPoint!).Port);
        using var accepted = await accepts;
        Assert.True(accepted.Connected);
    }

    private static SocketError ErrorOf(Action call) => Assert.Throws<SocketException>(call).SocketErrorCode;

    private static async Task<byte[]> ReadAllAsync(Socket socket)
    {
        using var all = new MemoryStream();
        await new NetworkStream(socket).CopyToAsync(all);
        return all.ToArray();
    }
}
