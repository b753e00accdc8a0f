using Grpc.Core;

namespace Vigil.Sim.Engine;

/// <summary>A gRPC server that runs unmodified service classes. Each call is a task of its process.</summary>
/// <example><c>var server = new SimServer(process); KV.BindService(server, kvService);
/// network.Listen(server);</c></example>
internal sealed class SimServer : ServiceBinderBase
{
    /// <summary>Enough for all of etcd's methods, so that the table doesn't grow in each execution.</summary>
    private const int UsualMethods = 64;

    private const string HandlerThrew = "Exception was thrown by handler.";

    private readonly Dictionary<string, IServedMethod> _methods = new(UsualMethods, StringComparer.Ordinal);
    private readonly List<OpenCall> _open = [];
    private readonly List<Exchange> _handled = [];

    /// <summary>Creates a server without services.</summary>
    public SimServer(SimProcess process) => Process = process;

    private interface IServedMethod
    {
        Task ServeAsync(Exchange exchange);

        string? FormatRequest(byte[] payload);

        string? FormatResponse(byte[] payload);
    }

    /// <summary>The process that it runs in.</summary>
    public SimProcess Process { get; }

    /// <summary>The size of the largest request that a call accepts; null for no limit.</summary>
    public int? MaxReceiveBytes { get; set; }

    /// <summary>
    /// Called with the method and the exception when a handler throws anything but a status or a cancellation, which
    /// is a bug in the service.
    /// </summary>
    public Action<string, Exception>? OnFailure { get; set; }

    /// <summary>
    /// Called with the method and the duration of each unary call that has ended, even if its client had already
    /// left. The duration is measured by the process's clock, from the arrival of the request. Not called if the
    /// process was paused or slow meanwhile.
    /// </summary>
    public Action<string, TimeSpan>? OnAnswered { get; set; }

    /// <summary>
    /// Called for each unary call that ended after its client had left, with the method and the time since the client
    /// left. The conditions of <see cref="OnAnswered"/> apply.
    /// </summary>
    public Action<string, TimeSpan>? OnLeft { get; set; }

    /// <summary>
    /// Called with the method and the request of each unary call, just before its handler and in the same step. The
    /// returned callback is called with the response or the exception, unless the process is dead by then. Null, also
    /// as the return value, for no callback.
    /// </summary>
    public Func<string, object, Action<object>?>? OnCalled { get; set; }

    /// <summary>
    /// Awaited with the size of the request of each unary call, before the request is read. Its result is disposed when
    /// the handler has ended. Null for no callback.
    /// </summary>
    public Func<ServerCallContext, int, Task<IDisposable?>>? AdmitAsync { get; set; }

    /// <summary>Like <see cref="AdmitAsync"/>, after the request was read, if that callback had a result.</summary>
    public Func<ServerCallContext, int, Task<IDisposable>>? AdmitReceivedAsync { get; set; }

    /// <summary>
    /// The unary calls in progress, with their durations so far. The conditions of <see cref="OnAnswered"/> apply.
    /// </summary>
    public IEnumerable<(string Method, TimeSpan Took)> Unanswered => _open
        .Where(call => call.Disturbances == Process.Disturbances)
        .Select(call => (call.Method, Process.Clock.GetElapsedTime(call.Begin)));

