using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Etcd;

/// <summary>Calls the handlers of gRPC services without a network.</summary>
/// <remarks>Messages pass as bytes, so the services can use their own generated types.</remarks>
internal sealed class DirectServer : ServiceBinderBase
{
    private readonly Dictionary<string, Func<byte[], Task<byte[]>>> _unary = new(StringComparer.Ordinal);
    private Func<DirectStream, Task>? _watch;

    /// <summary>Makes a unary call.</summary>
    /// <param name="method">The name of the method, without its service.</param>
    /// <param name="request">The request.</param>
    /// <param name="parser">Parses the response.</param>
    /// <exception cref="RpcException">The call failed.</exception>
    public async Task<T> CallAsync<T>(string method, IMessage request, MessageParser<T> parser)
        where T : IMessage<T> =>
        parser.ParseFrom(await (_unary.GetValueOrDefault(method) ?? throw Missing(method))(request.ToByteArray()));

    /// <summary>Runs the handler of a watch stream.</summary>
    public Task WatchAsync(DirectStream stream) => (_watch ?? throw Missing(nameof(Watch)))(stream);

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null && method.ServiceName == KV.Descriptor.FullName)
        {
            _unary[method.Name] = async request => Codec.Encode(
                method.ResponseMarshaller,
                await handler(Codec.Decode(method.RequestMarshaller, request), new Context(CancellationToken.None)));
        }
    }

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null && method.ServiceName == Watch.Descriptor.FullName)
        {
            _watch = stream =>
            {
                var call = new Call<TRequest, TResponse>(method, stream);
                return handler(call, call, new Context(stream.Broken));
            };
        }
    }

    /// <summary>The search makes no such call.</summary>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler)
    {
    }

    /// <summary>The search makes no such call.</summary>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
    }

    private static RpcException Missing(string method) =>
        new(new Status(StatusCode.Unimplemented, $"No service has the method {method}."));

    private sealed class Call<TRequest, TResponse>(Method<TRequest, TResponse> method, DirectStream stream)
        : IAsyncStreamReader<TRequest>, IServerStreamWriter<TResponse>
    {
        private byte[] _current = [];

        public TRequest Current => Codec.Decode(method.RequestMarshaller, _current);

        public WriteOptions? WriteOptions { get; set; }

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            _current = await stream.ReadAsync(cancellationToken);
            return true;
        }

        public Task WriteAsync(TResponse message) =>
            stream.WriteAsync(Codec.Encode(method.ResponseMarshaller, message));

        public Task WriteAsync(TResponse message, CancellationToken cancellationToken) =>
            cancellationToken.IsCancellationRequested ? Task.FromCanceled(cancellationToken) : WriteAsync(message);
    }

    private sealed class Context(CancellationToken broken) : ServerCallContext
    {
        protected override string MethodCore => "";

        protected override string HostCore => "vigil.sim";

        protected override string PeerCore => "client";

#pragma warning disable RS0030 // gRPC's signature requires the type. No clock is read.
        protected override DateTime DeadlineCore => DateTime.MaxValue;
#pragma warning restore RS0030

        protected override Metadata RequestHeadersCore => Metadata.Empty;

        protected override CancellationToken CancellationTokenCore => broken;

        protected override Metadata ResponseTrailersCore => [];

        protected override Status StatusCore { get; set; }

        protected override WriteOptions? WriteOptionsCore { get; set; }

        protected override AuthContext AuthContextCore => new(null, []);

        protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
            throw new NotSupportedException("A call in a state search can't be propagated.");

        protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
    }
}
