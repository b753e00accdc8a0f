using System.Buffers;
using Google.Protobuf;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Vigil.Api;

namespace Vigil.Bench.Versus;

/// <summary>
/// The cost of the transport alone: a bare Kestrel gRPC service without a store or a disk. For each put, it sends one
/// pre-encoded response of the real size to every watcher.
/// </summary>
internal sealed class FloorServer : IServiceMethodProvider<FloorServer>
{
    private static readonly ResponseHeader Header =
        new() { ClusterId = ulong.MaxValue, MemberId = ulong.MaxValue, Revision = 100_000, RaftTerm = 2 };

    private static readonly byte[] Created = new WatchResponse { Header = Header, Created = true }.ToByteArray();
    private static readonly byte[] Done = new PutResponse { Header = Header }.ToByteArray();
    private static readonly byte[] Changed = EncodeEvent();
    private static readonly WriteOptions Unflushed = new(WriteFlags.BufferHint);

    private readonly HashSet<Subscriber> _subscribers = [];

    /// <summary>Serves until the process is ended.</summary>
    /// <param name="flags">The flags of a member, of which only <c>--listen-client-urls</c> is used.</param>
    public static Task RunAsync(string[] flags)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel =>
        {
            kestrel.ConfigureEndpointDefaults(static listen => listen.Protocols = HttpProtocols.Http2);
            kestrel.Limits.Http2.MaxStreamsPerConnection = 10_000;
            kestrel.Limits.MinResponseDataRate = null;
        });
        var server = new FloorServer();
        builder.Services.AddSingleton(server).AddSingleton<IServiceMethodProvider<FloorServer>>(server).AddGrpc();
        var app = builder.Build();
        app.MapGrpcService<FloorServer>();
        return app.RunAsync(flags[Array.IndexOf(flags, "--listen-client-urls") + 1]);
    }

    /// <inheritdoc/>
    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<FloorServer> context)
    {
        var bytes = Marshallers.Create<byte[]>(Serialize, static _ => []);
        context.AddUnaryMethod(
            new Method<byte[], byte[]>(MethodType.Unary, "etcdserverpb.KV", "Put", bytes, bytes),
            metadata: [],
            static (server, _, _) => server.PutAsync());
        context.AddDuplexStreamingMethod(
            new Method<byte[], byte[]>(MethodType.DuplexStreaming, "etcdserverpb.Watch", "Watch", bytes, bytes),
            metadata: [],
            static (server, requests, responses, call) => server.WatchAsync(requests, responses, call));

        static void Serialize(byte[] message, SerializationContext context)
        {
            context.SetPayloadLength(message.Length);
            context.GetBufferWriter().Write(message);
            context.Complete();
        }
    }

    private Task<byte[]> PutAsync()
    {
        lock (_subscribers)
        {
            foreach (var subscriber in _subscribers)
            {
                subscriber.Notify();
            }
        }

        return Task.FromResult(Done);
    }

    /// <remarks>The benchmark creates all watchers before the first put.</remarks>
    private async Task WatchAsync(
        IAsyncStreamReader<byte[]> requests, IServerStreamWriter<byte[]> responses, ServerCallContext context)
    {
        var subscriber = new Subscriber(responses);
        lock (_subscribers)
        {
            _subscribers.Add(subscriber);
        }

        try
        {
            while (await requests.MoveNext(context.CancellationToken))
            {
                subscriber.Watchers++;
                await responses.WriteAsync(Created);
            }
        }
        finally
        {
            lock (_subscribers)
            {
                _subscribers.Remove(subscriber);
            }
        }
    }

    private static byte[] EncodeEvent()
    {
        var kv = new KeyValue
        {
            Key = ByteString.CopyFromUtf8("fan"),
            Value = Loads.Value,
            CreateRevision = 2,
            ModRevision = Header.Revision,
            Version = 1000,
        };
        return new WatchResponse { Header = Header, WatchId = 50, Events = { new Event { Kv = kv } } }.ToByteArray();
    }

    private sealed class Subscriber(IServerStreamWriter<byte[]> responses)
    {
        private int _pendingPuts;

        public int Watchers { get; set; }

        public void Notify()
        {
            if (Interlocked.Increment(ref _pendingPuts) == 1)
            {
                _ = Task.Run(SendAsync);
            }
        }

        /// <summary>Like Vigil, flushes once for all responses that are ready, or after about 64 KiB.</summary>
        private async Task SendAsync()
        {
            for (var puts = Volatile.Read(ref _pendingPuts); puts > 0; puts = Interlocked.Add(ref _pendingPuts, -puts))
            {
                for (var left = (puts * Watchers) - 1; left >= 0; left--)
                {
                    responses.WriteOptions = left % 200 == 0 ? null : Unflushed;
                    await responses.WriteAsync(Changed);
                }
            }
        }
    }
}
