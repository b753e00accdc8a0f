using System.Runtime.ExceptionServices;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness;

/// <summary>
/// One run of the whole system (servers, clients, network and faults) under one scheduler, judged at the end.
/// </summary>
/// <remarks>
/// There are two phases. In the first, faults are injected while the clients run their scripts. In the second, every
/// fault is healed; within bounded virtual time every watch must have delivered all its events, and all tasks must
/// finish.
/// </remarks>
internal sealed class Execution
{
    private static readonly HistoryOracle Oracle = new();

    /// <summary>The oracle for clusters, where a watch may be served by a member that lags behind.</summary>
    private static readonly HistoryOracle ClusterOracle = new(new OracleOptions { SingleMember = false });

    private readonly Workload _workload;
    private readonly PhaseTimes _times;
    private readonly ChoiceStream _choices;
    private readonly Scheduler _scheduler;
    private readonly SimNetwork _network;
    private readonly HistoryRecorder _history;
    private readonly SimProcess _driver;
    private readonly SimCluster _servers;
    private readonly FaultInjector _faults;
    private readonly List<SimClient> _clients = [];
    private readonly LeaseBook _leases = new();
    private readonly List<Violation> _failures = [];
    private readonly WatcherTrace? _watchers;
    private long? _finalRevision;
    private bool _hasConverged;
    private TimeSpan _busy;
    private ulong? _class;

