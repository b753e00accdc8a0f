namespace Vigil.Server.Hosting;

/// <summary>
/// Specifies whether a member with an empty data directory creates a new cluster or joins an existing cluster.
/// </summary>
public enum InitialClusterState
{
    /// <summary>The member is one of the initial members of a new cluster.</summary>
    New,

    /// <summary>The member was added to a running cluster.</summary>
    Existing,
}

/// <summary>Specifies the cluster configuration of a member that has a data directory.</summary>
/// <remarks>
/// The options whose names begin with <c>Initial</c> apply only while the data directory is empty. After that, the
/// member reads the cluster's membership from its write-ahead log (WAL).
/// </remarks>
public sealed record ClusterOptions
{
    /// <summary>
    /// Gets or sets the URLs on which the member listens for other members. The default is an empty list, which means
    /// <c>http://127.0.0.1:2380</c>.
    /// </summary>
    /// <remarks>
    /// The URLs have the same format as <see cref="VigilServerOptions.ListenClientUrls"/>, except that Unix domain
    /// sockets are not allowed. Either all URLs or none must use <c>https</c>.
    /// </remarks>
    public IReadOnlyList<string> ListenPeerUrls { get; set; } = [];

    /// <summary>
    /// Gets or sets the URLs at which other members reach this member, or <see langword="null"/> to use
    /// <see cref="ListenPeerUrls"/>.
    /// </summary>
    /// <remarks>
    /// The URLs must match this member's URLs in <see cref="InitialCluster"/>. Other members use the first URL that
    /// responds.
    /// </remarks>
    public IReadOnlyList<string>? AdvertisePeerUrls { get; set; }

    /// <summary>
    /// Gets or sets the names and peer URLs of the initial members, or <see langword="null"/> if this member is the
    /// only member.
    /// </summary>
    /// <remarks>
    /// The value must be the same on all initial members. An example is
    /// <c>a=http://10.0.0.1:2380,b=http://10.0.0.2:2380</c>.
    /// </remarks>
    public string? InitialCluster { get; set; }

    /// <summary>Gets or sets whether this member creates a new cluster or joins an existing cluster.</summary>
    public InitialClusterState InitialClusterState { get; set; }

    /// <summary>
    /// Gets or sets a token that distinguishes this cluster from other clusters with the same member names and
    /// addresses. The default is <c>etcd-cluster</c>.
    /// </summary>
    public string InitialClusterToken { get; set; } = "etcd-cluster";

    /// <summary>
    /// Gets or sets the path of the file with the secret that members use to authenticate each other.
    /// </summary>
    /// <remarks>
    /// The secret must be the same on all members and at least 16 bytes long, not counting surrounding white space. The
    /// member reads the file at startup. A member with a peer URL beyond loopback needs either this secret or
    /// <see cref="TlsOptions.TrustedCaFile"/> in <see cref="Tls"/>.
    /// </remarks>
    public string? PeerSecretFile { get; set; }

    /// <summary>
    /// Gets or sets a value that indicates whether the member can have a peer URL beyond loopback without a secret or
    /// certificates. The default is <see langword="false"/>.
    /// </summary>
    /// <remarks>
    /// Anyone who can reach such a URL can read and change all data, even if authentication is enabled. Use this option
    /// if a service mesh or a firewall admits only the members.
    /// </remarks>
    public bool AllowUnauthenticatedPeers { get; set; }

    /// <summary>
    /// Gets or sets the TLS configuration for <c>https</c> peer URLs, or <see langword="null"/> for no TLS
    /// configuration.
    /// </summary>
    /// <remarks>The configuration includes the certificate that this member presents to other members.</remarks>
    public TlsOptions? Tls { get; set; }

    /// <summary>Gets or sets the interval between the leader's heartbeats. The default is 100 milliseconds.</summary>
    /// <remarks>The value must be positive and the same on all members.</remarks>
    public TimeSpan HeartbeatInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Gets or sets how long a member waits without a heartbeat from the leader before it starts an election. The
    /// default is 1 second.
    /// </summary>
    /// <remarks>
    /// The actual wait is a random time between this value and twice this value. The value must be at least five
    /// heartbeat intervals, at most 50 seconds, and the same on all members.
    /// </remarks>
    public TimeSpan ElectionTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets or sets the interval at which this member compares its data with the data of the other members. The default
    /// is 1 hour.
    /// </summary>
    /// <remarks>
    /// The member also compares its data at startup. A value of zero disables all comparisons. A member whose data
    /// differs from the majority's data stops. If no majority agrees, the <c>CORRUPT</c> alarm is raised.
    /// </remarks>
    public TimeSpan CorruptCheckInterval { get; set; } = TimeSpan.FromHours(1);

