using System.Runtime.ExceptionServices;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness;

/// <summary>
/// The <see cref="ConformanceCheck"/> of Vigil's own servers and client library. It adds the checks that look inside
/// them, and requires all tasks to finish.
/// </summary>
internal sealed class Execution : ConformanceCheck
{
    private readonly ChoiceStream _choices;
    private readonly Scheduler _scheduler;
    private readonly SimNetwork _network;
    private readonly SimProcess _driver;
    private readonly SimCluster _servers;
    private readonly FaultInjector _faults;
    private readonly LeaseBook _leases = new();
    private readonly WatcherTrace? _watchers;
    private readonly WeakEtcd? _etcd;
    private TimeSpan _busy;
    private ulong? _class;
    private bool _isEnding;

    private Execution(SimWorld world, Workload workload, ActiveMutant mutants, MessageLog? log, StepTrace? trace)
        : base(world, workload, log is null ? null : log.Recorded)
    {
        History.Log = log;
        _scheduler = world.Scheduler;
        _choices = _scheduler.Choices;
        _network = world.Network;
        _network.Options = LinkOf(workload.World);
        if (workload.Faults.Any(fault => fault.Kind == FaultKind.HostilePeer))
        {
            _network.Tap = new Wiretap(_network, SimCluster.PeerMethods);
        }

        if (workload.World.Etcd != EtcdVersion.None)
        {
            _etcd = WeakEtcd.Imitate(world, workload.World.Etcd, name =>
                Clients.Exists(client => client.Process.Name == name && client.User is not (null or SimUsers.Root)));
        }

        _driver = world.Test;
        _driver.OnFailure = Failed;
        _servers = SimCluster.Start(_scheduler, _network, ClusterPlan.Of(workload.World, mutants, Failed, Fail) with
        {
            MayLackMemory = workload.Faults.Any(static fault => fault.Kind == FaultKind.LowMemory),
            OnNote = History.Note,

            // The check of the quota assumes that no write lands between a member's look at its size and its decision.
            Interruptions = workload.World is { Preempts: true, QuotaBytes: 0 } ? new(_scheduler, _driver) : null,
            NewCompaction = RecordedCompactionPolicy.FactoryFor(workload.World, History, Fail),
        });
        for (var i = 0; i < workload.Clients.Count; i++)
        {
            Clients.Add(NewClient(i, workload.Clients[i]));
        }

        if (trace is not null)
        {
            _scheduler.OnStep += lane => trace.Add(lane, Digest());
        }

        _faults = CreateInjector(_network);
        if (workload.World.BuffersBytesMax < new WorldOptions().BuffersBytesMax)
        {
            _scheduler.OnStep += new EvictionNotes(_servers, History).AfterStep;
        }

        if (_servers.HasMembers && !workload.World.HasOlderMember)
        {
            _scheduler.OnStep += new LeaseTimeCheck(_servers, History, _scheduler, Fail).AfterStep;
        }

        if (log is not null)
        {
            _watchers = WatcherTrace.Of(log);

            // A server has a new store after a restart.
            _scheduler.OnStep += _ => _servers.Servers.ToList().ForEach(one => _watchers.Observe(one.Name, one.Store));
        }
    }

    /// <inheritdoc/>
    protected override IServers Servers => _servers;

    private bool IsStandalone => Workload.World is { IsStandalone: true, Members: 1 };

    /// <summary>An automatic compaction is always pending.</summary>
    private bool SkipsIdleTime => Workload.World is { SkipsIdleTime: true, KeepsMs: 0, KeepsRevisions: 0 };

