using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server.Hosting.Tls;
using Vigil.Storage;

namespace Vigil.Server.Hosting;

/// <summary>A durable member's data directory, opened, with what was recovered from it.</summary>
internal sealed class DurableMember : IDisposable
{
    private readonly LogStore _storage;
    private readonly PeerChannels _peers;
    private MemberLog? _log;

    private DurableMember(ServerIdentity identity, MemberLog log, PeerChannels peers, bool isNew)
    {
        (Identity, _log, _storage, _peers, IsNew) = (identity, log, log.Storage, peers, isNew);
        var recovered = log.Recovered;
        EntriesRecovered = recovered.Entries.Count;
        SnapshotBytes = recovered.Snapshot is { } one ? one.Length + MemberSnapshot.Of(one).Store.Bytes : 0;
        (CutBytes, DamagedSnapshots) = (recovered.CutBytes, recovered.DamagedSnapshots);
    }

    /// <summary>The member's identity.</summary>
    public ServerIdentity Identity { get; }

    /// <summary>Whether the directory was empty before.</summary>
    public bool IsNew { get; }

    /// <summary>The number of log entries recovered after the snapshot.</summary>
    public int EntriesRecovered { get; }

    /// <summary>The size of the recovered snapshot in bytes; 0 for none.</summary>
    public long SnapshotBytes { get; }

    /// <summary>
    /// The bytes of an incomplete write that were removed from the end of the log; 0 after a clean stop.
    /// </summary>
    public long CutBytes { get; }

    /// <summary>Descriptions of damaged snapshots that are not needed. Usually empty, never null.</summary>
    public IReadOnlyList<string> DamagedSnapshots { get; }

    /// <summary>Warnings about insecure communication between members. Usually empty, never null.</summary>
    public IReadOnlyList<string> Warnings { get; private init; } = [];

    /// <summary>The members that <see cref="ClusterOptions.ForceNewCluster"/> has removed at this start.</summary>
    public IReadOnlyList<ulong> ForcedOut { get; private init; } = [];

