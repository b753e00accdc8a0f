using System.Net;
using System.Net.Sockets;

namespace Vigil.Sim.Audit;

/// <summary>A TCP proxy in front of a server that forwards data through links. Thread-safe.</summary>
internal sealed class TcpProxy : IDisposable
{
    private const int PieceBytes = 16 * 1024;

    private readonly string _target;
    private readonly IPEndPoint _server;
    private readonly Links _links;
    private readonly Func<IPEndPoint, IPEndPoint, string> _sourceOf;
    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _end = new();
    private readonly HashSet<Connection> _connections = [];

    /// <summary>Creates a proxy that listens on a port of its own.</summary>
    /// <param name="target">The name of the server.</param>
    /// <param name="server">The server's address.</param>
    /// <param name="links">The links through which data is forwarded.</param>
    /// <param name="sourceOf">
    /// Returns the name of the endpoint that connects, given both addresses of the connection.
    /// </param>
    public TcpProxy(string target, IPEndPoint server, Links links, Func<IPEndPoint, IPEndPoint, string> sourceOf)
    {
        _target = target;
        _server = server;
        _links = links;
        _sourceOf = sourceOf;
        _listener = new TcpListener(IPAddress.Loopback, 0);
        _listener.Start();
        Work = AcceptAsync();
    }

    /// <summary>The address that the proxy listens on.</summary>
    public IPEndPoint Address => (IPEndPoint)_listener.LocalEndpoint;

    /// <summary>The address that the proxy forwards to.</summary>
    public IPEndPoint Server => _server;

    /// <summary>Completes after the proxy was disposed.</summary>
    public Task Work { get; }

    /// <summary>The number of open connections.</summary>
    public int Count
    {
        get
        {
            lock (_connections)
            {
                return _connections.Count;
            }
        }
    }

    /// <summary>Resets the connections from one source, or all of them.</summary>
    /// <param name="source">The source; null for all.</param>
    public void Reset(string? source)
    {
        Connection[] doomed;
        lock (_connections)
        {
            doomed = [.. _connections.Where(connection => source is null || connection.Source == source)];
        }

        Array.ForEach(doomed, connection => connection.Reset());
    }

    /// <summary>Stops listening and resets all connections.</summary>
    public void Dispose()
    {
        _end.Cancel();
        _listener.Dispose();
        Reset(null);
    }

    private async Task AcceptAsync()
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                _ = ServeAsync(await _listener.AcceptSocketAsync(_end.Token));
            }
            catch (Exception over) when (over is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException)
            {
                // The client disconnected before it was accepted.
            }
        }
    }

    private async Task ServeAsync(Socket client)
    {
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        using var connection = new Connection(client, server, _end.Token);
        try
        {
            var source = client is { RemoteEndPoint: IPEndPoint theirs, LocalEndPoint: IPEndPoint ours }
                ? _sourceOf(theirs, ours)
                : "";
            connection.Source = source;
            lock (_connections)
            {
                _connections.Add(connection);
            }

            await _links.Of(source, _target).PassAsync(0, connection.Ended);
            await server.ConnectAsync(_server, connection.Ended);
            await Task.WhenAny(
                PumpAsync(client, server, _links.Of(source, _target), connection.Ended),
                PumpAsync(server, client, _links.Of(_target, source), connection.Ended));
        }
        catch (Exception over) when (over is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The server refused the connection or it was reset; resetting the client's side reports that.
        }
        finally
        {
            lock (_connections)
            {
                _connections.Remove(connection);
            }

            connection.Reset();
        }
    }

    private static async Task PumpAsync(Socket from, Socket to, Link link, CancellationToken ended)
    {
        var piece = new byte[PieceBytes];
        try
        {
            while (await from.ReceiveAsync(piece, ended) is > 0 and var count)
            {
                await link.PassAsync(count, ended);
                for (var sent = 0; sent < count;)
                {
                    sent += await to.SendAsync(piece.AsMemory(sent, count - sent), ended);
                }
            }
        }
        catch (Exception over) when (over is SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // One side was closed, so close the other one too.
        }
    }

    /// <summary>Both sides of a proxied connection.</summary>
    private sealed class Connection(Socket client, Socket server, CancellationToken end) : IDisposable
    {
        private readonly CancellationTokenSource _ended = CancellationTokenSource.CreateLinkedTokenSource(end);

        public string Source { get; set; } = "";

        public CancellationToken Ended => _ended.Token;

        public void Reset()
        {
            try
            {
                _ended.Cancel();
                client.LingerState = server.LingerState = new LingerOption(true, 0);
            }
            catch (Exception over) when (over is SocketException or ObjectDisposedException)
            {
                // The socket is already closed.
            }

            client.Dispose();
            server.Dispose();
        }

        public void Dispose() => _ended.Dispose();
    }
}
