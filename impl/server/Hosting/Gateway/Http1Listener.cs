using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace Vigil.Server.Hosting.Gateway;

/// <summary>
/// Serves HTTP/1.1 on connections to the gRPC port: a Kestrel endpoint without a port, to which <c>ClientListener</c>
/// hands connections over.
/// </summary>
/// <remarks>
/// Without TLS, a Kestrel endpoint serves either HTTP/1.1 or HTTP/2 and does not let others choose. So there are two
/// endpoints, and the first bytes of a connection decide between them. Thread-safe.
/// </remarks>
/// <param name="streams">
/// Notified when clients can't connect any more: Kestrel stops all endpoints at the same time.
/// </param>
internal sealed class Http1Listener(OpenStreams streams)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector, IConnectionListener
{
    private readonly Channel<ConnectionContext> _arrivals = Channel.CreateUnbounded<ConnectionContext>();

    /// <summary>The end point for Kestrel to listen on.</summary>
    public EndPoint EndPoint { get; } = new InProcessEndPoint();

    /// <summary>
    /// Serves a connection; returns when it is finished, or at once if the server has stopped listening.
    /// </summary>
    public async Task ServeAsync(ConnectionContext connection)
    {
        var handed = new HandedConnection(connection);
        if (_arrivals.Writer.TryWrite(handed))
        {
            await handed.Ended;
        }
    }

    public bool CanBind(EndPoint endpoint) => endpoint is InProcessEndPoint;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        streams.Listens(true);
        return ValueTask.FromResult<IConnectionListener>(this);
    }

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        await _arrivals.Reader.WaitToReadAsync(cancellationToken) && _arrivals.Reader.TryRead(out var arrived)
            ? arrived
            : null;

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        _arrivals.Writer.TryComplete();
        streams.Listens(false);
        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync() => UnbindAsync();

    private sealed class InProcessEndPoint : EndPoint
    {
        public override string ToString() => "client-port";
    }
}
