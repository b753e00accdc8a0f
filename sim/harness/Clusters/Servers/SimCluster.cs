using Vigil.Core;
using Vigil.Replica;
using Vigil.Server;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness;

/// <summary>The servers of an execution: a single in-memory server, or any number of members.</summary>
internal sealed class SimCluster : IServers
{
    /// <summary>The beginning of the names of the methods that members call on each other.</summary>
    public const string PeerMethods = "/vigil.peerpb.";

    /// <summary>The token from which the IDs of the members and of the cluster are derived.</summary>
    public const string Token = "simulated";

    private readonly Scheduler _scheduler;
    private readonly SimNetwork _network;
    private readonly List<ServerHost> _servers = [];
    private readonly List<MemberHost> _members = [];
    private int _named;

    private SimCluster(Scheduler scheduler, SimNetwork network, ClusterPlan plan)
    {
        (_scheduler, _network) = (scheduler, network);
        Plan = plan with { OnForged = OnForged, Quiescence = plan.Quiesces ? new(network, _members) : null };
        if (scheduler.StateLog is { } log)
        {
            NodeState.Follow(log, _members);
            StateRow.Follow(log, () => _servers.Where(static server => server.IsRunning)
                .SelectMany(static server => StateRow.Of(server.Name, server.Store)));
        }

        if (plan.World.Members == 0)
        {
            _servers.Add(InMemory = new MemoryHost(scheduler, network, plan));
            Names = [InMemory.Name];
            return;
        }

        Names = [.. Enumerable.Range(0, plan.World.Members).Select(_ => NewName())];
        Founder[] founders = [.. Names.Select(static name => new Founder(name, [MemberConnector.UrlOf(name)]))];
        var founding = new Founding(Token, founders);
        ClusterId = founding.ClusterId;
        foreach (var founder in founders)
        {
            Add(founding.IdOf(founder), founding, hosts: [], founder.Name);
        }

        _members.ForEach(static member => member.Start());
    }

    /// <summary>The ID that the initial members give their cluster; 0 for an in-memory server.</summary>
    public ulong ClusterId { get; }

    /// <summary>The configuration of the servers.</summary>
    public ClusterPlan Plan { get; }

    /// <summary>
    /// Whether a process outside the cluster has sent messages. Before that, members must not refuse each other's.
    /// </summary>
    public bool IsUnderAttack { get; set; }

    /// <summary>The names of the initial servers. Clients learn about later ones only from the member list.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>All servers, including added members and servers that are down.</summary>
    public IReadOnlyList<ServerHost> Servers => _servers;

    /// <summary>The <see cref="Servers"/> that have consensus and a disk; empty for an in-memory server.</summary>
    public IReadOnlyList<MemberHost> Members => _members;

    /// <summary>The single in-memory server; null if there are <see cref="Members"/>.</summary>
    public MemoryHost? InMemory { get; }

    /// <summary>Whether there are members instead of an in-memory server.</summary>
    public bool HasMembers => InMemory is null;

    /// <summary>The initial members, which clients know.</summary>
    public IEnumerable<MemberHost> Founders => _members.Take(Names.Count);

    /// <summary>Whether some client knows no other member that remains in the cluster.</summary>
    /// <param name="member">The member to remove.</param>
    /// <param name="lost">A member that serves nobody any more; null for none.</param>
    public bool IsOnlyKnownMember(MemberHost member, MemberHost? lost = null) => Plan.World.KnowsOneMember
        ? Founders.Contains(member)
        : !Founders.Any(founder => founder != member && founder != lost && !founder.IsLeaving);

    /// <summary>
    /// Whether removing the member would leave another one that knows none of the rest. That can happen when a member
    /// was down while the others were replaced, because members ignore messages from unknown senders.
    /// </summary>
    public bool WouldStrandAnother(MemberHost member)
    {
        var staying = _members.Where(other => other != member && !other.IsLeaving && !other.HasRetired).ToList();
        return staying.Count > 1
            && staying.Exists(away => staying.TrueForAll(other => other == away || !away.Knows(other)));
    }

    /// <summary>
    /// Whether a removal is under way. Operators remove members one at a time: with two removals at once, the second
    /// might be committed only by members that are then shut down.
    /// </summary>
    public bool IsRemovalPending =>
        _members.Any(member => member is { IsLeaving: true, HasRetired: false, IsRunning: true });

    /// <summary>The running processes.</summary>
    public IEnumerable<SimProcess> Processes => Running.Select(static server => server.Process);

    /// <summary>The stores of the running servers.</summary>
    public IEnumerable<WatchableStore> Stores => Running.Select(static server => server.Store).OfType<WatchableStore>();

    /// <summary>The number of watcher buffers that <see cref="Stores"/> have evicted. Read after every step.</summary>
    public long EvictedTotal
    {
        get
        {
            var total = 0L;
            foreach (var server in _servers)
            {
                total += server is { IsRunning: true, Store: { } store } ? store.EvictedTotal : 0;
            }

            return total;
        }
    }

    /// <summary>The parts of the servers that are running and have read their disks.</summary>
    public IEnumerable<MemberAssembly> Assemblies =>
        Running.Select(static one => one.Assembly).OfType<MemberAssembly>();

    /// <summary>The accumulated counters of the stores, across all restarts.</summary>
    public StoreStats Totals =>
        _servers.Aggregate(default(StoreStats), static (all, server) => server.Totals?.After(all) ?? all)
        ?? new WatchableStore().ReadStats();

