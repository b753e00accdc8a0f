namespace Vigil.Server.Hosting;

/// <summary>Whether a member with an empty data directory founds a cluster or joins one.</summary>
public enum InitialClusterState
{
    /// <summary>The member is one of the initial members of a new cluster.</summary>
    New,

    /// <summary>The member was added to a running cluster.</summary>
    Existing,
}

/// <summary>The configuration of a durable member's cluster.</summary>
/// <remarks>
/// The initial settings are only used while the data directory is empty; afterwards the members are read from the
/// log.
/// </remarks>
public sealed record ClusterOptions
{
    /// <summary>
    /// The URLs to listen on for other members, in the format of <see cref="VigilServerOptions.ListenClientUrls"/>
    /// but without sockets. At least one; either all or none with <c>https</c>.
    /// </summary>
    public IReadOnlyList<string> ListenPeerUrls { get; set; } = ["http://127.0.0.1:2380"];

    /// <summary>
    /// The URLs at which other members reach this one, as in <see cref="InitialCluster"/>; null for
    /// <see cref="ListenPeerUrls"/>. The members use the first one that answers.
    /// </summary>
    public IReadOnlyList<string>? AdvertisePeerUrls { get; set; }

    /// <summary>
    /// The initial members, the same on each of them: <c>a=http://10.0.0.1:2380,b=http://10.0.0.2:2380</c>. Null if
    /// this is the only member.
    /// </summary>
    public string? InitialCluster { get; set; }

    /// <summary>Whether this member founds a new cluster or joins an existing one.</summary>
    public InitialClusterState InitialClusterState { get; set; }

    /// <summary>Distinguishes this cluster from others with the same names and addresses.</summary>
    public string InitialClusterToken { get; set; } = "etcd-cluster";

    /// <summary>
    /// A file with the secret that the members share, the same on all of them: at least 16 bytes, not counting
    /// surrounding white space. It is read at the start. Null for none: then anyone who can reach the peer URL is
    /// served.
    /// </summary>
    public string? PeerSecretFile { get; set; }

    /// <summary>
    /// The TLS configuration for members' <c>https</c> URLs, including the certificate that is presented to other
    /// members; null for none.
    /// </summary>
    public TlsOptions? Tls { get; set; }

    /// <summary>The interval of a leader's heartbeats. Above zero; the same on all members.</summary>
    public TimeSpan HeartbeatInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The time without a leader's heartbeat after which a new one is elected; randomized up to twice that. At least
    /// five heartbeats and at most 50 s; the same on all members.
    /// </summary>
    public TimeSpan ElectionTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How often this member compares its content with that of the others, in addition to once at its start; zero for
    /// never. A member that differs from a majority stops; if there is no majority, the CORRUPT alarm is raised.
    /// </summary>
    public TimeSpan CorruptCheckInterval { get; set; } = TimeSpan.FromHours(1);

    /// <summary>
    /// Whether adding, removing or promoting a member is refused unless a majority of the members could write
    /// afterwards; like etcd's <c>--strict-reconfig-check</c>. The same on all members.
    /// </summary>
    public bool StrictReconfigCheck { get; set; } = true;

    /// <summary>The number of learners that the cluster may have at a time; the same on all members.</summary>
    public int LearnersMax { get; set; } = 1;

    /// <summary>
    /// Whether this start removes all other members, to continue after their loss. It is refused if a majority can be
    /// reached, or a member with a newer log.
    /// </summary>
    public bool ForceNewCluster { get; set; }

    /// <summary>
    /// The bytes of log or of values after which a snapshot is taken, unless the last manifest was larger. At least 1.
    /// </summary>
    public long SnapshotAfterBytes { get; set; } = 16 << 20;

    /// <summary>
    /// The number of entries after which a snapshot is taken even if their size is below
    /// <see cref="SnapshotAfterBytes"/>, unless the last manifest was larger than they are. At least 1; null for no
    /// such limit.
    /// </summary>
    public long? SnapshotAfterEntries { get; set; }

    /// <summary>
    /// The number of entries before a snapshot that are kept, for members that are slightly behind. At least 0.
    /// </summary>
    public int KeepEntries { get; set; } = 5000;

    /// <exception cref="StartException">The intervals are invalid or do not fit together.</exception>
    internal void Check()
    {
        if (HeartbeatInterval <= TimeSpan.Zero)
        {
            throw new StartException("--heartbeat-interval must be above 0; 100 is usual");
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