    private Execution(SimWorld world, Workload workload, ActiveMutant mutants, MessageLog? log, StepTrace? trace)
    {
        _workload = workload;
        _times = PhaseTimes.Of(workload);
        _scheduler = world.Scheduler;
        _choices = _scheduler.Choices;
        _network = world.Network;
        _network.Options = new LinkOptions
        {
            LatencyMin = TimeSpan.FromMilliseconds(workload.World.Latencies > 1 ? 1 : 0),
            Latencies = workload.World.Latencies,
            WindowBytes = workload.World.WindowBytes,
        };
        if (workload.Faults.Any(fault => fault.Kind == FaultKind.HostilePeer))
        {
            _network.Tap = new Wiretap(_network, SimCluster.PeerMethods);
        }

        _driver = world.Test;
        _driver.OnFailure = Failed;
        _history = new HistoryRecorder(_driver.Clock, workload.World.FastestDrift)
        {
            OnRecorded = log is null ? null : log.Recorded,
        };
        _servers = SimCluster.Start(_scheduler, _network, ClusterPlan.Of(workload.World, mutants, Failed, Fail) with
        {
            MayLackMemory = workload.Faults.Any(static fault => fault.Kind == FaultKind.LowMemory),
            OnNote = _history.Note,
            NewCompaction = RecordedCompactionPolicy.FactoryFor(workload.World, _history, Fail),
        });
        for (var i = 0; i < workload.Clients.Count; i++)
        {
            _clients.Add(NewClient(i, workload.Clients[i]));
        }

        if (trace is not null)
        {
            _scheduler.OnStep = lane => trace.Add(lane, Digest());
        }

        _faults = new FaultInjector(
            workload.Faults, _servers, _network, _history, _driver,
            client => _clients[client % _clients.Count].Process,
            (client, step) => _clients[client % _clients.Count].TakeBeside(step));
        if (workload.World.BuffersBytesMax < new WorldOptions().BuffersBytesMax)
        {
            _scheduler.OnStep += new EvictionNotes(_servers, _history).AfterStep;
        }

        if (_servers.HasMembers && !workload.World.HasOlderMember)
        {
            _scheduler.OnStep += new LeaseTimeCheck(_servers, _history, _scheduler, Fail).AfterStep;
        }

        if (log is not null)
        {
            _watchers = WatcherTrace.Of(log);

            // A server has a new store after a restart.
            _scheduler.OnStep += _ => _servers.Servers.ToList().ForEach(one => _watchers.Observe(one.Name, one.Store));
        }
    }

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
        switch (test.Run(_ => execution.DriveAsync(), seed))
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
        await execution.DriveAsync();
        if (execution.Judge().Violations is [var first, ..])
        {
            world.Fail(first.Law.Name, first.Message);
        }
    }

    private ExecutionReport Judge()
    {
        var history = _history.Finish(_finalRevision, _hasConverged);
        var verdict = (_workload.World.Members == 0 ? Oracle : ClusterOracle).Judge(history);
        verdict.RequireDecision(Fail);
        HashCheck.Check(history.Hashes, verdict.AppliedUnknownWrites == 0 ? verdict.Order : null, Fail);
        var coverage = CoverageFinder.History(
            history, verdict.Order, _servers.Totals, [.. _clients.Select(client => client.Shared)]);
        coverage.Add(_faults.Reached);
        coverage.Reach(CoveragePoint.AlarmDisarmed, _servers.Alarms.Disarmed);
        BatchSizeCheck.Check(history, _workload.World, Fail);
        CoverageFinder.Reach(coverage, _servers);
        coverage.Reach(CoveragePoint.ClockDrift, _workload.World.ServerDrift != _workload.World.ClientDrift ? 1 : 0);
        foreach (var stats in _servers.Stores.Select(store => store.ReadStats()))
        {
            _choices.Note((ulong)stats.Revision);
            _choices.Note((ulong)stats.Keys);
        }

        _choices.Note((ulong)_history.Seq);
        return new ExecutionReport(
            _workload,
            _choices.Made,
            _choices.Hash,
            _class ?? _scheduler.Causality.Class,
            _scheduler.Steps,
            _scheduler.Now,
            _watchers?.Annotate(history, verdict.Violations) ?? history,
            [.. verdict.Violations, .. _failures],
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
        digest = StepId.Mix(digest, (ulong)_history.Seq);
        foreach (var stats in _servers.Stores.Select(store => store.ReadStats()))
        {
            digest = StepId.Mix(digest, (ulong)stats.Revision);
            digest = StepId.Mix(digest, (ulong)stats.Keys);
            digest = StepId.Mix(digest, (ulong)stats.BufferedBytesPeak);
        }

        return digest;
    }

    /// <remarks>The history is judged as a whole, so a violation does not end the execution.</remarks>
    private async Task DriveAsync()
    {
        try
        {
            await InjectAsync();
            await ConvergeAsync();
            await EndAsync();
        }
        catch (Exception failure)
        {
            Failed(_driver.Name, failure);
        }
    }

    /// <summary>Injects the faults while the clients run their scripts.</summary>
    private async Task InjectAsync()
    {
        await _faults.RunBesideAsync("nemesis", () => WithinAsync(
            SpawnAll("script", client => client.RunScriptAsync()), _times.Script, "the clients' scripts"));
        _busy = _scheduler.Now;
        var installs = _servers.Members.Sum(static one => one.Counts.SnapshotsInstalled);
        ShortFaultCheck.Check(_workload, _history.Finish(null, converged: false), installs, _failures.Add);
        await Task.Delay(_times.Quiet, _driver.Clock);
        if (_workload.World.FreezesWhenQuiet)
        {
            _choices.Freeze();
            _class = _scheduler.Causality.Class;
        }
    }

    /// <summary>Heals all faults, then waits until every watch has delivered everything.</summary>
    private async Task ConvergeAsync()
    {
        _network.Heal();
        _servers.StartAll();
        foreach (var client in _clients)
        {
            client.Hurry(wakes: _servers.HasMembers);
        }

        // Messages that were stuck in the network may still change the store, so the newest revision is read after
        // them.
        await RestAsync(PhaseTimes.CalmWithClients);
        await new MemberOperator(_servers, _network, _driver).PromoteRemainingAsync(Fail);
        await LoseAsync();
        await ProbeAsync();
        var reader = NewClient(_clients.Count, new ClientScript([]));
        await WithinAsync(
            reader.Process.Spawn("read newest", () => ReadNewestAsync(reader)),
            _times.Healing,
            "a read after healing");
        if (!_servers.HasMembers)
        {
            // The wait was longer than three progress notification intervals. In a cluster it is shorter than one.
            _clients.ForEach(client => client.CheckNotified(_finalRevision ?? 0));
        }

        await RestAsync(PhaseTimes.CalmAlone);
        _hasConverged = true;
        _history.End();
    }

    /// <summary>
    /// Takes one member down if the workload asks for it, checks that the others stay available, and heals again.
    /// </summary>
    private async Task LoseAsync()
    {
        if (_workload.World.Loss == MemberLoss.None || !_servers.HasMembers)
        {
            return;
        }

        var victim = _servers.Members[_workload.World.LosesLeader ? _servers.Resolve(-1) : _servers.Names.Count - 1];
        var operators = new MemberOperator(_servers, _network, _driver);
        var loss = new Availability(
            _servers, operators, _network, _history, _scheduler, _driver, _workload.World, Fail);
        if (loss.MayLose(victim))
        {
            var begin = _scheduler.Now;
            await loss.CheckAsync(_workload.World.Loss, victim, _clients);
            _busy += _scheduler.Now - begin;
            await RestAsync(PhaseTimes.CalmWithClients);
            if (_workload.World.Mistake != OperatorMistake.None)
            {
                await operators.RemoveUnstartedAsync(Fail);
                await operators.PromoteRemainingAsync(Fail);
            }
        }
    }

    /// <summary>Checks the client library and the servers' responses while there are no faults.</summary>
    private async Task ProbeAsync()
    {
        if (!_workload.World.ProbesClient)
        {
            return;
        }

        var client = NewClient(_clients.Count, new ClientScript([]));
        _clients.Add(client);
        var probing = new Probing(_workload.World, _servers, _network, _history, _choices, Fail);
        await WithinAsync(
            client.Process.Spawn("probe", () => probing.RunAsync(client, Maker.OptionsOf(_clients.Count - 1))),
            PhaseTimes.Probing,
            "a check of the responses");
        await RestAsync(PhaseTimes.CalmWithClients);
    }

    /// <summary>Waits until the system is idle.</summary>
    /// <param name="calm">
    /// How long a cluster must have been idle. A single server just waits for the healing time.
    /// </param>
    private Task RestAsync(TimeSpan calm) => _servers.HasMembers
        ? new IdleWait(_servers, _network, _driver.Clock).WaitAsync(calm, _times.Healing)
        : Task.Delay(_times.Healing, _driver.Clock);

    private async Task ReadNewestAsync(SimClient reader)
    {
        // After a cluster was forced, more of a client's endpoints may be gone than a call has attempts.
        var gone = _servers.Founders.Count(static founder => founder.HasRetired);
        var isOutnumbered = gone >= Maker.OptionsOf(_clients.Count).AttemptsMax;
        var answer = await reader.ReadNewestAsync() ?? (isOutnumbered ? await reader.ReadNewestAsync() : null);
        if (answer is not { } newest)
        {
            var hadFaults = _history.Finish(null, converged: false).Faults.Count > 0;
            var despiteHealing = hadFaults ? ", though all faults were healed" : "";
            Fail(Law.Convergence, $"A read got no response{despiteHealing}. Still waiting: {DescribeWaiting()}.");
            return;
        }

        _finalRevision = newest.Revision;
        foreach (var kv in newest.Kvs)
        {
            if (kv.Lease != 0)
            {
                Fail(Law.LeaseEnds, $"Lease {kv.Lease} should have expired long ago, but {kv} still exists.");
            }
        }
    }

    /// <summary>Stops every watch, then checks that no resources are left behind.</summary>
    private async Task EndAsync()
    {
        await WithinAsync(
            SpawnAll("stop", client => client.StopWatchesAsync()), _times.Healing, "the end of the watches");
        _servers.InMemory?.Stop();
        await RestAsync(PhaseTimes.CalmAlone);
        var checks = new FinalChecks(_workload.World, _servers, _history, _driver, Fail);
        await checks.CheckStoresAsync();
        if (_servers.HasMembers)
        {
            await checks.CheckAndStopAsync(
                member => WithinAsync(member.StopAsync(), _times.Healing, $"the stop of {member.Name}"));

            // The connections are closed by now; this gives the other ends time to notice.
            await Task.Delay(_times.Healing, _driver.Clock);
        }

        checks.CheckProcesses(_clients.Select(client => client.Process));
    }

    private Task SpawnAll(string name, Func<SimClient, Task> body)
    {
        var join = new Join(_scheduler, _clients.Count);
        foreach (var client in _clients)
        {
            _ = client.Process.Spawn(name, () => join.RunAsync(() => body(client)));
        }

        return WaitAsync();

        async Task WaitAsync() => await join;
    }

    private async Task WithinAsync(Task work, TimeSpan time, string what)
    {
        using var stop = new CancellationTokenSource();
        var first = await Task.WhenAny([work, Task.Delay(time, _driver.Clock, stop.Token)]);
        if (first != work)
        {
            Fail(
                Law.Convergence,
                $"After {time.TotalSeconds:0} s of virtual time {what} had not ended. Still waiting: "
                    + $"{DescribeWaiting()}.");
        }

        stop.Cancel();
    }

    private string DescribeWaiting() => Waiting.Describe(
        _history.Finish(null, converged: false), _clients.Select(client => client.Process).Concat(_servers.Processes));

    private ClientFactory Maker => new(
        _workload.World, _servers, _network, _history, _leases, _workload.IsCalm, Fail);

    private SimClient NewClient(int number, ClientScript script) =>
        Maker.Make(
            number, script, NewProcess($"client-{number}", _workload.World.ClientDrift),
            (to, process) => _faults.MoveLeaderAsync(to, process));

    private SimProcess NewProcess(string name, int drift = 0)
    {
        var process = _scheduler.NewProcess(name, drift);
        process.OnFailure = Failed;
        return process;
    }

    private void Failed(string where, Exception failure) =>
        Fail(Law.InvariantHeld, $"{where}: {ExceptionText.Of(failure)}");

    private void Fail(Law law, string message)
    {
        if (_failures.Count == 0)
        {
            _history.NoteViolation(law.Name);
        }

        _failures.Add(new Violation(law, message));
    }
}
