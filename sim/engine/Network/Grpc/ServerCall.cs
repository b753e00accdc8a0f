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

    public ServerCall(Method<TRequest, TResponse> method, Exchange exchange)
    {
        _method = method;
        _exchange = exchange;
        Reader = new RequestReader(method.RequestMarshaller, exchange.Requests);
        Writer = new MessageWriter<TResponse>(method.ResponseMarshaller, exchange.Responses, exchange);
        Context = new SimServerCallContext(method.FullName, exchange);
    }

    public ServerCallContext Context { get; }

    public IAsyncStreamReader<TRequest> Reader { get; }

    public IServerStreamWriter<TResponse> Writer { get; }

    /// <inheritdoc cref="Exchange.Interceptor"/>
    public Interceptor? Interceptor => _exchange.Interceptor;

    /// <inheritdoc cref="Exchange.RequestBytes"/>
    public int? RequestBytes => _exchange.RequestBytes;

    /// <summary>Reads the request of a call that has only one.</summary>
    public Task<TRequest> ReadOneAsync() => new OneMessage<TRequest>(Read).ReadAsync(_exchange.Requests);

    /// <summary>Returns a response as the client would receive it.</summary>
    public TResponse Copy(TResponse response) =>
        Codec.Decode(_method.ResponseMarshaller, Codec.Encode(_method.ResponseMarshaller, response));

    private TRequest Read(Frame frame) => frame.Kind == FrameKind.Message
        ? Codec.Decode(_method.RequestMarshaller, frame.Payload)
        : throw new RpcException(new Status(StatusCode.Internal, "A request was expected."));

    private sealed class RequestReader(Marshaller<TRequest> marshaller, Pipe pipe)
        : MessageReader<TRequest>(marshaller, pipe)
    {
        private const string Reset = "The client reset the request stream.";
        private readonly bool _cancels = pipe.CancelsWhenAborted;

        protected override Exception ReadFailure(Status status) =>
            _cancels ? new OperationCanceledException(Reset) : new IOException(Reset);
    }
}
