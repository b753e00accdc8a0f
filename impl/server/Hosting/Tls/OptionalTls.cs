using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vigil.Server.Hosting.Http2;

namespace Vigil.Server.Hosting.Tls;

/// <summary>Serves an http URL and an https URL on one port, like etcd.</summary>
internal static class OptionalTls
{
    /// <summary>The type of the TLS record that begins a handshake.</summary>
    private static readonly byte[] Handshake = [0x16];

    /// <summary>Adds the TLS middleware, and lets connections without a handshake skip it.</summary>
    /// <param name="listen">The endpoint.</param>
    /// <param name="time">The host's clock.</param>
    /// <param name="addTls">Adds the TLS middleware to the endpoint.</param>
    public static void Use(ListenOptions listen, TimeProvider time, Action addTls)
    {
        // The pipeline is: the switch, TLS, and HTTP. Kestrel builds it from the end, and passes each part the one
        // that follows it. So the last callback has recorded the HTTP part by the time that the switch is built.
        ConnectionDelegate? http = null;
        listen.Use(tls => Switch(tls, http ?? throw new InvalidOperationException("HTTP is not built yet."), time));
        addTls();
        listen.Use(next => http = next);
    }

    private static ConnectionDelegate Switch(ConnectionDelegate tls, ConnectionDelegate http, TimeProvider time) =>
        async connection =>
        {
            if (await FirstBytes.AreAsync(connection, Handshake, time) is { } isTls)
            {
                await (isTls ? tls : http)(connection);
            }
        };
}
