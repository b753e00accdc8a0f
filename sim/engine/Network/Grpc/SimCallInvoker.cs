using Grpc.Core;

namespace Vigil.Sim.Engine;

/// <summary>Calls a server over the simulated network. Generated clients take it instead of a channel.</summary>
internal sealed class SimCallInvoker : CallInvoker
{
    private readonly SimNetwork _network;
    private readonly SimProcess _client;
    private readonly string _serverName;
    private readonly FlowControl? _flow;
    private Connection? _connection;

    internal SimCallInvoker(SimNetwork network, SimProcess client, string serverName, FlowControl? flow)
    {
        _flow = flow;
        _network = network;
        _client = client;
        _serverName = serverName;
    }

    /// <summary>The size of the largest response that a call accepts; null for no limit.</summary>
    public int? MaxReceiveBytes { get; set; }

    /// <summary>Not supported: a call that blocks its thread would stop the simulation.</summary>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw new NotSupportedException("A blocking call would stop the simulation. Use the asynchronous method.");

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var call = Open(method, options);
        call.SendOnly(request);
        return new(call.ReadOneAsync(), HeadersOf, StatusOf, TrailersOf, Dispose, call);
    }

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        var call = Open(method, options);
        call.SendOnly(request);
        return new(call.Reader, HeadersOf, StatusOf, TrailersOf, Dispose, call);
    }

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        var call = Open(method, options);
        return new(call.Writer, call.ReadOneAsync(), HeadersOf, StatusOf, TrailersOf, Dispose, call);
    }

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        var call = Open(method, options);
        return new(call.Writer, call.Reader, HeadersOf, StatusOf, TrailersOf, Dispose, call);
    }

    private static Task<Metadata> HeadersOf(object call) => ((IClientCall)call).ReadHeadersAsync();

    private static Status StatusOf(object call) => ((IClientCall)call).GetStatus();

    private static Metadata TrailersOf(object call) => ((IClientCall)call).GetTrailers();

    private static void Dispose(object call) => ((IClientCall)call).Dispose();

    private ClientCall<TRequest, TResponse> Open<TRequest, TResponse>(
        Method<TRequest, TResponse> method, CallOptions options)
        where TRequest : class
        where TResponse : class
    {
        if (_connection is null or { IsBroken: true })
        {
            _connection = _network.Open(_client, _serverName, _flow);
        }

        var headers = options.Headers is { Count: > 0 } given ? [.. given] : Metadata.Empty;
        var exchange = _connection.Open(method.FullName, headers);
        var call = new ClientCall<TRequest, TResponse>(method, exchange, MaxReceiveBytes, options.CancellationToken);
        if (options.Deadline is { } deadline)
        {
            call.SetDeadline(deadline, _client.Clock);
        }

        return call;
    }
}
