using Vigil.Core;
using Vigil.Server;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Invariants;

namespace Vigil.Sim.Harness.Clusters.Servers;

/// <summary>A single in-memory server: the production services and store, restarted after each kill.</summary>
/// <remarks>
/// Unlike in production, the history survives a kill. Persistence is tested with <see cref="ClusterHost"/>; this
/// class tests watches that outlive their server without the cost of consensus.
/// </remarks>
internal sealed class ServerHost : IServers
{
    public const string Name = "server";

    /// <summary>The server's default identity, which restarts don't change.</summary>
    public static ServerIdentity Identity { get; } = new(ClusterId: 0xC1, MemberId: 0xA1)
    {
        ClientUrls = ["http://server:2379"],
    };

    private readonly Scheduler _scheduler;
    private readonly SimNetwork _network;
    private readonly Action<string, Exception> _onFailure;
    private readonly int _drift;
    private readonly ServerLimits _limits;
    private readonly Action<Law, string> _onBroken;
    private readonly Func<string, ICompactionPolicy>? _newCompaction;
    private readonly bool _usesGateway;
    private readonly ServerIdentity _identity;
    private readonly DistinctLeaseIds? _leaseIds;
    private readonly AuthOptions _auth;
    private long _looks;
    private StoreStats? _before;

    /// <summary>Its timer ends with the process that started it.</summary>
    private MemberAssembly? _assembly;

    public ServerHost(
        Scheduler scheduler,
        SimNetwork network,
        WatchableStore store,
        Action<string, Exception> onFailure,
        ServerLimits limits,
        Action<Law, string> onBroken,
        int drift = 0,
        Func<string, ICompactionPolicy>? newCompaction = null,
        bool usesGateway = false,
        ServerIdentity? identity = null,
        DistinctLeaseIds? leaseIds = null,
        AuthOptions? auth = null)
    {
        _auth = auth ?? new AuthOptions { BcryptCost = 4 };
        _leaseIds = leaseIds;
        _identity = identity ?? Identity;
        _usesGateway = usesGateway;
        _onBroken = onBroken;
        _newCompaction = newCompaction;
        Alarms = new AlarmTracker(onBroken);
        _limits = limits;
        _drift = drift;
        _scheduler = scheduler;
        _network = network;
        _onFailure = onFailure;
        Store = store;
        Process = Start();
    }

    /// <summary>Whether the process was ever killed, together with its unfinished work.</summary>
    public bool WasKilled => _before is not null;

    /// <summary>Whether users and roles survive a kill, as the history does. Tokens never survive.</summary>
    public bool KeepsUsers { get; init; }

    public WatchableStore Store { get; private set; }

    public SimProcess Process { get; private set; }

    public IReadOnlyList<string> Names { get; } = [Name];

    public IEnumerable<SimProcess> Processes => [Process];

    public IEnumerable<WatchableStore> Stores => [Store];

    public long EvictedTotal => Store.EvictedTotal;

    public IEnumerable<MemberAssembly> Assemblies => _assembly is null ? [] : [_assembly];

    public StoreStats Totals => Store.ReadStats().After(_before);

    public bool RestartsImmediately => true;

    public AlarmTracker Alarms { get; }

    public int Resolve(int member) => 0;

    public ulong IdOf(int member) => member == 0 ? _identity.MemberId : ulong.MaxValue;

    public SimProcess ProcessOf(int member) => Process;

    public void Kill(int member, bool isSilent)
    {
        _before = Totals;
        Process.Kill();
        _network.Killed(Process, isSilent);
        Store = Store.Restarted();
    }

    /// <summary>Replaces the store of a server that is down.</summary>
    public void Restore(WatchableStore backup) => Store = backup;

    public void Start(int member)
    {
        if (!Process.IsAlive)
        {
            Process = Start();
        }
    }

    /// <summary>Stops the background work of a server with a compaction policy.</summary>
    public void Stop()
    {
        if (_newCompaction is not null)
        {
            _assembly?.Dispose();
        }
    }

    private SimProcess Start()
    {
        var process = _scheduler.NewProcess(Name, _drift);
        process.OnFailure = _onFailure;
        var server = new SimServer(process) { OnFailure = _onFailure };
        var entropy = _leaseIds?.Of(process) ?? process;
        var users = KeepsUsers ? _assembly?.Member.Auth.Keep() : null;
        _assembly = new MemberAssembly(
            new MemberSeams(process.Clock, entropy, process, _onFailure) { EncodesResponses = !_usesGateway },
            _identity,
            Store,
            _limits,
            _newCompaction?.Invoke(Name),
            log: null,
            _auth,
            CancellationToken.None);
        if (users is not null)
        {
            _assembly.Member.Auth.Replace(users);
        }

        _assembly.Bind(_usesGateway ? new GatewayCheck(_onBroken).Before(server) : server);
        _assembly.Begin();
        Alarms.Forget();
        var quota = new QuotaCheck(
            Name, _identity.MemberId, Store, _assembly.Member.Alarms, _limits.QuotaBytes, () => ++_looks, Alarms,
            _onBroken);
        _assembly.Member.Space.OnRoom = quota.OnRoom;
        var answers = new AnswerCheck(Name, _assembly.Member, written: new(), addedAfter: [], _onBroken);
        server.OnCalled = (method, request) => quota.OnCalled(method, request) + answers.OnCalled(method, request);
        _network.Listen(server);
        return process;
    }
}
