using Grpc.Core;
using Vigil.Core;
using Vigil.Server;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Harness.Clusters.Servers;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>Operates the harness's server or cluster for a <see cref="SimEtcd"/>.</summary>
/// <param name="world">The world of the execution.</param>
/// <param name="host">The running servers.</param>
/// <param name="history">Records the writes of these servers.</param>
internal sealed class EtcdServers(SimWorld world, IServers host, StoreHistory history)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The default limits, with progress notifications that occur within an execution.</summary>
    private static readonly ServerLimits Limits = new() { ProgressInterval = TimeSpan.FromSeconds(15) };

    private ActiveFault? _isolation;

    /// <summary>The names of the members.</summary>
    public IReadOnlyList<string> Names => host.Names;

    /// <summary>Sends the requests of scripts and faults.</summary>
    public RootClient Root { get; } = new(world);

    /// <summary>All writes so far.</summary>
    public StoreHistory History => history;

    /// <summary>The revision of the last <see cref="CompactAsync"/>, or 0.</summary>
    public long CompactRevision { get; private set; }

    /// <summary>The member that is partitioned from its peers; null for none.</summary>
    public string? Isolated { get; private set; }

    /// <summary>The member that leads the majority; null during an election.</summary>
    public string? Leader => host is not ClusterHost ? Names[0] : Majority
        .Where(static member => member.Node is { } node && node.Status.Leader == node.Id)
        .MaxBy(static member => member.Node?.Status.Term)?.Name;

    private IEnumerable<MemberHost> Members => (host as ClusterHost)?.Members ?? [];

    private IEnumerable<MemberHost> Majority => Members.Where(member => member.Name != Isolated);

    /// <summary>Starts one server without consensus, or a cluster with disks.</summary>
    public static EtcdServers Start(SimWorld world, int members)
    {
        var history = new StoreHistory(world);
        if (members == 1)
        {
            var store = new WatchableStore();
            history.Observe(store);
            var server = new ServerHost(
                world.Scheduler, world.Network, store, OnException, Limits, OnViolation, leaseIds: new());
            return new EtcdServers(world, server, history);
        }

        var options = new WorldOptions { Members = members };
        var plan = ClusterPlan.Of(options, mutants: default, OnException, OnViolation) with
        {
            Limits = Limits,
            HasUsers = true,
            LeaseIds = new(),
            OnStore = history.Observe,
        };
        plan = plan with { Node = plan.Node with { MaxProposals = new Server.Node.NodeOptions().MaxProposals } };
        return new EtcdServers(world, new ClusterHost(world.Scheduler, world.Network, options, plan), history);

        void OnException(string task, Exception exception) => world.Threw(StoreHistory.TraceName, task, exception);

        void OnViolation(Law law, string message) => world.Fail(law.Name, message);
    }

    /// <summary>Returns the store of a member; null while the member is down.</summary>
    public WatchableStore? StoreOf(string? name) =>
        host is ServerHost server ? server.Store : Members.LastOrDefault(member => member.Name == name)?.Store;

    /// <summary>Waits until all members that are not isolated follow one leader.</summary>
    public async Task WaitForLeaderAsync()
    {
        while (Leader is not { } leader
            || Majority.Any(member => member.Node?.Status.Leader != host.IdOf(IndexOf(leader))))
        {
            await world.Delay(PollInterval);
        }
    }

    /// <summary>Partitions a member from its peers. Its clients can still reach it.</summary>
    public void Isolate(string member)
    {
        Isolated = member;
        _isolation = new SimFaults(world.Network).Block(Route.Between(member, Names.Except([member])));
    }

    /// <summary>Heals the partition of the isolated member, if there is one.</summary>
    public Task RejoinAsync()
    {
        if (Isolated is { } member)
        {
            world.Log(member, "rejoins its peers");
            _isolation?.Heal();
            Isolated = null;
        }

        return WaitForLeaderAsync();
    }

    /// <summary>Kills a member. Healing starts it again.</summary>
    public ActiveFault Kill(string member)
    {
        if (host is ServerHost && Root.Password is not null)
        {
            // A single server keeps its users only in memory. Its clients still lose their connections.
            return new ActiveFault(static () => { });
        }

        host.Kill(IndexOf(member), isSilent: false);
        if (host is ServerHost server)
        {
            history.Observe(server.Store);
        }

        return new ActiveFault(() => host.Start(IndexOf(member)));
    }

    /// <summary>Transfers leadership to a member.</summary>
    public Task MoveLeaderAsync(string target)
    {
        var request = new Api.MoveLeaderRequest { TargetID = host.IdOf(IndexOf(target)) };
        return CallAsync(
            (leader, options) => new Api.Maintenance.MaintenanceClient(leader).MoveLeaderAsync(request, options));
    }

    /// <summary>Applies writes in one revision.</summary>
    public Task WriteAsync(Model.KvRequest[] writes)
    {
        var request = ModelMapping.ToApi(new Model.TxnRequest { Success = writes });
        return CallAsync((leader, options) => new Api.KV.KVClient(leader).TxnAsync(request, options));
    }

    /// <summary>Compacts all changes so far.</summary>
    public async Task CompactAsync()
    {
        // A compaction keeps the events of its own revision.
        await WriteAsync([new Model.PutRequest(EtcdScript.OtherKey, Model.Blob.Utf8("0"))]);
        CompactRevision = history.Revision;
        var request = new Api.CompactionRequest { Revision = CompactRevision };
        world.Log(StoreHistory.TraceName, $"{TraceLine.Fault}compacts the history before revision {request.Revision}");
        await CallAsync((leader, options) => new Api.KV.KVClient(leader).CompactAsync(request, options));
    }

    private int IndexOf(string member) => Names.ToList().IndexOf(member);

    /// <summary>Sends an idempotent request to the leader until the request has taken effect.</summary>
    private async Task CallAsync<T>(Func<CallInvoker, CallOptions, AsyncUnaryCall<T>> call)
    {
        while (Leader is not { } leader || !await Root.TryCallAsync(leader, call))
        {
            await world.Delay(PollInterval);
        }
    }
}
