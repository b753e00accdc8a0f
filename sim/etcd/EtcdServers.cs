using Grpc.Core;
using Vigil.Core;
using Vigil.Seams;
using Vigil.Server;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using AlarmAction = Vigil.Api.AlarmRequest.Types.AlarmAction;

namespace Vigil.Sim.Etcd;

/// <summary>Operates the harness's server or cluster for a <see cref="SimEtcd"/>.</summary>
/// <param name="world">The world of the execution.</param>
/// <param name="host">The running servers.</param>
/// <param name="history">Records the writes of these servers.</param>
internal sealed class EtcdServers(SimWorld world, SimCluster host, StoreHistory history)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>The default limits, with progress notifications that occur within an execution.</summary>
    private static readonly ServerLimits Limits = new() { ProgressInterval = TimeSpan.FromSeconds(15) };

    private ActiveFault? _isolation;

    /// <summary>Whether a fault has raised the NOSPACE alarm, which the script's writes wait out.</summary>
    private bool _isFull;

    /// <summary>Varies the store and the faults. Vigil's own suites vary their servers themselves.</summary>
    public Variation Variation { get; private init; } = new(world: null);

    /// <summary>Whether the members send a backlog in batches of one or two revisions.</summary>
    public bool HasSmallBatches { get; private init; }

    /// <summary>The names of the members.</summary>
    public IReadOnlyList<string> Names => host.Names;

    /// <summary>Sends the requests of scripts and faults.</summary>
    public RootClient Root { get; } = new(world);

    /// <summary>All writes so far.</summary>
    public StoreHistory History => history;

    /// <summary>The revision of the last <see cref="CompactAsync"/>, or 0.</summary>
    public long CompactRevision { get; private set; }

    /// <summary>The number of writes that <see cref="Etcd.ExtraWrites"/> has added to the scripts.</summary>
    public int ExtraWrites { get; set; }

    /// <summary>The member that is partitioned from its peers, or is frozen; null for none.</summary>
    public string? Isolated { get; private set; }

    /// <summary>Whether the isolated member is frozen.</summary>
    public bool IsFrozen { get; private set; }

    /// <summary>The member that leads the majority; null during an election.</summary>
    public string? Leader => host.InMemory?.Name ?? Majority
        .Where(static member => member.Node is { } node && node.Status.Leader == node.Id)
        .MaxBy(static member => member.Node?.Status.Term)?.Name;

    private IEnumerable<MemberHost> Majority => host.Members.Where(member => member.Name != Isolated);

    /// <summary>Starts one server without consensus, or a cluster with disks.</summary>
    public static EtcdServers Start(SimWorld world, int members, EtcdFaults faults)
    {
        var history = new StoreHistory(world);
        var variation = Variation.Of(world, faults);

        // etcd splits a backlog after 1,000 revisions, and an operator can shorten the lifetime of tokens.
        var batch = variation.Choose<int?>("etcd.batch", null, 1, 2);
        var auth = new AuthOptions { BcryptCost = 4 };
        auth = auth with { TokenTtl = variation.Choose("etcd.token-ttl", auth.TokenTtl, TimeSpan.FromSeconds(10)) };
        var options = new WorldOptions { Members = members == 1 ? 0 : members };
        var cluster = SimCluster.Start(world, options, plan => plan with
        {
            Store = WithBatches(members == 1 ? new StoreOptions() : plan.Store),
            Node = plan.Node with { MaxProposals = new Replica.NodeOptions().MaxProposals },
            Limits = Limits,
            HasUsers = true,
            Quiesces = true,
            Auth = auth,
            LeaseIds = new(),
            OnStore = history.Observe,
            OnFailure = (task, exception) => world.Threw(StoreHistory.TraceName, task, exception),
        });
        return new EtcdServers(world, cluster, history) { Variation = variation, HasSmallBatches = batch is not null };

        StoreOptions WithBatches(StoreOptions limits) =>
            batch is { } size ? limits with { BatchEventsMax = size, SyncRevisionsMax = size } : limits;
    }

    /// <summary>Returns the store of a member; null while the member is down.</summary>
    public WatchableStore? StoreOf(string? name) => host.Servers.LastOrDefault(server => server.Name == name)?.Store;

    /// <summary>Waits until the members have a leader, and have published their client URLs.</summary>
    public async Task WaitUntilReadyAsync()
    {
        await WaitForLeaderAsync();
        while (!host.Members.All(member => host.Members.All(member.KnowsToHaveRun)))
        {
            await world.Delay(PollInterval);
        }
    }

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

    /// <summary>Pauses the process of a member, and on machines also the process that serves its port.</summary>
    public void Freeze(string member)
    {
        (Isolated, IsFrozen) = (member, true);
        var process = world.Faults.Pause(host.Servers[IndexOf(member)].Process);
        var port = world.Machines.Where(machine => machine.Name == member)
            .Select(machine => world.Faults.Pause(machine.Process)).ToList();
        _isolation = new ActiveFault(() => port.Append(process).ToList().ForEach(static pause => pause.Heal()));
    }

    /// <summary>Heals the isolated member, if there is one.</summary>
    public Task RejoinAsync()
    {
        if (Isolated is { } member)
        {
            world.Log(member, IsFrozen ? "runs again" : "rejoins its peers");
            _isolation?.Heal();
            (Isolated, IsFrozen) = (null, false);
        }

        return WaitForLeaderAsync();
    }

    /// <summary>Kills a member. Healing starts it again.</summary>
    public ActiveFault Kill(string member)
    {
        host.Kill(IndexOf(member), isSilent: false);
        return new ActiveFault(() => host.Start(IndexOf(member)));
    }

    /// <summary>Takes a backup of a single server. The returned action restores it while the server is down.</summary>
    public Action BackUp()
    {
        var server = host.InMemory ?? throw Invariant.Unreachable("Only a single server is restored.");
        var (backup, compacted) = (new WatchableStore(server.Store.ReadSnapshot().Value), CompactRevision);
        return () =>
        {
            server.Restore(backup);
            history.RollBack(backup);
            CompactRevision = compacted;
        };
    }

    /// <summary>Raises or disarms the NOSPACE alarm.</summary>
    public async Task SetNoSpaceAsync(bool isRaised)
    {
        _isFull = true;
        var request = new Api.AlarmRequest
        {
            Action = isRaised ? AlarmAction.Activate : AlarmAction.Deactivate,
            MemberID = host.IdOf(0),
            Alarm = Api.AlarmType.Nospace,
        };
        await CallAsync(
            (leader, options) => new Api.Maintenance.MaintenanceClient(leader).AlarmAsync(request, options));
        _isFull = isRaised;
    }

    /// <summary>Transfers leadership to a member.</summary>
    public Task MoveLeaderAsync(string target)
    {
        var request = new Api.MoveLeaderRequest { TargetID = host.IdOf(IndexOf(target)) };
        return CallAsync(
            (leader, options) => new Api.Maintenance.MaintenanceClient(leader).MoveLeaderAsync(request, options));
    }

    /// <summary>Revokes a lease, unless it has ended.</summary>
    public Task RevokeAsync(long lease) => CallAsync(
        (leader, options) => new Api.Lease.LeaseClient(leader).LeaseRevokeAsync(new() { ID = lease }, options));

    /// <summary>Applies writes in one revision.</summary>
    public Task WriteAsync(Model.KvRequest[] writes)
    {
        var request = ModelMapping.ToApi(new Model.TxnRequest { Success = writes });
        return CallAsync((leader, options) => new Api.KV.KVClient(leader).TxnAsync(request, options));
    }

    /// <summary>Applies the writes of a script or a fault in one revision, unless the test has set NOSPACE.</summary>
    public async Task WriteIfSpaceAsync(Model.KvRequest[] writes)
    {
        try
        {
            await WriteAsync(writes);
        }
        catch (RpcException failure) when (Api.EtcdErrors.NoSpace.Is(failure) && _isFull)
        {
            await world.Delay(PollInterval);
            await WriteIfSpaceAsync(writes);
        }
        catch (RpcException failure) when (Api.EtcdErrors.NoSpace.Is(failure))
        {
            world.Log(StoreHistory.TraceName, $"{EtcdText.Of(writes)} … {failure.Status.Detail}");
        }
    }

    /// <summary>Compacts the history before a revision.</summary>
    public async Task CompactAsync(long revision)
    {
        CompactRevision = Math.Max(CompactRevision, revision);
        var request = new Api.CompactionRequest { Revision = revision };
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
