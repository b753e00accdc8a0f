using System.Net;
using System.Net.Sockets;
using Vigil.Seams;

namespace Vigil.Sim.Audit.Servers;

/// <summary>Finds unused TCP ports on this machine.</summary>
internal static class FreePorts
{
    /// <summary>
    /// Below the ephemeral port range, so that no connection takes a member's port while the member is down.
    /// </summary>
    public const int From = 10_000;

    private const int To = 30_000;

    /// <summary>Draws a free port.</summary>
    public static int Draw(IEntropy entropy)
    {
        while (true)
        {
            var port = From + entropy.Next("audit.port", To - From);
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port);
                listener.Start();
                return port;
            }
            catch (SocketException)
            {
                // The port is in use; try another.
            }
        }
    }
}
