using System.IO.Pipelines;
using System.Net.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Hosting.Observing;

namespace Vigil.Server.Hosting.Http2;

/// <summary>
/// Serves gRPC and HTTP/1.1 (for JSON and the pages) on one port, like etcd. It distinguishes them by the client's
/// first bytes after any TLS handshake and not by ALPN, which not every client uses.
/// </summary>
internal static class ClientListener
{
    private static readonly byte[] Http2 = "PRI "u8.ToArray();

    /// <summary>Adds the middleware in front of Kestrel's own HTTP/2.</summary>
    /// <param name="listen">The listener for clients.</param>
    /// <param name="http">Serves HTTP/1.1 clients.</param>
    /// <param name="time">The host's clock.</param>
    /// <param name="minPingPause">The minimum time between a client's pings; zero for none.</param>
    /// <param name="traffic">Counts the bytes of gRPC clients; null for no counting.</param>
    public static void Use(
        ListenOptions listen,
        Http1Listener http,
        TimeProvider time,
        TimeSpan minPingPause = default,
        ClientTraffic? traffic = null) =>
        listen.Use(next => async connection =>
        {
            if (await FirstBytes.AreAsync(connection, Http2, time) is not { } isHttp2)
            {
                return;
            }

            var isSecure = connection.Features.Get<ITlsApplicationProtocolFeature>() is not null;
            if (!isHttp2)
            {
                await http.ServeAsync(connection);
                return;
            }

            // Kestrel only considers ALPN.
            if (isSecure)
            {
                connection.Features.Set<ITlsApplicationProtocolFeature>(new Spoken());
            }

            await BoundAsync(
                connection, time, new PingRate(time, minPingPause), traffic, next,
                static input => new RepairingReader(input));
        });

    /// <summary>Adds only the limits for clients, on a listener that only serves HTTP/2.</summary>
    public static void UseBounds(ListenOptions listen, TimeProvider time) =>
        listen.Use(next => connection =>
            BoundAsync(
                connection, time, new PingRate(time, TimeSpan.Zero), traffic: null, next, static input => input));

    private static async Task BoundAsync(
        ConnectionContext connection,
        TimeProvider time,
        PingRate pings,
        ClientTraffic? traffic,
        ConnectionDelegate next,
        Func<PipeReader, PipeReader> repair)
    {
        var output = new GoAwayWriter(connection.Transport.Output, traffic);
        using var close = new LingeringClose(time);
        var input = new BoundedReader(
            connection.Transport.Input, new ResetRate(time), pings, output, close, traffic);
        connection.Transport = new Bounded(repair(input), output);
        await next(connection);
        output.End();
        await close.WaitAsync(connection.ConnectionClosed);
    }

    private sealed class Spoken : ITlsApplicationProtocolFeature
    {
        public ReadOnlyMemory<byte> ApplicationProtocol => SslApplicationProtocol.Http2.Protocol;
    }

    private sealed record Bounded(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