    /// <summary>Runs a workload and judges it.</summary>
    /// <param name="workload">The clients' scripts and the faults.</param>
    /// <param name="choices">Decides everything else; the workload may already have been drawn from it.</param>
    /// <param name="mutants">The deliberate faults in the code under test.</param>
    /// <param name="log">Records the network's messages and the watchers' state changes; null for none.</param>
    /// <param name="trace">Records a digest of the state after each step; null for none.</param>
    /// <param name="seed">The seed, to report a step that does not end; null for a replay.</param>
    public static ExecutionReport Run(
        Workload workload,
        ChoiceStream choices,
        ActiveMutant mutants,
        MessageLog? log = null,
        StepTrace? trace = null,
        ulong? seed = null)
    {
        using var bug = mutants.SwitchOn();

        // Saved schedules name the driver.
        var bounds = new TestBounds(new LinkOptions(), PhaseTimes.Of(workload).StepsMax, int.MaxValue);
        var test = new TestExecution(
            choices, bounds, log is null ? null : new TraceRecorder { Messages = log }, "driver");
        if (workload.World.Embedding != Embedding.None)
        {
            var embedded = new EmbeddedExecution(test.World, workload, log);
            return embedded.Check(test.Run(_ => embedded.RunAsync(), seed));
        }

        var execution = new Execution(test.World, workload, mutants, log, trace);
        switch (test.Run(_ => execution.RunAsync(), seed))
        {
            case { Key: Broken.Deadlock or Broken.StepLimit }:
                var waiting = execution.DescribeWaiting();
                execution.Fail(Law.Convergence, $"The execution did not end. Still waiting: {waiting}.");
                break;
            case { Exception: OutOfMemoryException failure }:
                ExceptionDispatchInfo.Throw(failure);
                break;
            case { } broken:
                execution.Fail(Law.InvariantHeld, broken.Message);
                break;
            default:
                break;
        }

        return execution.Judge();
    }

    /// <summary>
    /// Draws a workload and runs it as a test of <see cref="Simulation"/>, which also notices exceptions that nobody
    /// awaits.
    /// </summary>
    public static async Task RunAsync(SimWorld world, WorkloadProfile scope)
    {
        var workload = scope.Draw(world.Scheduler.Choices);
        var execution = new Execution(world, workload, mutants: default, log: null, trace: null);
        await execution.RunAsync();
        if (execution.Judge().Violations is [var first, ..])
        {
            world.Fail(first.Law.Name, first.Message);
        }
    }

    /// <inheritdoc/>
    protected override void AfterScripts()
    {
        _busy = _scheduler.Now;
        var installs = _servers.Members.Sum(static one => one.Counts.SnapshotsInstalled);
        ShortFaultCheck.Check(Workload, History.Finish(null, converged: false), installs, Fail);
    }

    /// <inheritdoc/>
    protected override async Task HealAsync()
    {
        if (Workload.World.FreezesWhenQuiet)
        {
            // Freezing affects all processes, so it must not coincide with a periodic timer of another process.
            await World.Delay(TimeSpan.FromMilliseconds(1));
            _choices.Freeze();
            _class = _scheduler.Causality.Class;
        }

        _network.Heal();
        _servers.StartAll();
    }

    /// <inheritdoc/>
    protected override Task QuietAsync() =>
        SkipsIdleTime ? SkipIdleTimeAsync(PhaseTimes.CalmAlone, Times.Quiet) : base.QuietAsync();

    /// <inheritdoc/>
    protected override Task RestAsync(TimeSpan calm) =>
        _servers.HasMembers ? new IdleWait(_servers, _network, _driver.Clock).WaitAsync(calm, Times.Healing)
        : SkipsIdleTime ? SkipIdleTimeAsync(PhaseTimes.CalmOfOneServer(calm), Times.Healing)
        : base.RestAsync(calm);

    /// <inheritdoc/>
    protected override async Task<SimClient> PrepareFinalReadAsync()
    {
        await new MemberOperator(_servers, _network, _driver).PromoteRemainingAsync(Fail);
        await LoseAsync();
        await ProbeAsync();
        return NewClient(Clients.Count, new ClientScript([]));
    }

