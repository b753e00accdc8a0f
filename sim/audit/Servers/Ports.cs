using System.Net;
using System.Net.Sockets;

namespace Vigil.Sim.Audit;

/// <summary>Assigns ports to members, which keep them across restarts. Thread-safe.</summary>
/// <remarks>
/// A process claims a block of ports by listening on the first of them until it ends, so no two processes assign the
/// same port. The blocks are below the system's range for outgoing connections: a port in that range could be reused
/// while its member is down, even by a client that tries to reach the member and then connects to itself.
/// </remarks>
internal static class Ports
{
    /// <summary>Browsers refuse to connect to port 10080.</summary>
    private const int First = 10_100;
    private const int Blocks = 20;
    private const int BlockSize = 495;

    private static readonly Lazy<TcpListener> Claim = new(static () => Enumerable.Range(0, Blocks)
        .Select(static block => TryListen(First + (block * BlockSize))).FirstOrDefault(static one => one is not null)
        ?? throw new InvalidOperationException(
            $"All {Blocks} blocks of ports from {First} are claimed: run fewer audits or tests at once."));

    private static int _assigned;

    /// <summary>A port at which nobody listens. It is assigned again only after all others of the block.</summary>
    /// <exception cref="InvalidOperationException">No port is free.</exception>
    public static int Next()
    {
        var first = ((IPEndPoint)Claim.Value.LocalEndpoint).Port;
        for (var tries = 0; tries < BlockSize; tries++)
        {
            var port = first + (Interlocked.Increment(ref _assigned) % BlockSize);
            using var probe = TryListen(port);
            if (probe is not null)
            {
                return port;
            }
        }

        throw new InvalidOperationException($"No port from {first} to {first + BlockSize - 1} is free.");
    }

    /// <summary>Listens on a port; null if it is in use.</summary>
    private static TcpListener? TryListen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
