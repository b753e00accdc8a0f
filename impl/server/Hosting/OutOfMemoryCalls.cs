using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.Extensions.Logging;
using Vigil.Replica;

namespace Vigil.Server.Hosting;

/// <summary>
/// Refuses calls for which there is not enough memory as such, and logs it. gRPC would log each with a stack trace, and
/// report an unknown error. Thread-safe.
/// </summary>
/// <param name="time">The clock; only monotonic time matters.</param>
/// <param name="logger">The logger, which gets a line at most every 10 s.</param>
internal sealed partial class OutOfMemoryCalls(TimeProvider time, ILogger<OutOfMemoryCalls> logger) : Interceptor
{
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    private readonly LineRate _lines = new(time, maxLines: 1, Window);

    /// <summary>When a call was last refused; 0 for never.</summary>
    private long _last;

    /// <summary>Whether a call was refused in the last 10 s.</summary>
    public bool IsRecent => Interlocked.Read(ref _last) is > 0 and var last && time.GetElapsedTime(last) < Window;

    /// <summary>The status of a call in which an allocation has failed. A write may have been applied.</summary>
    public static Status StatusOf(string method) =>
        method is "/etcdserverpb.KV/Put" or "/etcdserverpb.KV/DeleteRange" or "/etcdserverpb.KV/Txn"
            ? new Status(StatusCode.Unknown, WireBinding.OutOfMemory.Detail)
            : WireBinding.OutOfMemory;

    /// <inheritdoc/>
    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            return await continuation(request, context);
        }
        catch (OutOfMemoryException)
        {
            throw Refuse(context);
        }
    }

    /// <inheritdoc/>
    public override async Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            return await continuation(requestStream, context);
        }
        catch (OutOfMemoryException)
        {
            throw Refuse(context);
        }
    }

    /// <inheritdoc/>
    public override async Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            await continuation(request, responseStream, context);
        }
        catch (OutOfMemoryException)
        {
            throw Refuse(context);
        }
    }

    /// <inheritdoc/>
    public override async Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation)
    {
        try
        {
            await continuation(requestStream, responseStream, context);
        }
        catch (OutOfMemoryException)
        {
            // The code with which clients resume their watches, as in CallAdmission.
            throw new RpcException(new Status(StatusCode.Unavailable, Refuse(context).Status.Detail));
        }
    }

    private RpcException Refuse(ServerCallContext context)
    {
        Interlocked.Exchange(ref _last, time.GetTimestamp());
        if (_lines.Take() is { } leftOut)
        {
            Log(
                context.Method, MemoryTrouble.Explain(),
                leftOut == 0 ? "" : $" ({leftOut} earlier messages suppressed)");
        }

        return new RpcException(StatusOf(context.Method));
    }

    [LoggerMessage(1, LogLevel.Error, "A call to {Method} was rejected: {Cause}{More}")]
    private partial void Log(string method, string cause, string more);
}
