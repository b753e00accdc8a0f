using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Vigil.Server.Hosting.Http2;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Hosting.Observing;
using Vigil.Server.Hosting.Pages;
using Vigil.Server.Hosting.Tls;

namespace Vigil.Server.Hosting;

/// <summary>All URLs that a server listens on, by purpose.</summary>
internal sealed class Listeners
{
    private readonly ServerTls? _clientTls;
    private readonly ServerTls? _peerTls;
    private readonly HttpOptions _http;
    private readonly Action<Exception>? _onProblem;

    /// <summary>Parses the URLs and loads the certificates.</summary>
    /// <param name="options">The server's options.</param>
    /// <param name="onProblem">Gets each of the following exceptions; null to throw the first one.</param>
    /// <exception cref="ListenException">A URL is malformed or not supported.</exception>
    /// <exception cref="StartException">
    /// The certificate for <c>https</c> is missing or can't be used, or a TLS option would not protect its URLs.
    /// </exception>
    public Listeners(VigilServerOptions options, Action<Exception>? onProblem = null)
    {
        (_http, _onProblem) = (options.Http, onProblem);
        Clients = Parse("--listen-client-urls", options.ClientUrls);
        Http = Parse("--listen-client-http-urls", options.Http.ListenClientHttpUrls);
        Metrics = Parse("--listen-metrics-urls", options.Http.ListenMetricsUrls);
        Peers = options.DataDir is null ? [] : Parse("--listen-peer-urls", options.Cluster.PeerUrls);
        if (Peers.Select(peer => peer.IsSecure).Distinct().Count() > 1)
        {
            Reject(
                $"--listen-peer-urls mixes http and https, {string.Join(", ", options.Cluster.PeerUrls)}: a peer"
                + " rejected over https could still connect over http; use https for all");
        }

        CheckProtection(options.Tls, "--", [.. Clients, .. Http], Metrics);
        CheckProtection(options.Cluster.Tls, "--peer-", Peers, []);
        _clientTls = Try(() => TlsOf(options.Tls, "--", [.. Clients, .. Http, .. Metrics]));
        _peerTls = Try(() => TlsOf(options.Cluster.Tls, "--peer-", Peers));
        Warnings = [.. WarningsOf(options)];
    }

    /// <summary>The URLs for clients.</summary>
    public IReadOnlyList<ListenUrl> Clients { get; }

    /// <summary>The URLs for HTTP/1.1 clients only.</summary>
    public IReadOnlyList<ListenUrl> Http { get; }

    /// <summary>The URLs for metrics and health only.</summary>
    public IReadOnlyList<ListenUrl> Metrics { get; }

    /// <summary>The URLs for other members; empty for a member in memory.</summary>
    public IReadOnlyList<ListenUrl> Peers { get; }

    /// <summary>All URLs, in the order in which they are added to Kestrel.</summary>
    public IReadOnlyList<ListenUrl> All => [.. Clients, .. Http, .. Metrics, .. Peers];

    /// <summary>Warnings about the given options. Usually empty.</summary>
    public IReadOnlyList<string> Warnings { get; }

    /// <summary>The client URLs, except for http URLs that are served by the endpoint of an https URL.</summary>
    private List<ListenUrl> BoundClients => [.. Clients.Where(url => !Clients.Any(url.SharesPortWith))];

    /// <summary>Returns the client URLs with the ports that are in use.</summary>
    /// <param name="addresses">The addresses of Kestrel's endpoints.</param>
    public IReadOnlyList<string> FindClientUrls(IEnumerable<string> addresses)
    {
        var bound = new Queue<string>(addresses);
        return [.. Clients.Select(url => Clients.Any(url.SharesPortWith) ? url.Url : bound.Dequeue())];
    }

