using System.Net;
using System.Reflection;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Vigil.Server.Hosting.Http2;
using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>The client port of a member on simulated machines. It passes gRPC calls to the member's services.</summary>
/// <remarks>
/// The member runs as in the fast mode. Each TCP connection is paired with a connection of the fast mode between the
/// same two names. Faults therefore affect both connections, and the observer and the trace see the real caller.
/// </remarks>
internal sealed class Http2Endpoint(SimWorld world, MachineProcess process) : IHttpApplication<HttpContext>
{
    private const int Port = 2379;

    /// <summary>With an infinite timeout, Kestrel would close idle connections at its next heartbeat.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromDays(365);

    private readonly Dictionary<string, Connection> _connections = new(StringComparer.Ordinal);

    /// <summary>Returns the client URL of a member.</summary>
    public static string UrlOf(string member) => $"http://{member}:{Port}";

    /// <summary>Starts the machine of a member's port, and waits until it listens.</summary>
    public static Task StartAsync(SimWorld world, string member)
    {
        world.Network.Forwarders.Add(member);
        return world.Start(member, process => new Http2Endpoint(world, process).ListenAsync()).Completion;
    }

    /// <inheritdoc/>
    public HttpContext CreateContext(IFeatureCollection contextFeatures)
    {
        ReusedStreams.ClearMark(contextFeatures);
        return new DefaultHttpContext(contextFeatures);
    }

    /// <inheritdoc/>
    public Task ProcessRequestAsync(HttpContext context) =>
        process.Spawn("call", () => new ForwardedCall(context, ConnectionOf(context.Connection)).RunAsync());

    /// <inheritdoc/>
    public void DisposeContext(HttpContext context, Exception? exception)
    {
        // The context owns nothing, and the spawned task has reported its exception.
    }

    private Task ListenAsync()
    {
        var options = new KestrelServerOptions { AddServerHeader = false };
        options.Listen(IPAddress.Any, Port, static port => port.Protocols = HttpProtocols.Http2);
        options.Limits.Http2.MaxStreamsPerConnection = int.MaxValue;
        options.Limits.KeepAliveTimeout = IdleTimeout;
        options.Limits.MaxRequestBodySize = null;
        options.Limits.MinRequestBodyDataRate = null;
        options.Limits.MinResponseDataRate = null;

        // Inline scheduling saves steps that clients can't observe.
        var sockets = Options.Create(new SocketTransportOptions { UnsafePreferInlineScheduling = true });
        var loggers = NullLoggerFactory.Instance;
        var server = new KestrelServer(Options.Create(options), new SocketTransportFactory(sockets, loggers), loggers);
        SkipHeartbeat(server);
        return server.StartAsync(this, CancellationToken.None);
    }

    /// <summary>
    /// Kestrel's heartbeat wakes a thread each virtual second, only to check timeouts that this port doesn't have. One
    /// beat sets the date of responses. If Kestrel's internals change, the heartbeat runs as usual.
    /// </summary>
    private static void SkipHeartbeat(KestrelServer server)
    {
        const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
        var inner = typeof(KestrelServer).GetField("_innerKestrelServer", Private)?.GetValue(server);
        if (inner?.Get("ServiceContext") is { } context && context.Get("Heartbeat") is { } heartbeat)
        {
            heartbeat.Call("OnHeartbeat");
            context.Call("set_Heartbeat", [null]);
        }
    }

    private Connection ConnectionOf(ConnectionInfo tcp)
    {
        if (!_connections.TryGetValue(tcp.Id, out var connection))
        {
            var name = world.Host?.NameOf(tcp.RemoteIpAddress ?? IPAddress.None);
            var caller = world.Machines.FirstOrDefault(machine => machine.Name == name)?.Process ?? world.Test;
            connection = _connections[tcp.Id] = world.Network.Open(caller, process.Name);
        }

        return connection;
    }
}
