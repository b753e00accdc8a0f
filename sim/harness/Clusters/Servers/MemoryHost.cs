using Vigil.Core;
using Vigil.Replica;
using Vigil.Server;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>A single in-memory server: the production services and store, without consensus or a disk.</summary>
/// <remarks>
/// Unlike in production, it starts again from a snapshot of the moment of its kill. That lets tests of clients outlive
/// a server without the cost of a disk. The concurrent cases of the properties restart only a <see cref="MemberHost"/>.
/// </remarks>
internal sealed class MemoryHost : ServerHost
{
    private static readonly ServerIdentity FirstIdentity =
        new(ClusterId: 0xC1, MemberId: 0xA1) { ClientUrls = ["http://server:2379"] };

    private readonly SimNetwork _network;
    private readonly ClusterPlan _plan;
    private WatchableStore _store;
    private long _looks;

    /// <summary>Starts the server.</summary>
    public MemoryHost(Scheduler scheduler, SimNetwork network, ClusterPlan plan)
        : base(ServerNames.Single, FirstIdentity, scheduler.NewProcess(ServerNames.Single, plan.World.ServerDrift))
    {
        (_network, _plan, _store) = (network, plan, new WatchableStore(plan.Store));
        _plan.OnStore?.Invoke(_store);
        Serve();
    }

    /// <summary>Whether the process was ever killed, together with its unfinished work.</summary>
    public bool WasKilled => EarlierTotals is not null;

    /// <summary>Its store, also while it is down.</summary>
    public override WatchableStore Store => _store;

    /// <inheritdoc/>
    public override void Kill(bool isSilent)
    {
        EarlierTotals = Totals;
        Process.Kill();
        _network.Killed(Process, isSilent);
        _store = new WatchableStore(_store.ReadSnapshot().Value, _store.Options);
        _plan.OnStore?.Invoke(_store);
    }

    /// <summary>Replaces the store of a server that is down.</summary>
    public void Restore(WatchableStore backup) => _store = backup;

    /// <inheritdoc/>
    public override void Start()
    {
        if (!IsRunning)
        {
            Process = Process.Scheduler.NewProcess(Name, _plan.World.ServerDrift);
            Serve();
        }
    }

    /// <summary>Stops the background work of a server with a compaction policy.</summary>
    public void Stop()
    {
        if (_plan.NewCompaction is not null)
        {
            Assembly?.Dispose();
        }
    }

    private void Serve()
    {
        Process.OnFailure = _plan.OnFailure;
        var server = new SimServer(Process) { OnFailure = _plan.OnFailure };
        var users = Assembly?.Member.Auth.Keep();
        Assembly = new MemberAssembly(
            _plan.SeamsOf(Process, _network),
            Identity,
            Store,
            _plan.Limits,
            _plan.NewCompaction?.Invoke(Name),
            log: null,
            _plan.Auth,
            CancellationToken.None);
        var member = Assembly.Member;
        if (users is not null)
        {
            member.Auth.Replace(users);
        }

        Assembly.Bind(_plan.World.UsesGateway ? new GatewayCheck(_plan.OnBroken).Before(server) : server);
        Assembly.Begin();
        _plan.Alarms.Forget();
        var quota = new QuotaCheck(
            Name, Identity.MemberId, Store, member.Alarms, _plan.Limits.QuotaBytes, () => ++_looks, _plan.Alarms,
            _plan.OnBroken)
        {
            HeapBytes = member.Memory.Plan.HeapBytes,
        };
        member.Space.OnRoom = quota.OnRoom;
        Assembly.Services.Admission.OnAdmitted = quota.OnAdmitted;
        var answers = new AnswerCheck(Name, member, written: new(), addedAfter: [], _plan.OnBroken);
        var assembly = Assembly;
        server.OnCalled = (method, request) =>
        {
            // A check reads the store in several calls. Under this monitor, no other step runs between them.
            lock (assembly)
            {
                var check = quota.OnCalled(method, request) + answers.OnCalled(method, request);
                return answer =>
                {
                    lock (assembly)
                    {
                        check?.Invoke(answer);
                    }
                };
            }
        };
        _network.Listen(server);
        if (_plan.Interruptions is { } interruptions)
        {
            LockSwitch.Attach(Store, Assembly, Process, interruptions);
        }
    }
}
