using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vigil.Server.Hosting.Http2;

namespace Vigil.Server.Hosting;

/// <summary>
/// Marks connections of listeners for other members: only the service that members call is reachable through them.
/// </summary>
internal sealed class PeerListener
{
    private static readonly ConditionalWeakTable<ListenOptions, PeerListener> Marked = [];

    /// <summary>Marks a listener and its connections, which are subject to the member's limits at once.</summary>
    public static void Mark(ListenOptions listen)
    {
        var mark = Marked.GetValue(listen, static _ => new PeerListener());
        listen.Use(next => connection =>
        {
            connection.Features.Set(mark);
            return connection.Features.Get<ConnectionAdmission>()?.TryAdmit() == false
                ? Task.CompletedTask
                : next(connection);
        });
    }

    /// <summary>Whether a listener is for members. Middleware that runs before the mark is set can ask too.</summary>
    public static bool IsMarked(ListenOptions listen) => Marked.TryGetValue(listen, out _);

    /// <summary>Makes an endpoint refuse calls that arrive through the wrong listener.</summary>
    public static void Guard(EndpointBuilder endpoint, bool isForPeers)
    {
        if (endpoint.RequestDelegate is not { } serve)
        {
            return;
        }

        endpoint.RequestDelegate = context =>
        {
            if (context.Features.Get<PeerListener>() is not null == isForPeers)
            {
                return serve(context);
            }

            context.Response.ContentType = "application/grpc";
            context.Response.Headers["grpc-status"] = "12";
            context.Response.Headers["grpc-message"] = isForPeers
                ? "vigil: this is a client URL; members are served at the peer URLs"
                : "vigil: this is a peer URL; clients are served at the client URLs";
            return Task.CompletedTask;
        };
    }
}
