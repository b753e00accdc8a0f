namespace Vigil.Server.Hosting;

/// <summary>Specifies the server's HTTP endpoints and connection limits.</summary>
public sealed record HttpOptions
{
    /// <summary>Gets or sets the URLs that serve only HTTP/1.1 requests.</summary>
    /// <remarks>
    /// The URLs have the same format as <see cref="VigilServerOptions.ListenClientUrls"/>. If this list is not empty,
    /// the client URLs serve only gRPC. If it is empty, which is the default, the client URLs serve both gRPC and
    /// HTTP/1.1.
    /// </remarks>
    public IReadOnlyList<string> ListenClientHttpUrls { get; set; } = [];

    /// <summary>
    /// Gets or sets additional URLs that serve only metrics and health checks. The list is empty by default.
    /// </summary>
    /// <remarks>
    /// Use these URLs for monitoring systems that must not have access to the keys. The URLs have the same format as
    /// <see cref="VigilServerOptions.ListenClientUrls"/>.
    /// </remarks>
    public IReadOnlyList<string> ListenMetricsUrls { get; set; } = [];

    /// <summary>
    /// Gets or sets additional host names, without ports, that unencrypted requests from a browser can use.
    /// </summary>
    /// <remarks>
    /// IP addresses, <c>localhost</c> and the hosts of the advertised URLs are always allowed. Other names are
    /// rejected if the request has an <c>Origin</c>, which prevents DNS rebinding. <c>*</c> allows all host names.
    /// </remarks>
    public IReadOnlyList<string> HostWhitelist { get; set; } = [];

    /// <summary>
    /// Gets or sets a value that indicates whether the server serves etcd's JSON gateway at <c>/v3/</c>, for clients
    /// without gRPC. The default is <see langword="true"/>.
    /// </summary>
    public bool HasJsonGateway { get; set; } = true;

    /// <summary>
    /// Gets or sets a value that indicates whether the server serves its web UI at <c>/ui</c>. The default is
    /// <see langword="true"/>.
    /// </summary>
    /// <remarks>The UI shows keys, watches, members and leases. It requires the JSON gateway.</remarks>
    public bool HasUi { get; set; } = true;

    /// <summary>
    /// Gets or sets the maximum number of concurrent calls and streams on one connection. The minimum is 1. By default,
    /// there is no limit.
    /// </summary>
    public int StreamsPerConnectionMax { get; set; } = int.MaxValue;

    /// <summary>
    /// Gets or sets how long a connection can be idle before the server pings the client. The default is 1 minute.
    /// </summary>
    /// <remarks>
    /// The pings detect clients that have disappeared. The value must be at least 1 second, or zero to disable the
    /// pings.
    /// </remarks>
    public TimeSpan PingInterval { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Gets or sets the minimum time between a client's pings while the server sends nothing else to that client.
    /// </summary>
    /// <remarks>
    /// The server disconnects clients that ping more often. The default, zero, means no minimum. etcd's default is 5
    /// seconds.
    /// </remarks>
    public TimeSpan PingPauseMin { get; set; }

    /// <summary>
    /// Gets or sets how long the server waits for the response to a ping before it closes the connection. The default
    /// is 20 seconds, and the minimum is 1 second.
    /// </summary>
    public TimeSpan PingTimeout { get; set; } = TimeSpan.FromSeconds(20);
}
