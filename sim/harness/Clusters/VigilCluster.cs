using Grpc.Core;
using Vigil.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness;

/// <summary>
/// A cluster in the world that users get. Its size, settings and faults are drawn as those of a sweep are, and the laws
/// that look into its members are checked.
/// </summary>
internal sealed class VigilCluster
{
    /// <summary>The law that callers get what is free, and that calls fail only because of a fault.</summary>
    public const string Progress = nameof(Progress);

    /// <summary>The limits of a search: an execution has many steps.</summary>
    public static readonly SimulationOptions Options = new() { StepsMax = 400_000 };

    /// <summary>Much longer than all work takes, including faults.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(20);

    /// <summary>Longer than a lease lives after a new leader has extended it to its full TTL.</summary>
    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(120);

    private static readonly FaultOptions AllFaults = FaultOptions.Cluster with
    {
        Kinds = FaultKinds.In(FaultScope.Server, FaultScope.Cluster, FaultScope.Reconfiguration),
    };

    private readonly SimWorld _world;
    private readonly WorkloadRandom _draw;
    private readonly FaultOptions _faults;
    private readonly SimCluster _host;

    private VigilCluster(SimWorld world, bool drifts, Func<ClusterPlan, ClusterPlan>? adapt)
    {
        _world = world;
        _draw = new WorkloadRandom(world.Scheduler.Choices);
        IsCalm = !_draw.Chance("has faults", 75);
        HasDrift = drifts && !IsCalm && _draw.Chance("has drift", 33);
        _faults = IsCalm ? FaultOptions.None : HasDrift ? AllFaults : AllFaults with { MaxDrift = 0 };
        var scope = WorkloadProfile.OfCluster(1, 3, 3, 3).With(Feature.KnowsOneMember, 0) with { Faults = _faults };
        var options = WorkloadGenerator.DrawWorld(_draw, scope) with { UsesGateway = _draw.Chance("gateway", 15) };
        SlowestSync = TimeSpan.FromMilliseconds(options.MemberSyncsMs.DefaultIfEmpty().Max());
        world.Network.Options = world.Network.Options with { WindowBytes = options.WindowBytes };
        _host = SimCluster.Start(world, options, plan => adapt is null ? DrawPlan(plan) : adapt(DrawPlan(plan)));
    }

    /// <summary>Whether this execution has no faults, so that every call must succeed soon.</summary>
    public bool IsCalm { get; }

    /// <summary>Whether clocks may run at different speeds.</summary>
    public bool HasDrift { get; }

    /// <summary>The time that the slowest disk takes for a sync, without a fault.</summary>
    public TimeSpan SlowestSync { get; }

    /// <summary>The initial members, which clients know.</summary>
    public IReadOnlyList<string> Names => _host.Names;

    /// <summary>The members.</summary>
    public SimCluster Servers => _host;

    /// <summary>The stores of the members that are running.</summary>
    public IEnumerable<WatchableStore> Stores => _host.Stores;

    /// <summary>The virtual time, independent of any machine's clock.</summary>
    public TimeSpan Now => _world.Scheduler.Now;

    /// <summary>Starts a cluster, and waits until it has a leader.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="drifts">Whether clocks may drift.</param>
    /// <param name="adapt">Changes the members' configuration; null to keep it.</param>
    public static async Task<VigilCluster> StartAsync(
        SimWorld world, bool drifts = false, Func<ClusterPlan, ClusterPlan>? adapt = null)
    {
        var cluster = new VigilCluster(world, drifts, adapt);
        await cluster.RestAsync(TimeSpan.FromSeconds(1));
        return cluster;
    }

    /// <summary>Connects a machine to each of the initial members.</summary>
    public CallInvoker[] Connect(MachineProcess process) => [.. Names.Select(process.Connect)];

    /// <summary>Whether a member of that name is running.</summary>
    public bool IsRunning(string name) => _host.Members.Any(member => member.Name == name && member.IsRunning);

