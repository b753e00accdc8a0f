using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Server.Hosting.Tls;

namespace Vigil.Server.Hosting;

/// <summary>Network connections to other members, one for each. Thread-safe.</summary>
/// <param name="tls">TLS for <c>https</c> addresses; null for a member without a certificate.</param>
internal sealed class PeerChannels(PeerTls? tls = null) : IPeerConnector, IDisposable
{
    private static readonly TimeSpan MinTimeLimitPerAddress = TimeSpan.FromSeconds(1);

    /// <summary>Guards <see cref="_channels"/>; no other lock is taken while it is held.</summary>
    private readonly object _gate = new();

    /// <summary>By addresses.</summary>
    private readonly SortedDictionary<string, GrpcChannel> _channels = new(StringComparer.Ordinal);

    /// <summary>The time limit for connecting to a member, including the TLS handshake.</summary>
    /// <remarks>The member's addresses share the limit, but each address gets at least one second.</remarks>
    public required TimeSpan TimeLimit { get; init; }

    /// <inheritdoc/>
    /// <remarks>Uses the first of the member's addresses that answers.</remarks>
    public CallInvoker Connect(Api.Member member) => Connect([.. member.PeerURLs]);

    /// <summary>Connects to an address without a known member.</summary>
    public CallInvoker Connect(string url) => Connect([url]);

    private CallInvoker Connect(IReadOnlyList<string> urls)
    {
        var key = string.Join(' ', urls);
        lock (_gate)
        {
            if (!_channels.TryGetValue(key, out var channel))
            {
                channel = Open([.. urls.Select(url => new Uri(url))]);
                _channels.Add(key, channel);
            }

            return channel.CreateCallInvoker();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            foreach (var channel in _channels.Values)
            {
                channel.Dispose();
            }

            _channels.Clear();
        }
    }

    private GrpcChannel Open(IReadOnlyList<Uri> addresses) => GrpcChannel.ForAddress(addresses[0], new()
    {
        HttpHandler = new SocketsHttpHandler
        {
            ConnectCallback = (_, cancellationToken) => ConnectAsync(addresses, cancellationToken),
            UseProxy = false,
            KeepAlivePingDelay = TimeSpan.FromSeconds(5),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(5),
            EnableMultipleHttp2Connections = true,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
        },
        DisposeHttpClient = true,
        MaxReceiveMessageSize = null,
        MaxSendMessageSize = null,
    });

    private TimeSpan TimeLimitPerAddress(IReadOnlyList<Uri> addresses)
    {
        var share = TimeLimit / addresses.Count;
        return share > MinTimeLimitPerAddress ? share : MinTimeLimitPerAddress;
    }

    /// <summary>Connects to the first address that answers.</summary>
    private async ValueTask<Stream> ConnectAsync(IReadOnlyList<Uri> addresses, CancellationToken cancellationToken)
    {
        for (var i = 0; ; i++)
        {
            try
            {
                return await ConnectAsync(addresses[i], TimeLimitPerAddress(addresses), cancellationToken);
            }
            catch (Exception e) when (i + 1 < addresses.Count && !cancellationToken.IsCancellationRequested
                && e is SocketException or IOException or AuthenticationException)
            {
                // The next address may answer; the last one's failure is reported.
            }
        }
    }

    private ValueTask<Stream> ConnectAsync(Uri address, TimeSpan timeLimit, CancellationToken cancellationToken)
    {
        var to = new DnsEndPoint(address.IdnHost, address.Port);
        var isSecure = address.Scheme == Uri.UriSchemeHttps;
        return isSecure && tls is not null
            ? tls.OpenAsync(to, timeLimit, cancellationToken)
            : TlsConnector.OpenAsync(to, to.Host, isSecure ? new() : null, timeLimit, cancellationToken);
    }
}
