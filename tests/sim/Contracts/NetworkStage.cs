using System.Net;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Vigil.Api;
using Vigil.Client.Hosting;
using Vigil.Replica;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Http2;
using Vigil.Server.Hosting.Transport;
using Vigil.Sim.Audit;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Xunit;

namespace Vigil.Tests.Sim.Contracts;

/// <summary>A client and a server with a network between them.</summary>
/// <param name="Client">Calls the server, as Vigil's client does.</param>
/// <param name="Machine">The client's machine.</param>
/// <param name="Reset">Breaks all connections.</param>
internal sealed record NetworkStage(CallInvoker Client, Machine Machine, Action Reset)
{
    private const int StepsMax = 100_000;

    /// <summary>Runs a test with real sockets on this machine, or in the simulation under several schedules.</summary>
    public static Task RunAsync(Side side, Service service, Func<NetworkStage, Task> test) =>
        side == Side.Real ? RunRealAsync(service, test) : RunSimulatedAsync(service, test);

    private static async Task RunRealAsync(Service service, Func<NetworkStage, Task> test)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(static kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, static listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddGrpc();
        builder.Services.AddSingleton<IStartupFilter, ReusedStreams>();
        builder.Services.AddSingleton(service.Calls);
        builder.Services.AddSingleton(service.Streams);
        await using var app = builder.Build();
        app.MapGrpcService<ServiceCalls>().Add(Meter);
        app.MapGrpcService<ServiceStreams>().Add(Meter);
        await app.StartAsync();
        var server = new Uri(app.Urls.Single());
        using var proxy = new TcpProxy(
            "server",
            new IPEndPoint(IPAddress.Loopback, server.Port),
            new Links(TimeProvider.System),
            static (_, _) => "client");
        using var channel = VigilChannel.Open(
            $"http://{proxy.Address}",
            new VigilChannelOptions
            {
                ResponseBytesMax = service.LimitsResponses ? new GrpcChannelOptions().MaxReceiveMessageSize : null,
            }.Check(),
            new ClientTls(new VigilTlsOptions(), log: null));
        await Machine.RunAsync(Side.Real, machine => test(
            new NetworkStage(channel.CreateCallInvoker(), machine, () => proxy.Reset(null))));
    }

    /// <summary>Gives the calls of an endpoint the transport that Vigil's endpoints have.</summary>
    private static void Meter(EndpointBuilder endpoint)
    {
        if (endpoint.RequestDelegate is { } serve
            && endpoint.Metadata.OfType<GrpcMethodMetadata>().FirstOrDefault() is { Method: var method })
        {
            var memory = new MemoryAccount(new MemoryPlan(HeapBytes: 256 << 20), TimeProvider.System);
            var metered = new MeteredCalls(memory, Options.Create(new VigilServerOptions()));
            endpoint.RequestDelegate = metered.Around(serve, method);
        }
    }

    private static async Task RunSimulatedAsync(Service service, Func<NetworkStage, Task> test)
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var scheduler = new Scheduler(new ChoiceStream(new RandomWalk(seed)));
            var network = new SimNetwork(scheduler, new LinkOptions());
            var (client, server) = (scheduler.NewProcess("client"), new SimServer(scheduler.NewProcess("server")));
            KV.BindService(server, service.Calls);
            Watch.BindService(server, service.Streams);
            network.Listen(server);
            var invoker = network.Connect(client, "server", service.HasFlowControl ? new FlowControl() : null);
            server.MaxReceiveBytes = Codec.DefaultMaxReceiveBytes;
            invoker.MaxReceiveBytes = service.LimitsResponses ? Codec.DefaultMaxReceiveBytes : null;
            var stage = new NetworkStage(
                invoker,
                new Machine(client.Clock, client, client),
                () => network.Reset("client", "server"));
            var end = client.Spawn("test", () => test(stage));
            Assert.True(scheduler.Run(end, StepsMax), $"The test does not end with seed {seed}.");
            await end;
        }
    }

    /// <summary>Serves a stream.</summary>
    internal delegate Task StreamHandler(
        IAsyncStreamReader<WatchRequest> requests,
        IServerStreamWriter<WatchResponse> responses,
        ServerCallContext context);

    /// <summary>What the server does with a call and with a stream.</summary>
    internal sealed record Service
    {
        /// <summary>Answers a call.</summary>
        public Func<RangeRequest, ServerCallContext, Task<RangeResponse>> OnCall { get; init; } =
            static (_, _) => Task.FromResult(new RangeResponse());

        /// <summary>Serves a stream until it completes.</summary>
        public StreamHandler OnStream { get; init; } = static (_, _, _) => Task.CompletedTask;

        /// <summary>Whether the simulated connection transfers segments, as a real connection always does.</summary>
        public bool HasFlowControl { get; init; }

        /// <summary>Whether the client has grpc-dotnet's default limit for responses. Vigil's has none.</summary>
        public bool LimitsResponses { get; init; }

        internal ServiceCalls Calls => new(OnCall);

        internal ServiceStreams Streams => new(OnStream);
    }

    /// <summary>The calls of the server; other calls of the same service are not implemented.</summary>
    internal sealed class ServiceCalls(Func<RangeRequest, ServerCallContext, Task<RangeResponse>> onCall) : KV.KVBase
    {
        /// <inheritdoc/>
        public override Task<RangeResponse> Range(RangeRequest request, ServerCallContext context) =>
            onCall(request, context);
    }

    /// <summary>The streams of the server.</summary>
    internal sealed class ServiceStreams(StreamHandler onStream) : Watch.WatchBase
    {
        /// <inheritdoc/>
        public override Task Watch(
            IAsyncStreamReader<WatchRequest> requestStream,
            IServerStreamWriter<WatchResponse> responseStream,
            ServerCallContext context) => onStream(requestStream, responseStream, context);
    }
}