    /// <summary>The alarms and their causes.</summary>
    public AlarmTracker Alarms => Plan.Alarms;

    private IEnumerable<ServerHost> Running => _servers.Where(static server => server.IsRunning);

    /// <summary>Starts servers whose exceptions and violations fail the execution.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="options">The number of members and their settings.</param>
    /// <param name="adapt">Changes the configuration further; null to keep it.</param>
    public static SimCluster Start(SimWorld world, WorldOptions options, Func<ClusterPlan, ClusterPlan>? adapt = null)
    {
        var plan = ClusterPlan.Of(
            options,
            mutants: default,
            (task, failure) => world.Threw("a server", task, failure),
            (law, message) => world.Fail(law.Name, message));
        world.OmitFromTrace(PeerMethods);
        return Start(world.Scheduler, world.Network, adapt?.Invoke(plan) ?? plan);
    }

    /// <summary>Starts servers that report to the callbacks of their plan.</summary>
    public static SimCluster Start(Scheduler scheduler, SimNetwork network, ClusterPlan plan) =>
        new(scheduler, network, plan);

    /// <summary>Returns the index of the server that a fault affects.</summary>
    /// <param name="member">An index into <see cref="Servers"/>, wrapped around; negative for the leader.</param>
    public int Resolve(int member) => member < 0
        ? Math.Max(
            0, _members.FindIndex(host => host.IsRunning && host.Node is { } node && node.Status.Leader == node.Id))
        : member % _servers.Count;

    /// <inheritdoc/>
    public SimProcess TargetOf(FaultStep fault) => _servers[Resolve(fault.Member)].Process;

    /// <inheritdoc/>
    public void Restart(FaultStep fault, bool isSilent)
    {
        var member = Resolve(fault.Member);
        Kill(member, isSilent);
        Start(member);
    }

    /// <summary>Returns the ID of the server at an index; an unused ID for an index past the last server.</summary>
    public ulong IdOf(int member) => member < _servers.Count ? _servers[member].Identity.MemberId : ulong.MaxValue;

    /// <summary>Kills the process of the server at an index, if it runs.</summary>
    /// <param name="member">An index into <see cref="Servers"/>.</param>
    /// <param name="isSilent">Whether the whole machine fails, so that connections are not reset.</param>
    public void Kill(int member, bool isSilent)
    {
        if (_servers[member].IsRunning)
        {
            _servers[member].Kill(isSilent);
        }
    }

    /// <summary>Kills a member's process, if it runs; its connections are reset.</summary>
    public void Kill(MemberHost member) => Kill(_members.IndexOf(member), isSilent: false);

    /// <summary>Starts the server at an index, unless it is running.</summary>
    public void Start(int member) => _servers[member].Start();

    /// <summary>Removes all disk delays and starts every member that is down.</summary>
    /// <remarks>
    /// A cluster must respond within bounded time only if the disks of a majority are fast compared with the election
    /// timeout, which faults before this point need not respect.
    /// </remarks>
    public void StartAll()
    {
        foreach (var member in _members)
        {
            member.Heal();
        }
    }

    /// <summary>Creates the machine of an added member, powered off.</summary>
    /// <param name="id">The member ID.</param>
    /// <param name="hosts">The cluster's members, as given to the new one.</param>
    /// <param name="name">A name from <see cref="NewName"/>, or that of a removed member.</param>
    public MemberHost Join(ulong id, IReadOnlyList<Api.Member> hosts, string name) =>
        Add(id, founding: null, hosts, name);

    /// <summary>Returns a member name that is never used again.</summary>
    public string NewName() => ServerNames.OfMember(_named++);

    /// <summary>Whether members share a secret.</summary>
    public bool HasSecret => Plan.Secret is not null;

    /// <summary>Reports that a member served a caller without the secret.</summary>
    public void ReportUnprovenCall(string what) => Plan.OnBroken(Law.PeersAuthenticated, what);

    /// <summary>Reports that a member accepted a message that no correct member sends.</summary>
    public void ReportAcceptedForgery(string what) => Plan.OnBroken(Law.Refused, what);

    /// <summary>Reports that a second cluster would serve beside the first.</summary>
    public void ReportSplit(string what) => Plan.OnBroken(Law.MembersAgree, what);

    /// <summary>Reports that the response to a membership change has a wrong member list.</summary>
    public void ReportWrongMemberList(string what) => Plan.OnBroken(Law.Reported, what);

    private void OnForged(string what, bool isForged)
    {
        if (isForged && !IsUnderAttack)
        {
            Plan.OnFailure("peer port", new InvalidDataException(what));
        }
    }

    private MemberHost Add(ulong id, Founding? founding, IReadOnlyList<Api.Member> hosts, string name)
    {
        var place = _members.Count;
        var identity = new ServerIdentity(ClusterId, id)
        {
            Name = name,
            PeerUrls = [MemberConnector.UrlOf(name)],
            ClientUrls = [$"http://{name}:2379"],
        };
        var nature = new MachineProfile(
            Plan.World.MemberDrifts.ElementAtOrDefault(place), Plan.World.MemberSyncsMs.ElementAtOrDefault(place));
        var member = new MemberHost(_scheduler, _network, Plan, identity, founding, hosts, nature);
        var log = new LogCheck(name, Plan.OnBroken);
        _scheduler.OnStep += lane => log.AfterStep(lane.Process == member.Process ? member.Assembly?.Member : null);
        _members.Add(member);
        _servers.Add(member);
        return member;
    }
}
