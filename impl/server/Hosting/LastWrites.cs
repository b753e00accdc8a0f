using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Vigil.Server.Hosting;

/// <summary>
/// Ends the write for which a service no longer waits (<see cref="StreamWrites"/>) before the call ends. Kestrel would
/// otherwise reset the stream when it finds that write behind the status, and the client could lose the status. What
/// was written stays in the response. Thread-safe.
/// </summary>
internal sealed class LastWrites(TimeProvider time) : Interceptor
{
    /// <inheritdoc/>
    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) =>
        CallAsync(responseStream, context, writer => continuation(request, writer, context));

    /// <inheritdoc/>
    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        CallAsync(responseStream, context, writer => continuation(requestStream, writer, context));

    private async Task CallAsync<T>(
        IServerStreamWriter<T> responses, ServerCallContext context, Func<Writer<T>, Task> method)
    {
        var writer = new Writer<T>(responses);
        try
        {
            await method(writer);
        }
        catch (InvalidOperationException) when (context.Deadline <= time.GetUtcNow().UtcDateTime)
        {
            // At a deadline, gRPC completes the response before it cancels the call. A write in between fails.
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, "Deadline Exceeded"));
        }
        catch (InvalidOperationException) when (context.GetHttpContext().RequestAborted.IsCancellationRequested)
        {
            // Kestrel marks a request as aborted before it cancels the token that the service has.
            throw new RpcException(Status.DefaultCancelled);
        }
        finally
        {
            await writer.EndAsync(context);
        }
    }

    private sealed class Writer<T>(IServerStreamWriter<T> responses) : IServerStreamWriter<T>
    {
        private Task _last = Task.CompletedTask;

        public WriteOptions? WriteOptions
        {
            get => responses.WriteOptions;
            set => responses.WriteOptions = value;
        }

        public Task WriteAsync(T message) => _last = responses.WriteAsync(message);

        public Task WriteAsync(T message, CancellationToken cancellationToken) =>
            _last = responses.WriteAsync(message, cancellationToken);

        public async Task EndAsync(ServerCallContext context)
        {
            if (!_last.IsCompleted)
            {
                context.GetHttpContext().Response.BodyWriter.CancelPendingFlush();

                // Its failure means that the client has gone, which the end of the call reports.
                await _last.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }
}
