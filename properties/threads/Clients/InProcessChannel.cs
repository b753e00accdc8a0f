using Grpc.Core;
using Grpc.Core.Testing;

namespace Vigil.Properties.Threads.Clients;

/// <summary>Connects a client to gRPC services without a transport, whose steps would outnumber theirs.</summary>
internal sealed class InProcessChannel : CallInvoker, IDisposable
{
    private readonly Handlers _handlers = new();
    private CancellationTokenSource _connection = new();

    public ServiceBinderBase Binder => _handlers;

    /// <summary>Copies a message, as serialization does.</summary>
    public static T Copy<T>(T message) => ((Google.Protobuf.IDeepCloneable<T>)message!).Clone();

    /// <summary>Ends all open streams.</summary>
    public void Break() => Interlocked.Exchange(ref _connection, new CancellationTokenSource()).Cancel();

    public void Dispose() => Break();

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var handler = _handlers.Find<UnaryServerMethod<TRequest, TResponse>>(method);
        var response = Task.Run(
            async () => Copy(await handler(request, CreateContext(method, options, options.CancellationToken))));
        var ending = response.WaitAsync(options.CancellationToken);
        return new(ending, Task.FromResult(Metadata.Empty), () => default, () => [], () => { });
    }

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        var handler = _handlers.Find<DuplexStreamingServerMethod<TRequest, TResponse>>(method);
        var (requests, responses) = (new MessagePipe<TRequest>(), new MessagePipe<TResponse>());
        var ending = CancellationTokenSource.CreateLinkedTokenSource(
            options.CancellationToken, Volatile.Read(ref _connection).Token);
        _ = Task.Run(ServeAsync);
        return new(requests, responses, Task.FromResult(Metadata.Empty), () => default, () => [], ending.Cancel);

        async Task ServeAsync()
        {
            try
            {
                var context = responses is MessagePipe<Api.WatchResponse> ofWatch
                    ? new InProcessCall(method.FullName, options.Headers ?? [], ofWatch, ending)
                    : CreateContext(method, options, ending.Token);
                await handler(requests, responses, context);
                await responses.CompleteAsync();
            }
            catch (Exception failure)
            {
                var reset = new RpcException(new Status(StatusCode.Unavailable, "The connection was reset."));
                responses.Fail(failure is OperationCanceledException ? reset : failure);
            }
        }
    }

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw Unsupported(method);

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw Unsupported(method);

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw Unsupported(method);

    private static NotSupportedException Unsupported(IMethod method) =>
        new($"{method.FullName} needs a real channel. Call it on a hosted server.");

    private static ServerCallContext CreateContext(IMethod method, CallOptions options, CancellationToken ending) =>
        TestServerCallContext.Create(
            method.FullName, null, DateTime.MaxValue, options.Headers ?? [], ending, "client",
            new AuthContext(null, []), null, static _ => Task.CompletedTask, null, null);

    private sealed class Handlers : ServiceBinderBase
    {
        private readonly Dictionary<string, Delegate?> _byName = [];

        public T Find<T>(IMethod method) => Assert.IsType<T>(_byName[method.FullName]);

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler) =>
            _byName.Add(method.FullName, handler);

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
            _byName.Add(method.FullName, handler);

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
            _byName.Add(method.FullName, handler);

        public override void AddMethod<TRequest, TResponse>(
            Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
            _byName.Add(method.FullName, handler);
    }
}
