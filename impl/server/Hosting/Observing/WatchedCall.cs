using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Http;

namespace Vigil.Server.Hosting.Observing;

/// <summary>A call in progress.</summary>
/// <param name="Method">The statistics of its method.</param>
/// <param name="Context">The HTTP request; only valid during the call.</param>
/// <param name="Begin">The start, as a timestamp of the host's clock.</param>
/// <param name="Activity">The activity of a traced call; otherwise null.</param>
internal readonly record struct WatchedCall(
    MethodCalls Method, HttpContext Context, long Begin, Activity? Activity)
{
    /// <summary>The client's address, or a description for a Unix socket.</summary>
    public string Client => Context.Connection is { RemoteIpAddress: { } address, RemotePort: var port }
        ? new IPEndPoint(address, port).ToString()
        : "Unix socket";
}
