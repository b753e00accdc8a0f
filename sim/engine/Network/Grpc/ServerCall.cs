using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Vigil.Sim.Engine;

/// <summary>A call as the server's handler sees it.</summary>
internal sealed class ServerCall<TRequest, TResponse>
    where TRequest : class
    where TResponse : class
{
    private readonly Method<TRequest, TResponse> _method;
    private readonly Exchange _exchange;
    private readonly int? _maxReceiveBytes;

    public ServerCall(Method<TRequest, TResponse> method, Exchange exchange, int? maxReceiveBytes)
    {
        (_method, _exchange, _maxReceiveBytes) = (method, exchange, maxReceiveBytes);
        Context = new SimServerCallContext(method.FullName, exchange);
    }

    public ServerCallContext Context { get; }

    public IAsyncStreamReader<TRequest> Reader => field ??= new RequestReader(this, _exchange);

    public IServerStreamWriter<TResponse> Writer => field ??= new ResponseWriter(_method, _exchange);

    /// <inheritdoc cref="Exchange.Interceptor"/>
    public Interceptor? Interceptor => _exchange.Interceptor;

    /// <inheritdoc cref="Exchange.RequestBytes"/>
    public int? RequestBytes => _exchange.RequestBytes;

    /// <summary>Reads the request of a call that has only one.</summary>
    public Task<TRequest> ReadOneAsync() =>
        new OneMessage<TRequest>(Decode, static status => new(status)).ReadAsync(_exchange.Requests);

    /// <summary>Returns a response as the client would receive it.</summary>
    public TResponse Copy(TResponse response) =>
        Codec.Decode(_method.ResponseMarshaller, Codec.Encode(_method.ResponseMarshaller, response));

    private TRequest Decode(Frame frame) =>
        frame.Kind != FrameKind.Message ? throw new RpcException(new(StatusCode.Internal, "A request was expected."))
        : frame.Payload.Length > _maxReceiveBytes ? throw new RpcException(Codec.TooLarge)
        : Codec.Decode(_method.RequestMarshaller, frame.Payload);

    private sealed class RequestReader(ServerCall<TRequest, TResponse> call, Exchange exchange)
        : MessageReader<TRequest>(exchange.Requests)
    {
        private const string Reset = "The client reset the request stream.";
        private bool _isEnded;

        public override Task<bool> MoveNext(CancellationToken cancellationToken) =>
            cancellationToken.IsCancellationRequested ? Task.FromCanceled<bool>(cancellationToken)
            : exchange.IsOverAtServer ? Task.FromException<bool>(exchange.Requests.CancelsWhenAborted
                ? new OperationCanceledException(Reset)
                : new InvalidOperationException("Can't read messages after the request is complete."))
            : _isEnded ? False
            : ReadAsync(cancellationToken);

        protected override TRequest? Read(Frame frame)
        {
            _isEnded = frame.IsLast;
            return frame.Kind == FrameKind.Message ? call.Decode(frame) : null;
        }

        protected override Exception ReadFailure(Status status) =>
            exchange.Requests.CancelsWhenAborted ? new OperationCanceledException(Reset) : new IOException(Reset);

        /// <remarks>Unlike a client, a service can read again.</remarks>
        protected override void Cancel(CancellationToken cancellationToken)
        {
            exchange.Requests.TakeBack(this);
            Take().SetCanceled(cancellationToken);
        }
    }

    private sealed class ResponseWriter(Method<TRequest, TResponse> method, Exchange exchange)
        : MessageWriter<TResponse>(exchange.Responses), IServerStreamWriter<TResponse>
    {
        protected override ValueTask<Frame> EncodeAsync(TResponse message) =>
            new(Codec.EncodeInPartsAsync(method.ResponseMarshaller, message, exchange));

        protected override void ThrowIfCanceled(CancellationToken cancellationToken) =>
            cancellationToken.ThrowIfCancellationRequested();

        protected override void Cancel() => exchange.ResetAtServer();
    }
}