    /// <summary>
    /// Gets or sets a value that indicates whether the cluster rejects a membership change after which no majority
    /// could accept writes. The default is <see langword="true"/>.
    /// </summary>
    /// <remarks>
    /// The check applies to adding, removing and promoting a member. The value must be the same on all members. This
    /// option corresponds to etcd's <c>--strict-reconfig-check</c>.
    /// </remarks>
    public bool StrictReconfigCheck { get; set; } = true;

    /// <summary>
    /// Gets or sets the maximum number of learners (non-voting members) in the cluster. The default is 1.
    /// </summary>
    /// <remarks>The value must be the same on all members.</remarks>
    public int LearnersMax { get; set; } = 1;

    /// <summary>
    /// Gets or sets a value that indicates whether the member removes all other members from the cluster at startup.
    /// </summary>
    /// <remarks>
    /// Use this option to recover after the other members are lost. The member does not start if it can reach a
    /// majority of the cluster, or a member with a newer Raft log.
    /// </remarks>
    public bool ForceNewCluster { get; set; }

    /// <summary>
    /// Gets or sets how many bytes of new WAL entries or new values trigger a snapshot. The default is 16 MiB, and the
    /// minimum is 1.
    /// </summary>
    /// <remarks>
    /// If the previous snapshot, not counting its values, is larger than this limit, the member waits until that many
    /// bytes are written.
    /// </remarks>
    public long SnapshotAfterBytes { get; set; } = 16 << 20;

    /// <summary>
    /// Gets or sets how many new WAL entries trigger a snapshot before <see cref="SnapshotAfterBytes"/> is reached, or
    /// <see langword="null"/> for no such limit.
    /// </summary>
    /// <remarks>
    /// The member still waits until the new data is at least as large as the previous snapshot, not counting that
    /// snapshot's values. The minimum is 1.
    /// </remarks>
    public long? SnapshotAfterEntries { get; set; }

    /// <summary>
    /// Gets or sets the number of Raft log entries before a snapshot that the member keeps, so that slightly lagging
    /// members can catch up. The default is 5,000, and the minimum is 0.
    /// </summary>
    public int KeepEntries { get; set; } = 5000;

    /// <inheritdoc cref="VigilServerOptions.ClientUrls"/>
    internal IReadOnlyList<string> PeerUrls => ListenPeerUrls is [] ? ["http://127.0.0.1:2380"] : ListenPeerUrls;

    /// <summary>Returns why the member must not serve peers at an address beyond loopback; null if it may.</summary>
    internal string? FindOpenPeers(string address) =>
        PeerSecretFile is not null || Tls is { RequiresCertificate: true } || AllowUnauthenticatedPeers
            ? null
            : $"anyone who can reach the peer address {address} could read and change all data: give all members"
                + " --peer-secret-file, or certificates and --peer-trusted-ca-file. If your network admits only"
                + " members, specify --peer-allow-unauthenticated (ClusterOptions.AllowUnauthenticatedPeers)";

    /// <exception cref="StartException">The intervals are invalid or do not fit together.</exception>
    internal void Check()
    {
        if (HeartbeatInterval <= TimeSpan.Zero)
        {
            throw new StartException("--heartbeat-interval must be above 0; the default is 100");
        }

        if (ElectionTimeout < 5 * HeartbeatInterval)
        {
            throw new StartException(
                $"--election-timeout[{ElectionTimeout.TotalMilliseconds}ms] should be at least as 5 times as"
                + $" --heartbeat-interval[{HeartbeatInterval.TotalMilliseconds}ms]");
        }

        if (ElectionTimeout > TimeSpan.FromSeconds(50))
        {
            throw new StartException(
                $"--election-timeout[{ElectionTimeout.TotalMilliseconds}ms] is too long,"
                + " and should be set less than 50000ms");
        }
    }
}