    /// <inheritdoc/>
    protected override async Task<Model.RangeResponse?> ReadAllAsync(SimClient reader)
    {
        // After a cluster was forced, more of a client's endpoints may be gone than a call has attempts.
        var gone = _servers.Founders.Count(static founder => founder.HasRetired);
        var isOutnumbered = gone >= Maker.OptionsOf(Clients.Count).AttemptsMax;
        return await reader.ReadNewestAsync() ?? (isOutnumbered ? await reader.ReadNewestAsync() : null);
    }

    /// <inheritdoc/>
    protected override void AfterFinalRead()
    {
        if (!_servers.HasMembers)
        {
            // A watch was given three intervals for its notification. In a cluster, the wait is shorter than one.
            Clients.ForEach(client => client.CheckNotified(FinalRevision ?? 0));
        }
    }

    /// <summary>Waits until the servers are idle, and the clients neither wait for nor observe anything.</summary>
    private Task SkipIdleTimeAsync(TimeSpan calm, TimeSpan longest)
    {
        var seq = History.Seq;
        var wait = new IdleWait(_servers, _network, _driver.Clock)
        {
            AreClientsBusy = AreClientsBusy,
            PollInterval = PhaseTimes.CalmAlone,
        };
        return wait.WaitAsync(calm, longest);

        bool AreClientsBusy()
        {
            var hasNewRecords = seq != History.Seq;
            seq = History.Seq;
            return hasNewRecords || Clients.Exists(static client => client.IsWaiting) || (_isEnding && HasTimers());
        }

        // For example, the server keeps the timer of a revoked lease until its deadline.
        bool HasTimers() => _servers.Processes.Any(process => _scheduler.CountTimers(process) > 0);
    }

    private ExecutionReport Judge()
    {
        var (history, verdict) = Judge(hasOneMember: !_servers.HasMembers || IsStandalone);
        foreach (var feature in ExercisedFeatures.Find(Workload.World, history, Clients, _etcd))
        {
            History.Exercise(feature);
        }

        HashCheck.Check(history.Hashes, verdict.AppliedUnknownWrites == 0 ? verdict.Order : null, Fail);
        var coverage = CoverageFinder.History(
            history, verdict.Order, _servers.Totals, [.. Clients.Select(client => client.Shared)]);
        coverage.Add(_faults.Reached);
        coverage.Reach(CoveragePoint.AlarmDisarmed, _servers.Alarms.Disarmed);
        if (_etcd is null)
        {
            BatchSizeCheck.Check(history, Workload.World, Fail);
        }

        CoverageFinder.Reach(coverage, _servers);
        coverage.Reach(CoveragePoint.ClockDrift, Workload.World.ServerDrift != Workload.World.ClientDrift ? 1 : 0);
        foreach (var stats in _servers.Stores.Select(store => store.ReadStats()))
        {
            _choices.Note((ulong)stats.Revision);
            _choices.Note((ulong)stats.Keys);
        }

        _choices.Note((ulong)History.Seq);
        return new ExecutionReport(
            Workload,
            _choices.Made,
            _choices.Hash,
            _class ?? _scheduler.Causality.Class,
            _scheduler.Steps,
            _scheduler.Now,
            _watchers?.Annotate(history, verdict.Violations) ?? history,
            ViolationsOf(verdict),
            coverage)
        {
            Lanes = _scheduler.Lanes,
            Volume = SweepVolume.Of(history, _servers, _busy),
            Order = verdict.Order,
        };
    }

    /// <summary>A digest of the choices, the clients' history and the contents of the stores.</summary>
    private ulong Digest()
    {
        var digest = StepId.Mix(_choices.Hash, (ulong)_scheduler.Now.Ticks);
        digest = StepId.Mix(digest, (ulong)History.Seq);
        foreach (var stats in _servers.Stores.Select(store => store.ReadStats()))
        {
            digest = StepId.Mix(digest, (ulong)stats.Revision);
            digest = StepId.Mix(digest, (ulong)stats.Keys);
            digest = StepId.Mix(digest, (ulong)stats.BufferedBytesPeak);
        }

        return digest;
    }

