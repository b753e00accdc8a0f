using System.Net.Sockets;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging;
using Vigil.Seams.Hosting;

namespace Vigil.Client.Hosting;

/// <summary>
/// Provides methods that create clients with real network connections, the system clock and the operating system's
/// random number generator.
/// </summary>
/// <remarks>
/// Like etcd's clients, these clients connect directly to their endpoints. They ignore
/// <see cref="HttpClient.DefaultProxy"/> and the environment variables <c>http_proxy</c>, <c>https_proxy</c> and
/// <c>all_proxy</c>. To use a proxy, pass your own gRPC channels to the <see cref="VigilClient"/> constructor.
/// </remarks>
public static class VigilChannel
{
    /// <summary>Creates a client for the servers at <paramref name="endpoints"/>.</summary>
    /// <param name="endpoints">
    /// The addresses of the servers, such as <c>http://127.0.0.1:2379</c>. At least one is required. The default scheme
    /// is <c>http</c>. For a Unix domain socket, use <c>unix://</c> followed by the socket's path.
    /// </param>
    /// <returns>A client that connects on first use. Dispose the client to close its connections.</returns>
    /// <exception cref="UriFormatException">An address is malformed.</exception>
    /// <exception cref="ArgumentException">
    /// <paramref name="endpoints"/> is empty, or an option is out of range.
    /// </exception>
    public static VigilClient Connect(params IReadOnlyList<string> endpoints) =>
        Connect(endpoints, new VigilClientOptions(), new VigilChannelOptions());

    /// <summary>Creates a client for the servers at <paramref name="endpoints"/>, with the specified options.</summary>
    /// <remarks>
    /// The addresses have the same format as for <see cref="Connect(IReadOnlyList{string})"/>. If
    /// <see cref="VigilChannelOptions.Tls"/> is set, the default scheme is <c>https</c>. Dispose the client to close
    /// its connections.
    /// </remarks>
    public static VigilClient Connect(
        IReadOnlyList<string> endpoints,
        VigilClientOptions options,
        VigilChannelOptions channelOptions)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(channelOptions);
        if (endpoints.Count == 0)
        {
            throw new ArgumentException(
                "A client needs at least one endpoint, such as http://127.0.0.1:2379.", nameof(endpoints));
        }

        options.Check();
        var checkedOptions = channelOptions.Check();
        var tls = new ClientTls(
            channelOptions.Tls ?? new VigilTlsOptions(), channelOptions.LoggerFactory?.CreateLogger<ClientTls>());
        var connections = new Connections(address =>
        {
            var channel = Open(address, checkedOptions, tls);
            return (channel.CreateCallInvoker(), channel);
        });
        var client = new VigilClient(
            [.. endpoints.Select(endpoint => WithScheme(endpoint, channelOptions.Tls is not null))],
            connections,
            options with { WatchStartDelay = TimeSpan.FromMilliseconds(1) },
            TimeProvider.System,
            new OsEntropy(),
            new PoolSpawner());
        client.KeepSynced(channelOptions.SyncInterval);
        return client;
    }

    /// <summary>Adds the default scheme, so that addresses compare equal to the members' client URLs.</summary>
    private static string WithScheme(string endpoint, bool isSecure) =>
        endpoint.Contains("://", StringComparison.Ordinal) ? endpoint
            : isSecure ? $"https://{endpoint}"
            : $"http://{endpoint}";

    /// <summary>Creates the connection to one endpoint, which is the real side of the network's seam.</summary>
    internal static GrpcChannel Open(
        string endpoint, VigilChannelOptions options, ClientTls tls)
    {
        var (address, socket) = Read(endpoint);
        var handler = new SocketsHttpHandler
        {
            // gRPC connects to the endpoint itself, so requests in a proxy's format would reach the endpoint.
            UseProxy = false,

            // etcd closes connections that are pinged while no call is active.
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            KeepAlivePingDelay = options.KeepAliveTime,
            KeepAlivePingTimeout = options.KeepAliveTimeout,
            EnableMultipleHttp2Connections = true,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
        };
        if (socket is not null || address.Scheme == Uri.UriSchemeHttps)
        {
            handler.ConnectCallback = (context, cancellationToken) => TlsConnector.OpenAsync(
                socket is null ? context.DnsEndPoint : new UnixDomainSocketEndPoint(socket),
                address.IdnHost,
                address.Scheme == Uri.UriSchemeHttps ? tls.Options : null,
                options.DialTimeout,
                cancellationToken);
        }
        else
        {
            handler.ConnectTimeout = options.DialTimeout;
        }

        return GrpcChannel.ForAddress(address, new GrpcChannelOptions
        {
            HttpHandler = handler,
            DisposeHttpClient = true,

            // VigilClient has its own backoff; while the channel backs off, it fails every attempt.
            InitialReconnectBackoff = TimeSpan.FromMilliseconds(20),
            MaxReconnectBackoff = options.ReconnectPauseMax,

            // A watch response is as large as the revision that it must carry whole; the server limits the size of
            // writes.
            MaxReceiveMessageSize = options.ResponseBytesMax,
            MaxSendMessageSize = options.RequestBytesMax,
            LoggerFactory = options.LoggerFactory,
        });
    }

    /// <returns>The address to use in requests, and the path of the Unix socket to connect to, if it is one.</returns>
    private static (Uri Address, string? Socket) Read(string endpoint) => endpoint.Split("://", 2) switch
    {
        ["unix", var path] => (new Uri("http://localhost"), path),
        ["unixs", var path] => (new Uri("https://localhost"), path),
        _ => (new Uri(endpoint), null),
    };
}
