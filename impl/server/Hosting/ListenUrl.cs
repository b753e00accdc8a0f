using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Vigil.Server.Hosting;

/// <summary>A URL that the server listens on.</summary>
/// <param name="Flag">The command-line flag that the URL was given with.</param>
/// <param name="Url">The URL as it was given.</param>
/// <param name="Address">The IP address; null for <c>localhost</c> and for a Unix socket.</param>
/// <param name="Port">The port; 0 to select a free one, and for a Unix socket.</param>
/// <param name="SocketPath">The path of a Unix socket; null for an IP address.</param>
/// <param name="IsSecure">Whether it uses TLS.</param>
internal sealed record ListenUrl(
    string Flag, string Url, IPAddress? Address, int Port, string? SocketPath, bool IsSecure)
{
    private const string Unix = "unix";
    private const string SecureUnix = "unixs";

    /// <summary>Parses <paramref name="url"/>, which was given with <paramref name="flag"/>.</summary>
    /// <exception cref="ListenException">The URL is malformed or not supported.</exception>
    public static ListenUrl Parse(string flag, string url)
    {
        var scheme = url.Split("://", 2)[0];
        if (scheme is Unix or SecureUnix && url.Length > scheme.Length + 3)
        {
            var path = Path.GetFullPath(url[(scheme.Length + 3)..]);
            CheckSocketPath(url, path);
            return new ListenUrl(flag, url, Address: null, Port: 0, path, scheme == SecureUnix);
        }

        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.AbsolutePath != "/" || !HasPort(uri))
        {
            throw new ListenException(url, "it is not a URL with a port", "write it as http://127.0.0.1:2379");
        }

        var isSecure = uri.Scheme == Uri.UriSchemeHttps;
        if (!isSecure && uri.Scheme != Uri.UriSchemeHttp)
        {
            throw new ListenException(url, $"{uri.Scheme} is not supported", "it must be http, https, unix or unixs");
        }

        if (uri.Host == "localhost")
        {
            if (uri.Port == 0)
            {
                throw new ListenException(
                    url,
                    "localhost has two addresses, which need the same port", $"write it as {uri.Scheme}://127.0.0.1:0");
            }

            return new ListenUrl(flag, url, Address: null, uri.Port, SocketPath: null, isSecure);
        }

        return IPAddress.TryParse(uri.Host.Trim('[', ']'), out var address)
            ? new ListenUrl(flag, url, address, uri.Port, SocketPath: null, isSecure)
            : throw new ListenException(url, $"{uri.Host} is not an IP address", "specify an IP address or localhost");
    }

    /// <summary>
    /// Whether a URL contains an explicit port. <see cref="Uri.IsDefaultPort"/> does not distinguish
    /// <c>http://host:80</c> from <c>http://host</c>.
    /// </summary>
    internal static bool HasPort(Uri uri) => !uri.IsDefaultPort
        || uri.OriginalString.TrimEnd('/').EndsWith($":{uri.Port}", StringComparison.Ordinal);

    /// <summary>The host name for a self-signed certificate.</summary>
    public string Host => Address?.ToString() ?? "localhost";

    /// <summary>Whether this URL has no TLS, and another URL has TLS at the same address.</summary>
    public bool SharesPortWith(ListenUrl secure) => !IsSecure && secure.IsSecure
        && (Port != 0 || SocketPath is not null)
        && (Address, Port, SocketPath).Equals((secure.Address, secure.Port, secure.SocketPath));

    /// <summary>Adds the URL to Kestrel's endpoints.</summary>
    /// <param name="kestrel">Kestrel's options.</param>
    /// <param name="protocols">The HTTP versions to serve.</param>
    /// <param name="serve">Adds connection middleware.</param>
    public void Bind(KestrelServerOptions kestrel, HttpProtocols protocols, Action<ListenOptions> serve)
    {
        if (SocketPath is not null)
        {
            RemoveLeft(SocketPath);
            kestrel.ListenUnixSocket(SocketPath, Serve);
        }
        else if (Address is null)
        {
            kestrel.ListenLocalhost(Port, Serve);
        }
        else
        {
            kestrel.Listen(Address, Port, Serve);
        }

        void Serve(ListenOptions listen)
        {
            listen.Protocols = protocols;
            serve(listen);
        }
    }

    private static void CheckSocketPath(string url, string path)
    {
        if (!Socket.OSSupportsUnixDomainSockets)
        {
            throw new ListenException(url, "this system has no Unix domain sockets", "specify an http or https URL");
        }

        try
        {
            _ = new UnixDomainSocketEndPoint(path);
        }
        catch (ArgumentException e)
        {
            throw new ListenException(url, $"{path} is too long for a socket", "specify a shorter path", e);
        }
    }

    /// <summary>Deletes the socket file that a killed server left behind, which would prevent listening.</summary>
    private static void RemoveLeft(string path)
    {
        var file = new FileInfo(path);
        if (!file.Exists || file.Length > 0)
        {
            return;
        }

        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(path));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            file.Delete();
        }
    }
}
