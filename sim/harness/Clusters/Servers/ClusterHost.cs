using Vigil.Core;
using Vigil.Server;
using Vigil.Server.Node.Members;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Clusters.Servers;

/// <summary>The members of a cluster, both initial and added ones.</summary>
internal sealed class ClusterHost : IServers
{
    private readonly Scheduler _scheduler;
    private readonly SimNetwork _network;
    private readonly ClusterPlan _plan;
    private readonly WorldOptions _world;
    private readonly ulong _clusterId;
    private readonly List<MemberHost> _members = [];
    private int _named;

    public ClusterHost(Scheduler scheduler, SimNetwork network, WorldOptions world, ClusterPlan plan)
    {
        _scheduler = scheduler;
        _network = network;
        _world = world;
        _plan = plan with { OnForged = OnForged };
        var founders = Enumerable.Range(0, world.Members)
            .Select(
                i => new Founder(ServerNames.OfMember(i), [MemberConnector.UrlOf(ServerNames.OfMember(i))])).ToArray();
        var founding = new Founding("simulated", founders);
        _clusterId = founding.ClusterId;
        foreach (var founder in founders)
        {
            Add(founding.IdOf(founder), founding, hosts: [], NewName());
        }

        Names = [.. _members.Select(member => member.Name)];
        _members.ForEach(member => member.Start());
    }

    /// <summary>
    /// Whether a process outside the cluster has sent messages. Before that, members must not refuse each other's.
    /// </summary>
    public bool IsUnderAttack { get; set; }

    /// <summary>The initial members. Clients learn about later ones only from the member list.</summary>
    public IReadOnlyList<string> Names { get; }

    public IReadOnlyList<MemberHost> Members => _members;

    /// <summary>The initial members, which clients know.</summary>
    public IEnumerable<MemberHost> Founders => _members.Take(Names.Count);

    /// <summary>Whether some client knows no other member that remains in the cluster.</summary>
    /// <param name="member">The member to remove.</param>
    /// <param name="lost">A member that serves nobody any more; null for none.</param>
    public bool IsOnlyKnownMember(MemberHost member, MemberHost? lost = null) => _world.KnowsOneMember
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

    public IEnumerable<SimProcess> Processes =>
        _members.Where(member => member.IsRunning).Select(member => member.Process);

    public IEnumerable<WatchableStore> Stores =>
        _members.Where(member => member.IsRunning).Select(member => member.Store).OfType<WatchableStore>();

    public long EvictedTotal
    {
        get
        {
            var total = 0L;
            foreach (var member in _members)
            {
                if (member is { IsRunning: true, Store: { } store })
                {
                    total += store.EvictedTotal;
                }
            }

            return total;
        }
    }

    public IEnumerable<MemberAssembly> Assemblies =>
        _members.Select(member => member.Assembly).OfType<MemberAssembly>();

    public StoreStats Totals
    {
        get
        {
            StoreStats? all = null;
            foreach (var stats in _members.Select(member => member.Totals).OfType<StoreStats>())
            {
                all = stats.After(all);
            }

            return all ?? new WatchableStore().ReadStats();
        }
    }

    public bool RestartsImmediately => false;

    public int Resolve(int member) => member < 0
        ? Math.Max(
            0, _members.FindIndex(host => host.IsRunning && host.Node is { } node && node.Status.Leader == node.Id))
        : member % _members.Count;

    public ulong IdOf(int member) => member < _members.Count ? _members[member].Identity.MemberId : ulong.MaxValue;

    public AlarmTracker Alarms => _plan.Alarms;

    public SimProcess ProcessOf(int member) => _members[member].Process;

    public void Kill(int member, bool isSilent)
    {
        if (_members[member].IsRunning)
        {
            _members[member].Kill(isSilent);
        }
    }

    /// <summary>Kills a member's process, if it runs; its connections are reset.</summary>
    public void Kill(MemberHost member) => Kill(_members.IndexOf(member), isSilent: false);

    public void Start(int member) => _members[member].Start();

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
    public bool HasSecret => _plan.Secret is not null;

    /// <summary>Reports that a member served a caller without the secret.</summary>
    public void ReportUnprovenCall(string what) => _plan.OnBroken(Law.PeersAuthenticated, what);

    /// <summary>Reports that a member accepted a message that no correct member sends.</summary>
    public void ReportAcceptedForgery(string what) => _plan.OnBroken(Law.Refused, what);

    /// <summary>Reports that a second cluster would serve beside the first.</summary>
    public void ReportSplit(string what) => _plan.OnBroken(Law.MembersAgree, what);

    /// <summary>Reports that the response to a membership change has a wrong member list.</summary>
    public void ReportWrongMemberList(string what) => _plan.OnBroken(Law.Reported, what);

    private void OnForged(string what, bool isForged)
    {
        if (isForged && !IsUnderAttack)
        {
            _plan.OnFailure("peer port", new InvalidDataException(what));
        }
    }

    private MemberHost Add(ulong id, Founding? founding, IReadOnlyList<Api.Member> hosts, string name)
    {
        var place = _members.Count;
        var identity = new ServerIdentity(_clusterId, id)
        {
            Name = name,
            PeerUrls = [MemberConnector.UrlOf(name)],
            ClientUrls = [$"http://{name}:2379"],
        };
        var nature = new MachineProfile(
            _world.MemberDrifts.ElementAtOrDefault(place), _world.MemberSyncsMs.ElementAtOrDefault(place));
        var member = new MemberHost(_scheduler, _network, _plan, identity, founding, hosts, nature);
        _members.Add(member);
        return member;
    }
}
