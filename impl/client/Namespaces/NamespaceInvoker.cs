using Grpc.Core;

namespace Vigil.Client.Namespaces;

/// <summary>Sends calls to a server with a prefix added to all keys, transparently to the client.</summary>
internal sealed class NamespaceInvoker(CallInvoker server, NamespaceKeys keys) : CallInvoker
{
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        keys.ToClient(server.BlockingUnaryCall(method, host, options, keys.ToServer(request)));

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var call = server.AsyncUnaryCall(method, host, options, keys.ToServer(request));
        return new AsyncUnaryCall<TResponse>(
            ToClientAsync(call.ResponseAsync),
            call.ResponseHeadersAsync,
            call.GetStatus,
            call.GetTrailers,
            call.Dispose);
    }

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var call = server.AsyncServerStreamingCall(method, host, options, keys.ToServer(request));
        return new AsyncServerStreamingCall<TResponse>(
            new Reader<TResponse>(call.ResponseStream, keys),
            call.ResponseHeadersAsync,
            call.GetStatus,
            call.GetTrailers,
            call.Dispose);
    }

    /// <remarks>etcd's API has no such call.</remarks>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        server.AsyncClientStreamingCall(method, host, options);

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        var call = server.AsyncDuplexStreamingCall(method, host, options);
        return new AsyncDuplexStreamingCall<TRequest, TResponse>(
            new Writer<TRequest>(call.RequestStream, keys),
            new Reader<TResponse>(call.ResponseStream, keys),
            call.ResponseHeadersAsync,
            call.GetStatus,
            call.GetTrailers,
            call.Dispose);
    }

    private async Task<TResponse> ToClientAsync<TResponse>(Task<TResponse> response) => keys.ToClient(await response);

    private sealed class Writer<T>(IClientStreamWriter<T> server, NamespaceKeys keys) : IClientStreamWriter<T>
        where T : class
    {
        public WriteOptions? WriteOptions
        {
            get => server.WriteOptions;
            set => server.WriteOptions = value;
        }

        public Task WriteAsync(T message) => server.WriteAsync(keys.ToServer(message));

        public Task WriteAsync(T message, CancellationToken cancellationToken) =>
            server.WriteAsync(keys.ToServer(message), cancellationToken);

        public Task CompleteAsync() => server.CompleteAsync();
    }

    private sealed class Reader<T>(IAsyncStreamReader<T> server, NamespaceKeys keys) : IAsyncStreamReader<T>
    {
        public T Current => server.Current;

        /// <remarks>
        /// Strips the keys here, once for each message, because <see cref="Current"/> may be read repeatedly.
        /// </remarks>
        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            if (!await server.MoveNext(cancellationToken))
            {
                return false;
            }

            keys.ToClient(server.Current);
            return true;
        }
    }
}
