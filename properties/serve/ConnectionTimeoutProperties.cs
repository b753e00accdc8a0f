using System.Net.Sockets;
using Vigil.Sim.Testing;
using Vigil.Simulation.Xunit;
using Xunit;

namespace Vigil.Properties.Serve;

/// <summary>A member closes the connection of a silent client at the documented time, and not before.</summary>
[Trait("Category", "Slow")]
public sealed class ConnectionTimeoutProperties
{
    private const int PlainPort = 2379;
    private const int TlsPort = 2380;
    private const int SharedPort = 2381;

    /// <summary>Kestrel adds up to two seconds to each timeout, and a ping has two timeouts.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(5);

    /// <summary>The preface of HTTP/2, an empty SETTINGS frame, and the acknowledgment of the member's.</summary>
    private static readonly byte[] Http2Start =
        [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 4, 1, 0, 0, 0, 0];

    [Simulated(Escalates = false, Executions = 1)]
    public async Task Silent_connections_are_closed(SimWorld world)
    {
        world.Start("usual", process => ServeAsync(process));
        world.Start("without-pings", process => ServeAsync(process, "--grpc-keepalive-interval=0"));
        await Task.Delay(TimeSpan.FromSeconds(5));

        await Task.WhenAll(
            RequireClosedAsync("usual", PlainPort, sent: [], seconds: 10),
            RequireClosedAsync("usual", PlainPort, sent: Http2Start[..2], seconds: 10),
            RequireClosedAsync("usual", TlsPort, sent: [], seconds: 10),
            RequireClosedAsync("usual", SharedPort, sent: [], seconds: 10),
            RequireClosedAsync("usual", SharedPort, sent: [0x16], seconds: 10),
            RequireClosedAsync("without-pings", PlainPort, Http2Start, seconds: 130),
            RequireClosedAsync("usual", PlainPort, Http2Start, seconds: 60 + 20));
    }

    private static Task<int> ServeAsync(MachineProcess process, params string[] flags)
    {
        var urls = $"http://0.0.0.0:{PlainPort},https://0.0.0.0:{TlsPort},"
            + $"http://0.0.0.0:{SharedPort},https://0.0.0.0:{SharedPort}";
        return ServeMember.VigilAsync(
            process, ["serve", "--in-memory", "--auto-tls", $"--listen-client-urls={urls}", .. flags]);
    }

    private static async Task RequireClosedAsync(string host, int port, byte[] sent, int seconds)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var begin = TimeProvider.System.GetTimestamp();
        await socket.ConnectAsync(host, port);
        await socket.SendAsync(sent);
        try
        {
            while (await socket.ReceiveAsync(new byte[1_000]) > 0)
            {
                // The client answers nothing.
            }
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionReset)
        {
            // A reset closes the connection too.
        }

        var timeout = TimeSpan.FromSeconds(seconds);
        Assert.InRange(TimeProvider.System.GetElapsedTime(begin), timeout, timeout + Margin);
    }
}
