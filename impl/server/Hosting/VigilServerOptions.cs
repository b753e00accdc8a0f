using Microsoft.Extensions.Logging;
using Vigil.Core;
using Vigil.Replica;

namespace Vigil.Server.Hosting;

/// <summary>Specifies the configuration of a server.</summary>
public sealed record VigilServerOptions
{
    /// <summary>
    /// Gets or sets the URLs on which the server listens for clients. The default is an empty list, which means
    /// <c>http://127.0.0.1:2379</c>.
    /// </summary>
    /// <remarks>
    /// A URL consists of the scheme <c>http</c> or <c>https</c>, an IP address or <c>localhost</c>, and a port. With an
    /// IP address, port 0 selects a free port. For a Unix domain socket, use <c>unix://</c>, or <c>unixs://</c> for
    /// TLS, followed by the socket's path.
    /// </remarks>
    public IReadOnlyList<string> ListenClientUrls { get; set; } = [];

    /// <summary>
    /// Gets or sets the URLs that the server advertises to clients, or <see langword="null"/> to use
    /// <see cref="ListenClientUrls"/>.
    /// </summary>
    public IReadOnlyList<string>? AdvertiseClientUrls { get; set; }

    /// <summary>
    /// Gets or sets the member's display name, which must not be empty. The default is <c>default</c>.
    /// </summary>
    /// <remarks>The name also identifies this member in <see cref="ClusterOptions.InitialCluster"/>.</remarks>
    public string Name { get; set; } = "default";

    /// <summary>
    /// Gets or sets the etcd version that the server reports to clients. The version must be <c>3.4.0</c> or later.
    /// </summary>
    /// <remarks>
    /// Some clients use the version to choose their calls or to print warnings. The value does not change which
    /// features the server supports.
    /// </remarks>
    public string EtcdVersion { get; set; } = Versions.Served;

    /// <summary>
    /// Gets or sets a value that indicates whether the server sends snapshots in etcd's format to all clients.
    /// </summary>
    /// <remarks>
    /// etcd and its tools can restore snapshots in this format. If the value is <see langword="false"/>, only clients
    /// that request etcd's format receive it.
    /// </remarks>
    public bool SendEtcdSnapshots { get; set; }

    /// <summary>Gets or sets the directory for the member's write-ahead log (WAL) and snapshots.</summary>
    /// <remarks>
    /// The directory is created if it does not exist. You must set either this property or <see cref="InMemory"/>.
    /// </remarks>
    public string? DataDir { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether the data is only in memory, and is lost when the server stops.
    /// </summary>
    /// <remarks>An in-memory server can't be a member of a cluster.</remarks>
    public bool InMemory { get; set; }

    /// <summary>Gets or sets the cluster configuration, which requires <see cref="DataDir"/>.</summary>
    public ClusterOptions Cluster { get; set; } = new();

    /// <summary>
    /// Gets or sets the TLS configuration for <c>https</c> and <c>unixs</c> client URLs, or <see langword="null"/> if
    /// there are no such URLs.
    /// </summary>
    public TlsOptions? Tls { get; set; }

    /// <summary>Gets or sets the options for HTTP endpoints and connection limits.</summary>
    public HttpOptions Http { get; set; } = new();

    /// <summary>Gets or sets the options for metrics, the audit log and warnings about slow operations.</summary>
    public ObservingOptions Observing { get; set; } = new();

    /// <summary>Gets or sets the limits of the key-value store.</summary>
    public StoreOptions Store { get; set; } = new();

    /// <summary>Gets or sets the limits on requests, data size, memory and watches.</summary>
    public ServerLimits Limits { get; set; } = new();

    /// <summary>Gets or sets the options for user authentication.</summary>
    public AuthOptions Auth { get; set; } = new();

    /// <summary>
    /// Gets or sets the policy for automatic compaction, or <see langword="null"/> to disable automatic compaction.
    /// </summary>
    /// <remarks>Don't share a policy instance between servers.</remarks>
    public ICompactionPolicy? AutoCompaction { get; set; }

    /// <summary>
    /// Gets or sets the CORS origins from which a browser can call the JSON gateway, such as
    /// <c>https://example.com</c>. <c>*</c> allows all origins. By default, only the server's own pages can call it.
    /// </summary>
    public IReadOnlyList<string> Cors { get; set; } = [];

    /// <summary>Gets or sets a delegate that configures logging, or <see langword="null"/> for no logging.</summary>
    /// <remarks>Clients receive errors whether or not logging is configured.</remarks>
    public Action<ILoggingBuilder>? Logging { get; set; }

    /// <summary>The URLs to listen on. The default applies late, because binding appends to a list.</summary>
    internal IReadOnlyList<string> ClientUrls => ListenClientUrls is [] ? ["http://127.0.0.1:2379"] : ListenClientUrls;

    /// <summary>Whether nothing else runs in the process, so that the server may force garbage collections.</summary>
    internal bool OwnsProcess { get; init; }
}
