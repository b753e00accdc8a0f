using System.Runtime.ExceptionServices;
using Vigil.Core;
using Vigil.Seams;
using Vigil.Server;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>A member without services for clients: the store, the cluster and the background work.</summary>
/// <remarks>
/// Members are only assembled here: for <c>vigil serve</c>, for other hosts, for the embedded store and for the
/// simulation, so that the simulated code is the production code.
/// </remarks>
internal class ReplicaAssembly : IDisposable
{
    private readonly Supervisor _supervisor;
    private readonly MemberUpkeep _upkeep;

    /// <summary>Cancelled when this member's content was found to differ from the other members'.</summary>
    private readonly CancellationTokenSource _corrupt = new();
    private readonly CancellationToken _whenCorrupt;
    private StorageException? _corruption;

    /// <summary>Assembles a member. It does not serve requests or run background work yet.</summary>
    /// <param name="seams">The clock, the source of random numbers and the spawner.</param>
    /// <param name="identity">The member's identity.</param>
    /// <param name="store">The store; empty if there is a log, from which it is restored.</param>
    /// <param name="limits">The limits of the services.</param>
    /// <param name="compaction">The auto-compaction policy; null for none.</param>
    /// <param name="log">The log of a durable member; null for a member in memory.</param>
    /// <param name="options">How users authenticate.</param>
    /// <exception cref="InvalidDataException">The recovered snapshot is damaged.</exception>
    public ReplicaAssembly(
        MemberSeams seams,
        ServerIdentity identity,
        WatchableStore store,
        ServerLimits limits,
        ICompactionPolicy? compaction,
        MemberLog? log,
        CallerOptions options)
    {
        _whenCorrupt = _corrupt.Token;
        var lessor = new Lessor(store, seams.RetentionTime, seams.Entropy);
        LeaseClock = new LeaseClock(seams.RetentionTime);
        var alarms = new Alarms();
        var auth = new AuthStore(seams.Time, options.TokenTtl, seams.Memory.Plan.TokenBytes);
        Peers = log is null ? null : new PeerSide(log, seams, identity, connector => new ClusterNode(
            new NodeParts
            {
                Identity = identity,
                Store = store,
                Lessor = lessor,
                LeaseClock = log.Node.IsStandalone ? LeaseClock : null,
                Alarms = alarms,
                Auth = auth,
                Storage = log.Storage,
                KnownPeers = log.KnownPeers,
                IsClusterNew = log.IsClusterNew,
                Connector = connector,
                OnRefused = log.OnRefused,
                OnForged = log.OnForged,
                Observer = log.Observer,
                Memory = seams.Memory,
                Time = seams.Time,
                Ticker = log.Ticker,
                Entropy = seams.Entropy,
                Spawner = seams.Spawner,
                OnFault = seams.OnFault,
            },
            log.Recovered,
            seams.Memory.Plan.Limit(log.Node).Within(log.Storage.Space)));
        if (log is null)
        {
            var sequence = new BootUniqueIds(seams.Time, seams.Entropy, "store.epoch").Next();
            store.BeginEpoch(NewHistory.EpochOf(identity.MemberId, unchecked((ulong)sequence)));
        }

        _supervisor = new Supervisor(seams.Spawner, seams.OnFault);
        ICluster cluster = Node is null ? new MemoryCluster(store, lessor, identity, alarms, auth) : Node;
        Tokens = options.CreateTokens?.Invoke(auth, cluster) ?? new SimpleTokenProvider(auth, cluster, seams.Entropy);
        var authenticator = new Authenticator(auth, cluster, Tokens, options.CommonNameOf);
        Member = new LocalMember(
            store, cluster, lessor, identity, alarms, auth, authenticator, limits, _supervisor, seams.Time)
        {
            Memory = seams.Memory,
            Budget = new StoreBudget(
                store, lessor, seams.Memory.Plan.Within(limits.MemoryBudgetBytes), log is { Node.IsStandalone: false })
            {
                Heap = seams.Memory.Heap,
                Shared = seams.Memory.Shared,
            },
            EncodesResponses = seams.EncodesResponses,
        };
        var corruption = Peers is not null && log is { Node.ComparesData: true }
            ? new CorruptionCheck(Peers.Node, Peers.Connector, seams.Time, EndAsCorrupt)
            : null;
        Member.Space.Disk = log?.Storage.Space;
        Compactor = compaction is null ? null : new Compactor(Member, compaction, seams.RetentionTime)
        {
            Ages = log is not null && compaction is PeriodicCompaction { Period: var period }
                ? new RevisionAges(log.Storage.RevisionTimes, period, seams.RetentionTime)
                : null,
        };
        _upkeep = new MemberUpkeep(Member, Compactor, corruption, seams.Time, seams.RetentionTime, _supervisor)
        {
            ReadDisk = log?.ReadDisk,
            CompactsAtStart = log is { CompactsAtStart: true },
        };
    }

    /// <summary>The state that the services share.</summary>
    public LocalMember Member { get; }

    /// <summary>Dates the times of the leases. Only an embedded store uses it.</summary>
    public LeaseClock LeaseClock { get; }

    /// <summary>Compacts history automatically; null without a policy.</summary>
    public Compactor? Compactor { get; }

    /// <summary>Issues and verifies the tokens of users.</summary>
    public ITokenProvider Tokens { get; }

    /// <summary>The parts that communicate with other members; null for a member in memory.</summary>
    public PeerSide? Peers { get; }

    /// <summary>The Raft node; null for a member in memory.</summary>
    public ClusterNode? Node => Peers?.Node;

    /// <summary>
    /// Starts the background work: leases expire, and history is compacted and freed. It runs until this object is
    /// disposed.
    /// </summary>
    public void Begin() => _upkeep.Begin();

    /// <summary>Runs a durable member until it is stopped or removed, or its disk fails. Called once.</summary>
    /// <param name="onReplayed">Called once, when the member has applied its WAL and may admit clients.</param>
    /// <param name="stopping">Stops the member.</param>
    /// <exception cref="InvalidOperationException">The member is in memory.</exception>
    /// <exception cref="IOException">The disk failed; nothing that was acknowledged is lost.</exception>
    /// <exception cref="StorageException">The member's content differs from the other members'.</exception>
    public async Task<NodeEnd> RunAsync(Action onReplayed, CancellationToken stopping)
    {
        var node = Node ?? throw new InvalidOperationException("An in-memory member has no node loop.");
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping, _whenCorrupt);
        Begin();
        try
        {
            var end = await node.RunAsync(onReplayed, ending.Token);
            if (_corruption is not null)
            {
                ExceptionDispatchInfo.Throw(_corruption);
            }

            return end;
        }
        finally
        {
            _upkeep.Dispose();
            await _supervisor.IdleAsync();
        }
    }

    /// <summary>Stops the background work. Further calls do nothing.</summary>
    public void Dispose()
    {
        _upkeep.Dispose();
        _corrupt.Dispose();
    }

    private void EndAsCorrupt(StorageException corruption)
    {
        _corruption = corruption;
        _corrupt.Cancel();
    }
}