    /// <summary>The method of each handler that still runs although its call has ended.</summary>
    public IEnumerable<string> Abandoned =>
        _handled.Where(static call => call.ServerToken.IsCancellationRequested).Select(static call => call.Method);

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null)
        {
            Add(method, call => AnswerAsync(method.FullName, handler, call));
        }
    }

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null)
        {
            Add(method, async call => (Required(await handler(call.Reader, call.Context)), null));
        }
    }

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null)
        {
            Add(method, async call =>
            {
                var request = await call.ReadOneAsync();
                await (call.Interceptor?.ServerStreamingServerHandler(request, call.Writer, call.Context, handler)
                    ?? handler(request, call.Writer, call.Context));
                return (null, null);
            });
        }
    }

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler)
    {
        if (handler is not null)
        {
            Add(method, async call =>
            {
                await (call.Interceptor?.DuplexStreamingServerHandler(call.Reader, call.Writer, call.Context, handler)
                    ?? handler(call.Reader, call.Writer, call.Context));
                return (null, null);
            });
        }
    }

    /// <summary>
    /// The functions that format the messages of a method; null for a method that is not served here.
    /// </summary>
    internal (Func<byte[], string?> Request, Func<byte[], string?> Response)? WordsOf(string method) =>
        _methods.TryGetValue(method, out var served) ? (served.FormatRequest, served.FormatResponse) : null;

    internal void Accept(Exchange exchange)
    {
        if (!_methods.TryGetValue(exchange.Method, out var served))
        {
            var status = new Status(StatusCode.Unimplemented, $"Method {exchange.Method} is not implemented.");
            exchange.CompleteAtServer(status, []);
            return;
        }

        // Not awaited: the wrapper lets no exception out.
        _ = Process.Spawn(exchange.Method, () => served.ServeAsync(exchange));
    }

    private static TResponse Required<TResponse>(TResponse? response) =>
        response ?? throw new RpcException(new Status(StatusCode.Cancelled, "No message returned from method."));

    /// <summary>Runs a unary call. A refusal is returned, because rethrowing it is expensive.</summary>
    private async Task<(TResponse?, RpcException?)> AnswerAsync<TRequest, TResponse>(
        string method, UnaryServerMethod<TRequest, TResponse> handler, ServerCall<TRequest, TResponse> call)
        where TRequest : class
        where TResponse : class
    {
        using var admission = AdmitAsync is null ? null : await AdmitAsync(call.Context, call.RequestBytes ?? 0);
        var request = await call.ReadOneAsync();
        using var execution = admission is null || AdmitReceivedAsync is null
            ? null
            : await AdmitReceivedAsync(call.Context, call.RequestBytes ?? 0);
        if (call.Interceptor is not { } interceptor)
        {
            return await HandleAsync(method, handler, request, call.Context);
        }

        var intercepted = await interceptor.UnaryServerHandler(request, call.Context, async (changed, context) =>
        {
            var (response, refusal) = await HandleAsync(method, handler, changed, context);
            return refusal is null ? call.Copy(Required(response)) : throw refusal;
        });
        return (intercepted, null);
    }

    private async Task<(TResponse?, RpcException?)> HandleAsync<TRequest, TResponse>(
        string method, UnaryServerMethod<TRequest, TResponse> handler, TRequest request, ServerCallContext context)
        where TRequest : class
        where TResponse : class
    {
        var onAnswered = OnCalled?.Invoke(method, request);
        try
        {
            var answer = handler(request, context);
            await MeasureAsync(method, answer, context.CancellationToken);
            if (answer.Exception?.InnerException is RpcException refusal)
            {
                return Refuse(refusal);
            }

            var response = Required(await answer);
            onAnswered?.Invoke(response);
            return (response, null);
        }
        catch (RpcException refusal)
        {
            return Refuse(refusal);
        }

        (TResponse?, RpcException?) Refuse(RpcException refusal)
        {
            onAnswered?.Invoke(refusal);
            return (null, refusal);
        }
    }

    /// <summary>Waits until a unary call has ended, successfully or not, and reports its duration.</summary>
    private async Task MeasureAsync(string method, Task answer, CancellationToken left)
    {
        var call = new OpenCall(method, Process.Clock.GetTimestamp(), Process.Disturbances);
        _open.Add(call);
        long? leftAt = null;
        using var leaving = left.UnsafeRegister(_ => leftAt = Process.Clock.GetTimestamp(), null);
        await answer.WithoutThrowing();
        _open.Remove(call);
        if (call.Disturbances == Process.Disturbances)
        {
            OnAnswered?.Invoke(method, Process.Clock.GetElapsedTime(call.Begin));
            if (leftAt is { } at)
            {
                OnLeft?.Invoke(method, Process.Clock.GetElapsedTime(at));
            }
        }
    }

    private void Add<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        Func<ServerCall<TRequest, TResponse>, Task<(TResponse? Response, RpcException? Refusal)>> handler)
        where TRequest : class
        where TResponse : class =>
        _methods.Add(method.FullName, new ServedMethod<TRequest, TResponse>(this, method, handler));

    /// <summary>A method with its handler. Its messages are formatted with their own ToString.</summary>
    private sealed class ServedMethod<TRequest, TResponse>(
        SimServer server,
        Method<TRequest, TResponse> method,
        Func<ServerCall<TRequest, TResponse>, Task<(TResponse? Response, RpcException? Refusal)>> handler)
        : IServedMethod
        where TRequest : class
        where TResponse : class
    {
        public string? FormatRequest(byte[] payload) => Codec.Decode(method.RequestMarshaller, payload).ToString();

        public string? FormatResponse(byte[] payload) => Codec.Decode(method.ResponseMarshaller, payload).ToString();

        public async Task ServeAsync(Exchange exchange)
        {
            Status status;
            var message = Frame.Message([], isLast: true);
            server._handled.Add(exchange);
            try
            {
                var call = new ServerCall<TRequest, TResponse>(method, exchange, server.MaxReceiveBytes);
                var (response, refusal) = await handler(call);
                status = refusal is null ? call.Context.Status : StatusOf(refusal, exchange);
                if (response is not null)
                {
                    message = await Codec.EncodeInPartsAsync(method.ResponseMarshaller, response, exchange);
                }
            }
            catch (RpcException refusal)
            {
                status = StatusOf(refusal, exchange);
            }
            catch (OperationCanceledException)
            {
                status = new Status(StatusCode.Unknown, HandlerThrew);
            }
            catch (Exception failure) when (server.Process.IsAlive)
            {
                // As in a real server, the client learns only that something threw, and the operator learns what.
                status = new Status(StatusCode.Unknown, HandlerThrew);
                server.OnFailure?.Invoke(method.FullName, failure);
            }

            server._handled.Remove(exchange);

            // The exception behind a status stays on the server.
            exchange.CompleteAtServer(new(status.StatusCode, status.Detail ?? ""), message.Payload, message.PartBytes);
        }

        /// <summary>Adds the trailers of a refusal to those of its call.</summary>
        private static Status StatusOf(RpcException refusal, Exchange exchange)
        {
            exchange.Trailers = refusal.Trailers.Count == 0
                ? exchange.Trailers
                : [.. exchange.Trailers ?? [], .. refusal.Trailers];
            return refusal.Status;
        }
    }

    /// <summary>A unary call in progress. Compared by reference.</summary>
    private sealed class OpenCall(string method, long begin, int disturbances)
    {
        public string Method => method;

        public long Begin => begin;

        public int Disturbances => disturbances;
    }
}
