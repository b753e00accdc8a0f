using Grpc.Core;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Replica;
using Vigil.Replica.Hosting;
using Vigil.Seams;
using Vigil.Seams.Hosting;
using Vigil.Server.Concurrency;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Hosting.Http2;
using Vigil.Server.Hosting.Observing;
using Vigil.Server.Hosting.Pages;
using Vigil.Server.Hosting.Transport;

namespace Vigil.Server.Hosting;

/// <summary>Provides an extension method that adds Vigil to an ASP.NET Core host.</summary>
public static class VigilServices
{
    /// <summary>Adds a Vigil member and its gRPC services to a host.</summary>
    /// <remarks>
    /// <para>
    /// The member keeps its data in memory unless <see cref="VigilServerOptions.DataDir"/> is set. The options are
    /// validated when the services are mapped or the host starts.
    /// </para>
    /// <para>
    /// Map the services with <see cref="VigilEndpoints.MapVigil"/>, and configure Kestrel to listen for HTTP/2. Your
    /// host decides where Kestrel listens. <see cref="VigilServerOptions.ListenClientUrls"/> determines only the URLs
    /// that the member advertises. The member adjusts Kestrel's HTTP/2 windows to its memory. A stream window that you
    /// have set stays unchanged. The member also adds middleware that keeps Kestrel from losing HTTP/2 responses.
    /// A connection is subject to the member's limits only after it has called one of Vigil's services.
    /// </para>
    /// <para>
    /// If the host has already registered a <see cref="TimeProvider"/>, an <see cref="IEntropy"/> or an
    /// <see cref="ISpawner"/>, the member uses that registration.
    /// </para>
    /// <para>
    /// Your code can read and watch the <see cref="Core.WatchableStore"/>, but must write through
    /// <see cref="ICluster"/>. If the member has a data directory, a direct write to the store throws an
    /// <see cref="InvalidOperationException"/>.
    /// </para>
    /// </remarks>
    /// <param name="services">The service collection of the host.</param>
    /// <param name="configure">
    /// A delegate that configures the options, or <see langword="null"/> if they are configured elsewhere. The host
    /// starts only if <see cref="VigilServerOptions.DataDir"/> or <see cref="VigilServerOptions.InMemory"/> is set.
    /// </param>
    /// <returns>The same service collection, so that calls can be chained.</returns>
    public static IServiceCollection AddVigil(
        this IServiceCollection services, Action<VigilServerOptions>? configure = null)
    {
        services.AddOptions<VigilServerOptions>().Configure(options => configure?.Invoke(options)).ValidateOnStart();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<VigilServerOptions>, VigilServerOptionsValidator>());
        return AddMember(services);
    }

    /// <summary>Adds a member whose options the caller registers and validates.</summary>
    internal static IServiceCollection AddMember(IServiceCollection services)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<IEntropy, OsEntropy>();
        services.TryAddSingleton<ISpawner, PoolSpawner>();
        services.AddMetrics();
        AddGrpc(services);

        AddSockets(services);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, ReusedStreams>());
        services.AddSingleton<MalformedCalls>();
        services.AddSingleton<OutOfMemoryCalls>();
        services.AddSingleton<MemoryReporter>();
        services.AddSingleton(static _ => MemoryPlan.OfServer(MemoryTrouble.Available));
        services.AddOptions<KestrelServerOptions>().PostConfigure<MemoryAccount>(SetWindows);
        services.AddSingleton(CreateMemoryAccount);
        services.AddSingleton<EarlyLogin>();
        services.AddSingleton<MeteredCalls>();
        services.AddSingleton<OpenStreams>();
        services.AddHostedService(provider => provider.GetRequiredService<OpenStreams>());
        services.AddSingleton<VigilMember>();
        services.AddHostedService(provider => provider.GetRequiredService<VigilMember>());
        services.AddHostedService<PeerProbe>();
        services.AddSingleton<AuditLog>();
        services.AddHostedService(provider => provider.GetRequiredService<AuditLog>());
        services.AddSingleton<AuditInterceptor>();
        services.AddSingleton<CallWatch>();
        services.AddSingleton<ClientTraffic>();
        services.AddSingleton<HealthCounts>();
        services.AddSingleton<MetricsPage>();
        services.AddSingleton<NodeMetrics>();
        services.AddSingleton<NodeLog>();
        services.AddSingleton<NodeTraces>();
        services.AddSingleton<INodeObserver, NodeReporter>();
        services.AddSingleton<OperatorPages>();
        services.AddSingleton<JsonGateway>();
        services.AddSingleton<Http1Listener>();
        services.AddSingleton(static provider => new HealthService(
            provider.GetRequiredService<OpenStreams>().Stopping));
        Add(services, static member => member.Member.Store);
        Add(services, static member => member.Member.Cluster);
        Add(services, static member => member.Services.Admission);
        Add(services, static member => member.Services.Kv);
        Add(services, static member => member.Services.Watch);
        Add(services, static member => member.Services.Lease);
        Add(services, static member => member.Services.Cluster);
        Add(services, static member => member.Services.Maintenance);
        Add(services, static member => member.Services.Auth);
        Add(services, static member => member.Services.Lock);
        Add(services, static member => member.Services.Election);
        Add(services, static member => PeersOf(member).Open);
        Add(services, static member => PeersOf(member).Proven);
        return services;
    }

    /// <summary>Keeps waiting requests from taking much memory, and from blocking their connection.</summary>
    private static void SetWindows(KestrelServerOptions kestrel, MemoryAccount memory)
    {
        var http2 = kestrel.Limits.Http2;
        if (http2.InitialStreamWindowSize == new Http2Limits().InitialStreamWindowSize)
        {
            http2.InitialStreamWindowSize = memory.Plan.WindowBytes;
        }

        var plan = memory.Plan with { WindowBytes = http2.InitialStreamWindowSize };
        http2.InitialConnectionWindowSize = Math.Max(http2.InitialConnectionWindowSize, plan.ConnectionWindowBytes);
        memory.Requests.MaxWaiting = plan.MaxWaitingRequests;
    }

    private static MemoryAccount CreateMemoryAccount(IServiceProvider services)
    {
        var time = services.GetRequiredService<TimeProvider>();
        var reporter = services.GetRequiredService<MemoryReporter>();
        var ownsProcess = services.GetRequiredService<IOptions<VigilServerOptions>>().Value.OwnsProcess;
        IHeap heap = ownsProcess ? new OwnedHeap(time) : new HostHeap();
        return new MemoryAccount(services.GetRequiredService<MemoryPlan>(), time, reporter.Report, heap)
        {
            TransportOf = static call =>
                (call is HttpCall json ? json.Http : call.GetHttpContext()).Features.Get<HttpTransport>(),
        };
    }

    /// <summary>
    /// Replaces Kestrel's sockets, which the host may have added before or adds later. Other transports stay as they
    /// are.
    /// </summary>
    private static void AddSockets(IServiceCollection services)
    {
        services.AddSingleton(static provider => new OpenFiles(
            OpenFiles.MaxRead(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<OpenFiles>>()));
        var own = ServiceDescriptor.Singleton<IConnectionListenerFactory, SocketListeners>();
        for (var i = 0; i < services.Count; i++)
        {
            if (services[i].ServiceType == own.ServiceType
                && services[i].ImplementationType == typeof(SocketTransportFactory))
            {
                services[i] = own;
            }
        }

        services.TryAdd(own);
    }

    private static void AddGrpc(IServiceCollection services)
    {
        services.AddGrpc()
            .AddServiceOptions<HealthService>(static grpc => grpc.Interceptors.Add<CallAdmission>())
            .AddServiceOptions<AuthService>(static grpc => grpc.Interceptors.Add<UnimplementedInterceptor>())
            .AddServiceOptions<MaintenanceService>(static grpc => grpc.Interceptors.Add<UnimplementedInterceptor>());
        BoundForPeers<PeerService>(services);
        BoundForPeers<AuthenticatedPeerService>(services);
        Bound<KvService>(services);
        Bound<WatchService>(services);
        Bound<LeaseService>(services);
        Bound<ClusterService>(services);
        Bound<MaintenanceService>(services);
        Bound<AuthService>(services);
        Bound<LockService>(services);
        Bound<ElectionService>(services);
    }

    /// <summary>Limits only Vigil's services: the host may have others.</summary>
    private static void Bound<T>(IServiceCollection services)
        where T : class =>
        services.AddOptions<Grpc.AspNetCore.Server.GrpcServiceOptions<T>>()
            .Configure<IOptions<VigilServerOptions>>(static (grpc, options) =>
            {
                grpc.MaxReceiveMessageSize = (int)Math.Min(
                    int.MaxValue, (long)options.Value.Limits.RequestBytesMax + ServerLimits.GrpcOverheadBytes);
                grpc.MaxSendMessageSize = null;
                grpc.Interceptors.Add<LastWrites>();
                grpc.Interceptors.Add<OutOfMemoryCalls>();
                if (options.Value.Observing.AuditLog is not null)
                {
                    grpc.Interceptors.Add<AuditInterceptor>();
                }

                grpc.Interceptors.Add<CallAdmission>();
            });

    private static void BoundForPeers<T>(IServiceCollection services)
        where T : class =>
        services.AddOptions<Grpc.AspNetCore.Server.GrpcServiceOptions<T>>()
            .Configure<IOptions<VigilServerOptions>>(static (grpc, options) =>
            {
                grpc.MaxReceiveMessageSize = PeerBounds.MaxMessageBytes(options.Value.Limits.RequestBytesMax);
                grpc.Interceptors.Add<OutOfMemoryCalls>();
            });

    private static PeerSide PeersOf(MemberAssembly member) =>
        member.Peers ?? throw new InvalidOperationException("A member in memory has no peers.");

    private static void Add<T>(IServiceCollection services, Func<MemberAssembly, T> service)
        where T : class =>
        services.AddSingleton(provider => service(provider.GetRequiredService<VigilMember>().Assembly));
}