    /// <summary>Runs clients on machines of their own while faults happen, and then heals all faults.</summary>
    /// <param name="count">The number of clients.</param>
    /// <param name="main">The program of each client, which is given its number.</param>
    public async Task RunClientsAsync(int count, Func<MachineProcess, int, Task> main)
    {
        var clients = Enumerable.Range(0, count).Select(number => _world.Start(
            $"client-{number}", _faults.DrawDrift(_draw), one => main(one, number))).ToArray();
        var steps = _faults.Draw(_draw, count, Names.Count);
        steps.AddRange(_faults.DrawAtPoints(_draw, Feature.Points.DensePercent, count, Names.Count, request: null));
        if (steps.Exists(static step => step.Kind == FaultKind.HostilePeer))
        {
            _world.Network.Tap = new Wiretap(_world.Network, SimCluster.PeerMethods);
        }

        var history = new HistoryRecorder(_world.Clock) { OnFault = what => _world.Log("test", $"FAULT {what}") };
        var injector = new FaultInjector(steps, _host, _world.Network, history, _world.Test, i => clients[i].Process);
        await injector.RunBesideAsync("faults", async () =>
        {
            using var over = new CancellationTokenSource();
            var work = Task.WhenAll(clients.Select(static client => client.Completion));
            if (await Task.WhenAny(work, Task.Delay(Timeout, _world.Clock, over.Token)) != work)
            {
                var waiting = clients.Select(static client => client.Describe()).Where(static text => text.Length > 0);
                _world.Fail(Progress, $"after {Timeout.TotalMinutes} minutes, {string.Join("; ", waiting)}");
            }

            over.Cancel();
        });
        _world.Network.Heal();
        _host.StartAll();
    }

    /// <summary>Waits until the cluster is idle, and checks that its members agree and hold only their data.</summary>
    /// <param name="leases">The number of leases that outlive the execution; all others must end.</param>
    public async Task CheckAtRestAsync(int leases = 0)
    {
        await RestAsync(PhaseTimes.CalmWithClients, leases);
        AgreementCheck.Check(_host, compacts: false, Fail);
        LeakCheck.CheckStores(Stores, Fail);
        LeakCheck.CheckLeases(_host, Fail);
        await RetentionCheck.CheckAsync(_host, _world.Clock, Fail);
        if (Stores.Max(static store => store.ReadStats().Leases) is var left && left > leases)
        {
            Fail(Law.LeaseEnds, $"All clients have ended long ago, but {left} leases remain.");
        }

        foreach (var (node, member) in _host.Assemblies.Select(static one => (one.Node, one.Member)))
        {
            if (node?.Status.Leader == node?.Id && member.Lessor.Measured < member.Store.ReadStats().Leases)
            {
                Fail(Law.LeaseEnds, "The leader has a lease whose time it does not measure.");
            }
        }
    }

    /// <summary>Breaks all connections of a machine to the members and blocks new ones, or ends that.</summary>
    public void CutOff(string machine, bool isCutOff)
    {
        foreach (var member in Names.Where(name => name != machine))
        {
            _world.Network.SetBlocked(machine, member, isCutOff);
            _world.Network.SetBlocked(member, machine, isCutOff);
            if (isCutOff)
            {
                _world.Reset(machine, member);
            }
        }
    }

    /// <summary>Some members compare their data, and some have limits that a few clients reach.</summary>
    private ClusterPlan DrawPlan(ClusterPlan plan)
    {
        plan = plan with { LeaseIds = new DistinctLeaseIds() };
        var node = _draw.Chance("compares", 25)
            ? plan.Node with { CorruptCheckInterval = TimeSpan.FromSeconds(17) }
            : plan.Node;
        return !IsCalm && _draw.Chance("small limits", 20)
            ? plan with
            {
                Node = node with { MaxProposals = 2, MaxReads = 2 },
                Limits = plan.Limits with { WatchStreamsMax = 2 },
            }
            : plan with { Node = node };
    }

    private Task RestAsync(TimeSpan calm, int leases = 0) =>
        new IdleWait(_host, _world.Network, _world.Clock, leases).WaitAsync(calm, MaxRest);

    private void Fail(Law law, string what) => _world.Fail(law.Name, what);
}