    /// <summary>Adds all URLs to Kestrel's endpoints.</summary>
    public void Bind(KestrelServerOptions kestrel)
    {
        var http = kestrel.ApplicationServices.GetRequiredService<Http1Listener>();
        var time = kestrel.ApplicationServices.GetRequiredService<TimeProvider>();
        var streams = kestrel.ApplicationServices.GetRequiredService<OpenStreams>();
        var traffic = kestrel.ApplicationServices.GetRequiredService<ClientTraffic>();
        foreach (var url in BoundClients)
        {
            url.Bind(kestrel, HttpProtocols.Http2, listen =>
            {
                listen.Use(streams.Count);
                if (Clients.Any(plain => plain.SharesPortWith(url)))
                {
                    OptionalTls.Use(listen, time, () => Secure(url, listen, _clientTls));
                }
                else
                {
                    Secure(url, listen, _clientTls);
                }

                ClientListener.Use(listen, http, time, _http.PingPauseMin, traffic);
            });
        }

        foreach (var url in Http.Concat(Metrics))
        {
            url.Bind(kestrel, HttpProtocols.Http1, listen =>
            {
                listen.Use(streams.Count);
                Secure(url, listen, _clientTls);
                if (Metrics.Contains(url))
                {
                    PagesListener.Mark(listen);
                }
            });
        }

        foreach (var url in Peers)
        {
            url.Bind(kestrel, HttpProtocols.Http2, listen =>
            {
                Secure(url, listen, _peerTls);
                ClientListener.UseBounds(listen, time);
                listen.UseVigilPeers();
            });
        }

        // Added last: the endpoints above are identified by their position.
        kestrel.Listen(http.EndPoint, static listen => listen.Protocols = HttpProtocols.Http1);
    }

    private static void Secure(ListenUrl url, ListenOptions listen, ServerTls? tls)
    {
        if (url.IsSecure)
        {
            tls?.Use(listen);
        }
    }

    private ListenUrl[] Parse(string flag, IReadOnlyList<string> urls) =>
        [.. urls.Select(url => Try(() => ListenUrl.Parse(flag, url))).OfType<ListenUrl>()];

    private T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception problem) when (_onProblem is not null && problem is StartException or ListenException)
        {
            _onProblem(problem);
            return null;
        }
    }

    private void Reject(string problem) => Try<object>(() => throw new StartException(problem));

    /// <summary>Rejects TLS options that would not protect the URLs that they are for.</summary>
    /// <param name="tls">The options for clients or for peers.</param>
    /// <param name="flags">The prefix of their flags.</param>
    /// <param name="data">The URLs that give access to the data.</param>
    /// <param name="metrics">The URLs for probes, which can't present a certificate.</param>
    private void CheckProtection(
        TlsOptions? tls, string flags, IReadOnlyList<ListenUrl> data, IReadOnlyList<ListenUrl> metrics)
    {
        var unencrypted = data.Where(static url => !url.IsSecure).ToList();
        if (tls is { RestrictsCallers: true })
        {
            unencrypted.ForEach(url => Reject(
                $"{url.Flag} has {url.Url}, where callers need no certificate, although the TLS settings require"
                + $" one: use {(url.SocketPath is null ? "https" : "unixs")} for this URL, or remove the URL"));
        }
        else if (tls is { HasCertificate: true } && unencrypted is [var plain, ..]
            && !data.Concat(metrics).Any(static url => url.IsSecure))
        {
            Reject(
                $"{plain.Flag} has only unencrypted URLs, such as {plain.Url}: use https, or omit {flags}cert-file,"
                + $" {flags}key-file and {flags}auto-tls");
        }
    }

    /// <returns>Null if no URL uses TLS.</returns>
    private static ServerTls? TlsOf(TlsOptions? options, string flags, IEnumerable<ListenUrl> urls)
    {
        var hosts = urls.Where(url => url.IsSecure).Select(url => url.Host).ToList();
        var given = options ?? new TlsOptions();
        return hosts.Count == 0 ? null : ServerTls.Open(given, flags, hosts);
    }

    private IEnumerable<string> WarningsOf(VigilServerOptions options)
    {
        foreach (var term in new[] { _clientTls?.TakeWarning(), _peerTls?.TakeWarning() }.OfType<string>().Distinct())
        {
            yield return term;
        }

        if ((options.Tls is { RestrictsEncryption: true } || options.Cluster.Tls is { RestrictsEncryption: true })
            && !All.Any(static url => url.IsSecure))
        {
            yield return "--cipher-suites, --tls-min-version and --tls-max-version have no effect, because no URL uses"
                + " TLS: use https URLs, or omit these flags.";
        }

        var open = Clients.Concat(Http).Where(url => !url.IsSecure).Select(url => url.Url).ToList();
        if (open.Count > 0 && options.Tls is { CertFile: not null })
        {
            yield return $"{string.Join(", ", open)} is unencrypted: the certificate applies only to https URLs.";
        }
    }
}
