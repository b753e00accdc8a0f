using Grpc.Core;

namespace Vigil.Sim.Harness;

/// <summary>Wraps a client's connection to one server and counts its attempts.</summary>
/// <remarks>
/// Adds no scheduler step: an attempt ends when the library disposes of the call, which it does immediately.
/// </remarks>
internal sealed class PacedInvoker(CallInvoker server, Pacing pacing) : CallInvoker
{
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        server.BlockingUnaryCall(method, host, options, request);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        pacing.Begin(request);
        var call = server.AsyncUnaryCall(method, host, options, request);
        return new AsyncUnaryCall<TResponse>(
            call.ResponseAsync,
            call.ResponseHeadersAsync,
            call.GetStatus,
            call.GetTrailers,
            () =>
            {
                pacing.End(request, call.ResponseAsync.IsCompletedSuccessfully);
                call.Dispose();
            });
    }

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        server.AsyncServerStreamingCall(method, host, options, request);

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) =>
        server.AsyncClientStreamingCall(method, host, options);

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        pacing.StreamBegins(method.Name, options.CancellationToken);
        var call = server.AsyncDuplexStreamingCall(method, host, options);
        return new AsyncDuplexStreamingCall<TRequest, TResponse>(
            new CountedRequests<TRequest>(call.RequestStream, pacing),
            call.ResponseStream,
            call.ResponseHeadersAsync,
            call.GetStatus,
            call.GetTrailers,
            () =>
            {
                pacing.StreamEnds();
                call.Dispose();
            });
    }

    private sealed class CountedRequests<T>(IClientStreamWriter<T> requests, Pacing pacing) : IClientStreamWriter<T>
    {
        public WriteOptions? WriteOptions
        {
            get => requests.WriteOptions;
            set => requests.WriteOptions = value;
        }

        public Task CompleteAsync() => requests.CompleteAsync();

        public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            if (message is Api.WatchRequest { CreateRequest: { } create })
            {
                pacing.WatchBegins(create);
            }

            return requests.WriteAsync(message, cancellationToken);
        }
    }
}
