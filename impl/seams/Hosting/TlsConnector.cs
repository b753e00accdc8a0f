using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Vigil.Seams.Hosting;

/// <summary>Opens connections for HTTP/2 clients, with new TLS options for each handshake.</summary>
/// <remarks>
/// <see cref="SocketsHttpHandler"/> copies its own TLS options once, so it would never use certificates that are
/// replaced later. As in etcd, open connections go on with the previous ones.
/// </remarks>
internal static class TlsConnector
{
    /// <summary>Opens a connection, and performs its TLS handshake if it uses TLS.</summary>
    /// <remarks>
    /// Don't also set <see cref="SocketsHttpHandler.ConnectTimeout"/>. gRPC reports that timeout as a canceled call,
    /// which callers don't retry on another server.
    /// </remarks>
    /// <param name="to">The address to connect to.</param>
    /// <param name="host">The host that the server's certificate must be for.</param>
    /// <param name="tls">New options for this handshake; null for no TLS.</param>
    /// <param name="timeLimit">The time limit for connecting, including the handshake.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="SocketException">The connection failed or timed out.</exception>
    public static async ValueTask<Stream> OpenAsync(
        EndPoint to,
        string host,
        SslClientAuthenticationOptions? tls,
        TimeSpan timeLimit,
        CancellationToken cancellationToken)
    {
        using var timeout = LongTimers.CancelAfter(timeLimit, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var connection = await ConnectAsync(to, either.Token);
            return tls is null ? connection : await SecureAsync(connection, host, tls, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    /// <summary>Opens a TCP connection.</summary>
    private static async ValueTask<Stream> ConnectAsync(EndPoint to, CancellationToken cancellationToken)
    {
        var isUnix = to.AddressFamily == AddressFamily.Unix;
        var socket = isUnix
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
            : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(to, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Makes the handshake of a new connection.</summary>
    /// <param name="connection">The connection, which is closed if the handshake fails.</param>
    /// <param name="host">The host that the server's certificate must be for.</param>
    /// <param name="options">New options for this handshake.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    private static async ValueTask<Stream> SecureAsync(
        Stream connection, string host, SslClientAuthenticationOptions options, CancellationToken cancellationToken)
    {
        options.TargetHost = host;
        options.ApplicationProtocols = [SslApplicationProtocol.Http2];
        var secure = new SslStream(connection);
        try
        {
            await secure.AuthenticateAsClientAsync(options, cancellationToken);
            return secure;
        }
        catch
        {
            await secure.DisposeAsync();
            throw;
        }
    }
}
