using Microsoft.Extensions.Logging;
using Vigil.Core;

namespace Vigil.Server.Hosting;

/// <summary>The configuration of a server.</summary>
public sealed record VigilServerOptions
{
    /// <summary>
    /// The URLs to listen on for clients: <c>http</c> or <c>https</c>, an IP address or <c>localhost</c>, and a port.
    /// With an IP address, port 0 selects a free one. Unix sockets are <c>unix://</c> or <c>unixs://</c> and a path.
    /// At least one.
    /// </summary>
    public IReadOnlyList<string> ListenClientUrls { get; set; } = ["http://127.0.0.1:2379"];

    /// <summary>The URLs that are advertised to clients; null for <see cref="ListenClientUrls"/>.</summary>
    public IReadOnlyList<string>? AdvertiseClientUrls { get; set; }

    /// <summary>
    /// The member's name, for display; not empty. In <see cref="ClusterOptions.InitialCluster"/> it identifies this
    /// member.
    /// </summary>
    public string Name { get; set; } = "default";

    /// <summary>
    /// The etcd version that is reported to clients, <c>3.4.0</c> or later: some clients choose calls or print
    /// warnings depending on it. It does not change what the server supports.
    /// </summary>
    public string EtcdVersion { get; set; } = Versions.Served;

    /// <summary>
    /// Whether all clients get snapshots in etcd's format, which etcd and its tools can restore; otherwise only those
    /// that ask for it.
    /// </summary>
    public bool SendEtcdSnapshots { get; set; }

    /// <summary>
    /// The directory for the member's log and snapshots, created if it does not exist. Null to keep everything in
    /// memory.
    /// </summary>
    public string? DataDir { get; set; }

    /// <summary>The cluster's configuration. Ignored without a <see cref="DataDir"/>.</summary>
    public ClusterOptions Cluster { get; set; } = new();

    /// <summary>
    /// The TLS configuration for clients' <c>https</c> and <c>unixs</c> URLs; null if there are none.
    /// </summary>
    public TlsOptions? Tls { get; set; }

    /// <summary>The configuration of HTTP: pages for operators, and limits of connections.</summary>
    public HttpOptions Http { get; set; } = new();

    /// <summary>The configuration of metrics, the audit log and warnings about slow operations.</summary>
    public ObservingOptions Observing { get; set; } = new();

    /// <summary>The store's limits.</summary>
    public StoreOptions Store { get; set; } = new();

    /// <summary>The limits of the services.</summary>
    public ServerLimits Limits { get; set; } = new();

    /// <summary>How users authenticate.</summary>
    public AuthOptions Auth { get; set; } = new();

    /// <summary>The automatic compaction policy; null for none. Each server needs its own instance.</summary>
    public ICompactionPolicy? AutoCompaction { get; set; }

    /// <summary>
    /// The allowed CORS origins for calls to the JSON gateway from a browser, such as <c>https://example.com</c>;
    /// <c>*</c> for all.
    /// </summary>
    public IReadOnlyList<string> Cors { get; set; } = ["*"];

    /// <summary>Configures logging; null for no logs. Clients receive errors in any case.</summary>
    public Action<ILoggingBuilder>? Logging { get; set; }
}
