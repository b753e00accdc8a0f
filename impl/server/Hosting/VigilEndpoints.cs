using System.Net;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Vigil.Replica;
using Vigil.Server.Concurrency;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Hosting.Http2;
using Vigil.Server.Hosting.Observing;
using Vigil.Server.Hosting.Pages;
using Vigil.Server.Hosting.Tls;
using Vigil.Server.Hosting.Transport;

namespace Vigil.Server.Hosting;

/// <summary>
/// Provides extension methods that map Vigil's services and configure the listeners of an ASP.NET Core host.
/// </summary>
public static class VigilEndpoints
{
    /// <summary>
    /// Maps etcd's gRPC services. For a member with a data directory, also maps the peer service that other members
    /// call.
    /// </summary>
    /// <remarks>
    /// The peer service is reachable only through listeners that are marked with <see cref="UseVigilPeers"/>. The
    /// client services are reachable only through the other listeners. A call through the wrong listener is rejected,
    /// regardless of the host's other configuration.
    /// </remarks>
    /// <param name="routes">The route builder of a host that has called <see cref="VigilServices.AddVigil"/>.</param>
    /// <returns>The same route builder, so that calls can be chained.</returns>
    public static IEndpointRouteBuilder MapVigil(this IEndpointRouteBuilder routes)
    {
        var streams = routes.ServiceProvider.GetRequiredService<OpenStreams>();
        Map<KvService>(routes);
        Map<WatchService>(routes, streams.Count);
        Map<LeaseService>(routes, streams.Count);
        Map<ClusterService>(routes);
        Map<MaintenanceService>(routes);
        Map<AuthService>(routes);
        Map<LockService>(routes, streams.Count);
        Map<ElectionService>(routes, streams.Count);
        if (routes.ServiceProvider.GetRequiredService<IOptions<VigilServerOptions>>().Value.DataDir is not null)
        {
            Map<PeerService>(routes, streams.Cut, isForPeers: true);
            Map<AuthenticatedPeerService>(routes, streams.Cut, isForPeers: true);
        }

        return routes;
    }

    /// <summary>
    /// Reserves a listener for other members. Connections to this listener can reach only the peer service.
    /// </summary>
    /// <param name="listen">The listener, which must serve HTTP/2.</param>
    /// <returns>The same listener, so that calls can be chained.</returns>
    /// <exception cref="StartException">
    /// The listener is reachable beyond loopback, and the <see cref="ClusterOptions"/> don't authenticate peers.
    /// </exception>
    public static ListenOptions UseVigilPeers(this ListenOptions listen)
    {
        var cluster = listen.ApplicationServices.GetRequiredService<IOptions<VigilServerOptions>>().Value.Cluster;
        if (listen.IPEndPoint is { } at && !IPAddress.IsLoopback(at.Address)
            && cluster.FindOpenPeers($"{at}") is { } problem)
        {
            throw new StartException(problem);
        }

        PeerListener.Mark(listen);
        return listen;
    }

    /// <summary>Configures a listener to use TLS in the same way as <c>vigil serve</c>.</summary>
    /// <remarks>
    /// Certificates are reloaded when their files change. The services can authenticate a user by the common name of a
    /// client certificate.
    /// </remarks>
    /// <param name="listen">A listener of a host that has called <see cref="VigilServices.AddVigil"/>.</param>
    /// <param name="options">The server's certificates and the requirements for client certificates.</param>
    /// <returns>The same listener. Connection middleware that you add afterward sees decrypted data.</returns>
    /// <exception cref="StartException">A file can't be used, or the options contradict each other.</exception>
    public static ListenOptions UseVigilTls(this ListenOptions listen, TlsOptions options)
    {
        ServerTls.Open(options, "--", ["localhost"]).Use(listen);
        return listen;
    }

    /// <summary>
    /// Maps gRPC's health service. Only for a server of our own: other hosts may have their own health service.
    /// </summary>
    internal static void MapVigilHealth(this IEndpointRouteBuilder routes) =>
        Map<HealthService>(routes, routes.ServiceProvider.GetRequiredService<OpenStreams>().Count);

    /// <summary>Maps the JSON gateway and the operators' pages. Only for a server of our own.</summary>
    internal static void MapVigilHttp(this IEndpointRouteBuilder routes)
    {
        var gateway = routes.CreateApplicationBuilder().UseWebSockets();
        gateway.Run(routes.ServiceProvider.GetRequiredService<JsonGateway>().ServeAsync);
        routes.MapFallback("{**path}", gateway.Build())
            .Add(static endpoint => PeerListener.Guard(endpoint, isForPeers: false));
    }

    private static void Map<T>(
        IEndpointRouteBuilder routes, Func<RequestDelegate, RequestDelegate>? around = null, bool isForPeers = false)
        where T : class
    {
        var malformed = routes.ServiceProvider.GetRequiredService<MalformedCalls>();
        var calls = routes.ServiceProvider.GetRequiredService<CallWatch>();
        var time = routes.ServiceProvider.GetRequiredService<TimeProvider>();
        var metered = routes.ServiceProvider.GetRequiredService<MeteredCalls>();
        var options = routes.ServiceProvider.GetRequiredService<IOptions<VigilServerOptions>>().Value;
        var (web, tls) = (new WebAccess(options), isForPeers ? options.Cluster.Tls : options.Tls);
        routes.MapGrpcService<T>().Add(endpoint =>
        {
            var method = isForPeers ? null : endpoint.Metadata.OfType<GrpcMethodMetadata>().FirstOrDefault();
            if (method is not null && endpoint.RequestDelegate is { } grpc)
            {
                endpoint.RequestDelegate = metered.Around(grpc, method.Method);
            }

            if (endpoint.RequestDelegate is { } open)
            {
                endpoint.RequestDelegate = ConnectionAdmission.Guard(web.Guard(RequiredCertificates.Guard(open, tls)));
            }

            PeerListener.Guard(endpoint, isForPeers);
            if (around is not null && endpoint.RequestDelegate is { } serve)
            {
                endpoint.RequestDelegate = around(serve);
            }

            if (endpoint.RequestDelegate is { } all)
            {
                endpoint.RequestDelegate = malformed.Watch(RequestMetadata.RemoveInvalid(all));
            }

            if (method is not null && endpoint.RequestDelegate is { } each)
            {
                var observed = calls.Around(each, method.Method);
                endpoint.RequestDelegate = FailedRequests.Around(observed, method.Method, time);
            }
        });
    }
}
