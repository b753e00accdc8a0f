using System.Net;
using System.Net.Sockets;

namespace Vigil.Tests.Support;

/// <summary>Assigns ports to members, which keep them across restarts.</summary>
/// <remarks>
/// The ports are below the system's range for outgoing connections. A port in that range could be reused while its
/// member is down, even by a client that tries to reach the member and then connects to itself.
/// </remarks>
internal static class Ports
{
    private const int First = 10_000;
    private const int Count = 20_000;

    /// <summary>Concurrent test runs start at different ports.</summary>
    private static int _last = Environment.ProcessId * 97 % Count;

    /// <summary>A port at which nobody listens and that this process hasn't assigned yet.</summary>
    public static int Next()
    {
        for (var tries = 0; tries < Count; tries++)
        {
            var port = First + (Interlocked.Increment(ref _last) % Count);
            if (IsFree(port))
            {
                return port;
            }
        }

        throw new InvalidOperationException($"No port from {First} to {First + Count - 1} is free.");
    }

    private static bool IsFree(int port)
    {
        try
        {
            using var probe = new TcpListener(IPAddress.Loopback, port);
            probe.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
