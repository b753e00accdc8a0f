using System.Net;
using System.Net.Sockets;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Machines;

/// <summary>TCP between simulated machines. All waits are in virtual time.</summary>
[Trait("Category", "Linux")]
public sealed class ConnectionTests
{
    private const int Port = 7;

    [Fact]
    [Trait("Category", "Slow")]
    public Task Bytes_arrive_in_order_when_the_link_lets_them() => OnMachines.CheckAsync(static async world =>
    {
        world.Start("other", EchoAsync);
        world.Start("server", EchoAsync);
        using var stream = await ConnectAsync();
        Assert.InRange(await TimeEchoAsync(stream, bytes: 1), 2, 20);
        await TimeEchoAsync(stream, bytes: 10 << 20);
        world.Slow("server", "test", TimeSpan.FromSeconds(1));
        Assert.InRange(await TimeEchoAsync(stream, bytes: 1), 1002, 1020);
        world.Slow("server", "test", TimeSpan.Zero);

        world.Block("test", "server");
        var echo = TimeEchoAsync(stream, bytes: 1);
        await Task.Delay(60_000);
        world.Unblock("test", "server");
        Assert.InRange(await echo, 60_000, 60_020);

        stream.Socket.Shutdown(SocketShutdown.Send);
        Assert.Equal(0, await stream.ReadAsync(new byte[1]));
    },
    executions: 5);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Each_fault_ends_a_connection_as_on_Linux() => OnMachines.CheckAsync(static async world =>
    {
        Assert.Equal(SocketError.ConnectionRefused, await ErrorOfAsync(ConnectAsync()));
        var server = world.Start("server", EchoAsync);
        var stream = await ConnectAsync();
        world.Reset("server", "test");
        Assert.Equal(SocketError.ConnectionReset, await ErrorOfAsync(stream.ReadAsync(new byte[1]).AsTask()));

        stream = await ConnectAsync();
        server.Restart();
        Assert.Equal(0, await stream.ReadAsync(new byte[1]));

        // After a power cut, only a peer that sends something learns of it.
        stream = await ConnectAsync();
        server.CutPower();
        var read = stream.ReadAsync(new byte[1]).AsTask();
        await Task.Delay(TimeSpan.FromHours(1));
        Assert.False(read.IsCompleted);
        stream.WriteByte(1);
        Assert.Equal(SocketError.ConnectionReset, await ErrorOfAsync(read));

        stream = await ConnectAsync();
        world.Block("test", "server");
        Assert.Equal(SocketError.TimedOut, await ErrorOfAsync(TimeEchoAsync(stream, bytes: 1)));
        Assert.Equal(SocketError.TimedOut, await ErrorOfAsync(ConnectAsync()));
    });

    [Fact]
    [Trait("Category", "Slow")]
    public Task Keep_alive_probes_find_a_peer_that_is_gone() => OnMachines.CheckAsync(
        static async world =>
        {
            var server = world.Start("server", EchoAsync);
            Assert.Equal((SocketError.ConnectionReset, 10), await ReadAfterAsync(server.CutPower));
            Assert.Equal((SocketError.TimedOut, 10 + (3 * 2)), await ReadAfterAsync(server.PowerOff));
            Assert.Equal(SocketError.TimedOut, await ErrorOfAsync(ConnectAsync()));

            static async Task<(SocketError Error, long Seconds)> ReadAfterAsync(Action fault)
            {
                await using var stream = await ConnectAsync();
                var socket = stream.Socket;
                socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
                socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 10);
                socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 2);
                socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
                await TimeEchoAsync(stream, bytes: 1);
                var begin = Environment.TickCount64;
                fault();
                var error = await ErrorOfAsync(stream.ReadAsync(new byte[1]).AsTask());
                return (error, (Environment.TickCount64 - begin + 500) / 1000);
            }
        },
        executions: 3);

    [Fact]
    [Trait("Category", "Long")]
    public async Task Data_is_split_and_the_trace_shows_the_connection()
    {
        var report = await OnMachines.FailAsync(static async world =>
        {
            world.Start("server", EchoAsync);
            _ = world.Disturb(new() { Kinds = Disturbances.ClockJump, Patterns = FaultPatterns.Splits });
            await using var stream = await ConnectAsync();
            await stream.WriteAsync(new byte[2]);
            Assert.Equal(2, await stream.ReadAsync(new byte[2]));
        });

        string[] lines = ["test → server: connects to port 7", "sends 2 bytes on port 7", "1 of 2 bytes to"];
        Assert.All(lines, line => Assert.Contains(line, report, StringComparison.Ordinal));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("A_kill_loses_an_order_that_is_marked_too_early", "writes 4 bytes to sent.txt")]
    [InlineData("A_retry_doubles_a_reservation", "POST /reservations/tea")]
    [InlineData("Each_order_is_reserved_once", null)]
    [Trait("Category", "Long")]
    public async Task The_bugs_of_the_outbox_are_found(string test, string? line)
    {
        const string Sample = "Vigil.Samples.Outbox";
        var tests = await Vigil.Sim.RaceFinder.ControlledTests.OpenAsync(TestAssembly.PathOf(Sample), lists: false);
        var result = await tests.SearchAsync(
            $"{Sample}.OutboxTests.{test}",
            new Vigil.Sim.Control.ScheduleOptions { Executions = line is null ? 50 : 500, ShrinkTime = TimeSpan.Zero });

        Assert.Null(result.NotSearched ?? result.Failure?.Doubt);
        Assert.Equal(line is not null, result.IsRed);

        // The failure is not shrunk, so only the page has its whole trace.
        Assert.Contains(line ?? "", result.Failure?.Found.Page ?? "", StringComparison.Ordinal);
    }

    private static async Task EchoAsync(MachineProcess process)
    {
        using var listener = new TcpListener(IPAddress.Any, Port);
        listener.Start();
        while (true)
        {
            _ = ServeAsync(await listener.AcceptTcpClientAsync());
        }

        static async Task ServeAsync(TcpClient client)
        {
            await using var stream = client.GetStream();
            await stream.CopyToAsync(stream);
        }
    }

    private static async Task<NetworkStream> ConnectAsync()
    {
        var client = new TcpClient();
        await client.ConnectAsync("server", Port);
        return client.GetStream();
    }

    /// <summary>The milliseconds until some bytes have come back.</summary>
    private static async Task<long> TimeEchoAsync(NetworkStream stream, int bytes)
    {
        var (sent, received, begin) = (new byte[bytes], new byte[bytes], Environment.TickCount64);
        Random.Shared.NextBytes(sent);
        await Task.WhenAll(stream.WriteAsync(sent).AsTask(), stream.ReadExactlyAsync(received).AsTask());
        Assert.True(sent.SequenceEqual(received));
        return Environment.TickCount64 - begin;
    }

    private static async Task<SocketError> ErrorOfAsync(Task call) =>
        Assert.IsType<SocketException>((await Record.ExceptionAsync(() => call))?.GetBaseException()).SocketErrorCode;
}