    /// <remarks>The history is judged as a whole, so a violation does not end the execution.</remarks>
    private async Task RunAsync()
    {
        try
        {
            while (!IsReady() && _scheduler.Now < Times.Healing)
            {
                await World.Delay(ClusterPlan.Tick);
            }

            if (Workload.World.HasUsers)
            {
                await SimUsers.EnableAsync(_network.Connect(_driver, _servers.Names[0]));
            }

            await DriveAsync(_faults);
            await CheckAtEndAsync();
        }
        catch (Exception failure)
        {
            Failed(_driver.Name, failure);
        }

        // Otherwise, the first election overlaps the scripts.
        bool IsReady() => !(IsStandalone || Workload.World.HasUsers)
            || _servers.Names.All(name => _network.ServerOf(name) is not null);
    }

    /// <summary>
    /// Takes one member down if the workload asks for it, checks that the others stay available, and heals again.
    /// </summary>
    private async Task LoseAsync()
    {
        if (Workload.World.Loss == MemberLoss.None || !_servers.HasMembers)
        {
            return;
        }

        var victim = _servers.Members[Workload.World.LosesLeader ? _servers.Resolve(-1) : _servers.Names.Count - 1];
        var operators = new MemberOperator(_servers, _network, _driver);
        var loss = new Availability(
            _servers, operators, _network, History, _scheduler, _driver, Workload.World, Fail);
        if (loss.MayLose(victim))
        {
            var begin = _scheduler.Now;
            await loss.CheckAsync(Workload.World.Loss, victim, Clients);
            _busy += _scheduler.Now - begin;
            await RestAsync(PhaseTimes.CalmWithClients);
            if (Workload.World.Mistake != OperatorMistake.None)
            {
                await operators.RemoveUnstartedAsync(Fail);
                await operators.PromoteRemainingAsync(Fail);
            }
        }
    }

    /// <summary>Checks the client library and the servers' responses while there are no faults.</summary>
    private async Task ProbeAsync()
    {
        if (!Workload.World.ProbesClient)
        {
            return;
        }

        var client = NewClient(Clients.Count, new ClientScript([]));
        Clients.Add(client);
        var probing = new Probing(Workload.World, _servers, _network, History, _choices, Fail);
        await WithinAsync(
            client.Process.Spawn("probe", () => probing.RunAsync(client, Maker.OptionsOf(Clients.Count - 1))),
            PhaseTimes.Probing,
            "a check of the responses");
        await RestAsync(PhaseTimes.CalmWithClients);
    }

    /// <summary>Checks that no resources are left behind.</summary>
    private async Task CheckAtEndAsync()
    {
        _servers.InMemory?.Stop();
        _isEnding = true;
        await RestAsync(PhaseTimes.CalmAlone);
        var checks = new FinalChecks(Workload.World, _servers, History, _driver, Fail);
        await checks.CheckStoresAsync();
        if (_servers.HasMembers)
        {
            await checks.CheckAndStopAsync(
                member => WithinAsync(member.StopAsync(), Times.Healing, $"the stop of {member.Name}"));

            // The connections are closed by now; this gives the other ends time to notice.
            await Task.Delay(Times.Healing, _driver.Clock);
        }

        checks.CheckProcesses(Clients.Select(client => client.Process));
    }

    private ClientFactory Maker => new(
        Workload.World, _servers, _network, History, _leases, Workload.IsCalm, Fail);

    private SimClient NewClient(int number, ClientScript script) =>
        Maker.Make(
            number, script, NewProcess($"client-{number}", Workload.World.ClientDrift),
            (to, process) => _faults.MoveLeaderAsync(to, process));

    private SimProcess NewProcess(string name, int drift = 0)
    {
        var process = _scheduler.NewProcess(name, drift);
        process.OnFailure = Failed;
        return process;
    }

    private void Failed(string where, Exception failure) =>
        Fail(Law.InvariantHeld, $"{where}: {ExceptionText.Of(failure)}");
}