    /// <summary>Opens the directory, or prepares it for a first start.</summary>
    /// <param name="options">The options, with a <see cref="VigilServerOptions.DataDir"/>.</param>
    /// <param name="coveredBytesMax">See <see cref="StorageOptions.CoveredBytesMax"/>.</param>
    /// <param name="time">The clock for the time-outs of other members.</param>
    /// <param name="entropy">The source of random numbers.</param>
    /// <param name="observer">See <see cref="NodeParts.Observer"/>.</param>
    /// <param name="onRefused">See <see cref="NodeParts.OnRefused"/>.</param>
    /// <param name="onForged">See <see cref="NodeParts.OnForged"/>.</param>
    /// <param name="complain">Called with warnings about certificates, for the log.</param>
    /// <param name="cancellationToken">Stops waiting for other members.</param>
    /// <exception cref="StartException">The directory does not belong to a member with these options.</exception>
    /// <exception cref="StorageException">The data in the directory can't be used.</exception>
    /// <exception cref="IOException">The disk failed or denied access.</exception>
    internal static async Task<DurableMember> OpenAsync(
        VigilServerOptions options,
        long coveredBytesMax,
        TimeProvider time,
        IEntropy entropy,
        INodeObserver observer,
        Action<Api.Member, string> onRefused,
        Action<string, bool> onForged,
        Action<string> complain,
        CancellationToken cancellationToken)
    {
        options.Cluster.Check();
        var secret = options.Cluster.PeerSecretFile is { } file ? PeerSecretFile.Read(file) : null;
        var tls = TlsOf(options.Cluster, complain);
        var disk = MemberDirectory.Open(options.DataDir ?? throw new StartException("--data-dir is not specified"));
        var peers = new PeerChannels(tls) { TimeLimit = options.Cluster.ElectionTimeout };
        LogStore? storage = null;
        try
        {
            var found = await MemberDirectory.IdentityAsync(disk);
            var storageOptions = new StorageOptions { ReadDisk = disk.MeasureSpace, CoveredBytesMax = coveredBytesMax };
            Recovered recovered;
            IReadOnlyList<Api.Member> knownPeers = [];
            IReadOnlyList<ulong> forcedOut = [];
            var isClusterNew = false;
            var isNew = options.Cluster.InitialClusterState == InitialClusterState.New;
            var timeLimit = options.Cluster.ForceNewCluster ? ForcedCluster.TimeLimit
                : isNew ? FirstStart.TimeLimit
                : FirstStart.JoinTimeLimit;

            // A query is not retried, so its connection may use the whole time limit.
            using var queryChannels = new PeerChannels(tls) { TimeLimit = timeLimit };
            var query = new PeerQuery(ConnectorOf(queryChannels, secret, time, entropy), time, timeLimit);
            var firstStart = new FirstStart(
                options.Name,
                options.Cluster.AdvertisePeerUrls ?? options.Cluster.PeerUrls,
                options.Cluster.InitialCluster,
                options.Cluster.InitialClusterToken,
                query);
            if (found is { } identity)
            {
                (storage, recovered) = await LogOpener.OpenAsync(
                    disk, identity, storageOptions with { StateReader = MemberSnapshotReader.Create });
                MemberDirectory.CheckName(disk, identity, recovered, options.Name);
                if (options.Cluster.ForceNewCluster)
                {
                    var forced = new ForcedCluster(identity, recovered);
                    var skip = forced.ProposeSkip(time, entropy);
                    recovered = await forced.ForceAsync(storage, query, skip, cancellationToken);
                    forcedOut = forced.Others;
                }

                knownPeers = recovered.Snapshot is null
                    ? await firstStart.FindPeersAsync(identity, cancellationToken)
                    : knownPeers;
            }
            else if (options.Cluster.ForceNewCluster)
            {
                throw new StartException(
                    $"--force-new-cluster: {disk.Name} has no data; specify the --data-dir of a member, or omit the"
                    + " flag");
            }
            else
            {
                var first = await firstStart.DecideAsync(isNew, cancellationToken);
                (identity, knownPeers, isClusterNew) = (first.Identity, first.KnownPeers, first.IsClusterNew);
                storage = await LogOpener.CreateAsync(
                    disk, identity, first.HardState, first.Snapshot, storageOptions);
                recovered = new Recovered(first.HardState, first.Snapshot, [], 0);
            }

            var log = new MemberLog(storage, recovered, peers, NodeOptionsOf(options.Cluster))
            {
                KnownPeers = knownPeers,
                IsClusterNew = isClusterNew,
                ReadDisk = storageOptions.ReadDisk,
                CompactsAtStart = true,
                Secret = secret,
                OnRefused = onRefused,
                OnForged = onForged,
                Observer = observer,
            };
            return new DurableMember(IdentityOf(identity, options), log, peers, found is null)
            {
                Warnings = [.. WarningsOf(options.Cluster)],
                ForcedOut = forcedOut,
            };
        }
        catch
        {
            storage?.Dispose();
            peers.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Returns the log with everything that was recovered, to create the member from. Call it once: the data is not
    /// kept here, since it may be as large as the store.
    /// </summary>
    internal MemberLog TakeLog()
    {
        var log = _log;
        _log = null;
        return log ?? throw Invariant.Unreachable("The WAL was not opened.");
    }

    /// <summary>Closes the log and the connections to other members.</summary>
    public void Dispose()
    {
        _storage.Dispose();
        _peers.Dispose();
    }

    /// <returns>Null for a member without a certificate.</returns>
    private static PeerTls? TlsOf(ClusterOptions cluster, Action<string> complain) =>
        cluster.Tls is { CertFile: not null } or { IsSelfSigned: true }
            ? new PeerTls(cluster.Tls, TlsState.Open(cluster.Tls, "--peer-", ["localhost"]), complain)
            : null;

    /// <summary>Before its first start a member has no id yet, so its calls use member 0.</summary>
    private static IPeerConnector ConnectorOf(
        PeerChannels peers, PeerSecret? secret, TimeProvider time, IEntropy entropy) => secret is null
        ? peers
        : new AuthenticatedConnector(peers, secret, new ProofNumbers(time, entropy, member: 0));

    private static IEnumerable<string> WarningsOf(ClusterOptions cluster) =>
        cluster.PeerSecretFile is { } file && PeerSecretFile.CheckPermissions(file) is { } warning ? [warning] : [];

    private static ServerIdentity IdentityOf(StorageIdentity identity, VigilServerOptions options) =>
        new(identity.ClusterId, identity.MemberId)
        {
            Name = options.Name,
            EtcdVersion = options.EtcdVersion,
            ClientUrls = options.AdvertiseClientUrls ?? options.ClientUrls,
            PeerUrls = options.Cluster.AdvertisePeerUrls ?? options.Cluster.PeerUrls,
        };

    private static NodeOptions NodeOptionsOf(ClusterOptions cluster) => new()
    {
        TickInterval = cluster.HeartbeatInterval,
        ElectionTicks = (int)(cluster.ElectionTimeout / cluster.HeartbeatInterval),
        SnapshotAfterBytes = cluster.SnapshotAfterBytes,
        SnapshotAfterEntries = cluster.SnapshotAfterEntries,
        KeepEntries = cluster.KeepEntries,
        CorruptCheckInterval = cluster.CorruptCheckInterval,
        StrictReconfigCheck = cluster.StrictReconfigCheck,
        LearnersMax = cluster.LearnersMax,
    };
}
