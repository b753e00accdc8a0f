using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness;

/// <summary>Runs a workload through the embedded API, and checks its history with the oracle of the servers.</summary>
/// <remarks>
/// A durable store has the <see cref="DurableFaults"/>. Every other fault cancels a client's call and watches, which
/// corresponds to a broken connection.
/// </remarks>
internal sealed class EmbeddedExecution
{
    /// <summary>A crash, a disposal while the store is in use, and disk errors. Each ends with a restart.</summary>
    public static readonly IReadOnlyList<FaultKind> DurableFaults =
        [FaultKind.PowerCut, FaultKind.Stop, FaultKind.FailingDisk];

    /// <summary>Long enough for several snapshots, and for the deletion of the files that they replace.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(4);

    private static readonly DiskFaults Failing =
        new() { FailWritePercent = 15, FailSyncPercent = 15, FailReadPercent = 30 };

    private readonly SimWorld _world;
    private readonly Workload _workload;
    private readonly HistoryRecorder _history;
    private readonly EmbeddedApp _app;
    private readonly List<EmbeddedCaller> _callers;
    private readonly List<Violation> _violations = [];
    private readonly WatcherTrace? _watchers;
    private Task _opening = Task.CompletedTask;
    private long? _finalRevision;

    /// <param name="world">The simulated world.</param>
    /// <param name="workload">A workload with an <see cref="WorldOptions.Embedding"/>.</param>
    /// <param name="log">Receives the position of each record and the watchers' state changes; null for none.</param>
    public EmbeddedExecution(SimWorld world, Workload workload, MessageLog? log)
    {
        (_world, _workload) = (world, workload);
        _history = new HistoryRecorder(world.Clock) { OnRecorded = log is null ? null : log.Recorded, Log = log };
        _watchers = log is null ? null : WatcherTrace.Of(log);
        _app = new EmbeddedApp(world.Scheduler, workload.World, Fail)
        {
            Interruptions = workload.World.Preempts ? new Interruptions(world.Scheduler, world.Test) : null,
        };

        // The last caller has no script. It makes the final read.
        _callers =
        [
            .. workload.Clients.Append(new ClientScript([])).Select((script, number) =>
                new EmbeddedCaller(number, script, _app, _history, Fail) { ThinkTime = ThinkTime }),
        ];
    }

    private TimeSpan ThinkTime => TimeSpan.FromMilliseconds(_workload.World.ThinksMs);

    private List<EmbeddedConsumer> Consumers => [.. _callers.SelectMany(static caller => caller.Consumers)];

    /// <summary>Runs the scripts under the faults, lets all watches catch up, and disposes the store.</summary>
    public async Task RunAsync()
    {
        Start();
        foreach (var fault in _workload.Faults)
        {
            await InjectAsync(fault);
        }

        await _opening;
        foreach (var caller in _callers)
        {
            await caller.Running;
        }

        await _world.Delay(SettleTime);
        await HurryAsync();
        await _app.Process.Spawn("final read", ReadFinalRevisionAsync);
        _history.End();

        Consumers.ForEach(static consumer => consumer.CheckKeptResponses());
        Consumers.ForEach(static consumer => consumer.Interrupt(absence: null));
        await HurryAsync();
        _app.CheckNoStreams();
        await StopAsync();
    }

    /// <summary>Checks the history.</summary>
    /// <param name="broken">Why <see cref="RunAsync"/> did not complete; null if it did.</param>
    public ExecutionReport Check(Broken? broken)
    {
        if (broken is not null)
        {
            var hangs = broken.Key is Broken.Deadlock or Broken.StepLimit;
            Fail(hangs ? Law.Convergence : Law.InvariantHeld, broken.Message);
        }

        var history = _history.Finish(_finalRevision, converged: _finalRevision is not null);
        var verdict = new HistoryOracle().Judge(history);
        verdict.RequireDecision(Fail);
        var scheduler = _world.Scheduler;
        scheduler.Choices.Note((ulong)_history.Seq);
        return new ExecutionReport(
            _workload,
            scheduler.Choices.Made,
            scheduler.Choices.Hash,
            scheduler.Causality.Class,
            scheduler.Steps,
            scheduler.Now,
            _watchers?.Annotate(history, verdict.Violations) ?? history,
            [.. verdict.Violations, .. _violations],
            CoverageFinder.History(history, verdict.Order, _app.Stats, shared: []))
        {
            Lanes = scheduler.Lanes,
            Order = verdict.Order,
        };
    }

    private void Start() => _opening = _app.StartAsync(store =>
    {
        _watchers?.Observe(EmbeddedApp.Name, _app.Member.Store);
        _callers.ForEach(caller => caller.Continue(store));
    });

    private async Task InjectAsync(FaultStep fault)
    {
        var kind = _app.IsDurable && DurableFaults.Contains(fault.Kind) ? fault.Kind : FaultKind.Reset;
        var mayInterruptOpening = fault.Overlaps && kind is FaultKind.PowerCut or FaultKind.FailingDisk;
        await (mayInterruptOpening ? Task.CompletedTask : _opening);
        await _world.Delay(TimeSpan.FromMilliseconds(fault.WaitsMs));
        await ReaderPauses.YieldAsync(fault.After);
        var duration = TimeSpan.FromMilliseconds(Math.Abs(fault.LastsMs));
        switch (kind)
        {
            case FaultKind.Reset:
                var client = Math.Max(0, fault.Client) % _callers.Count;
                _history.Fault($"client {client} cancels its calls", FaultEffect.Strikes, $"client-{client}");
                _callers[client].Cancel(duration);
                return;
            case FaultKind.Stop:
                _history.Fault("the store is disposed", FaultEffect.Strikes, EmbeddedApp.Name);
                await StopAsync();
                break;
            case FaultKind.FailingDisk:
                _history.Fault("the disk begins to fail", FaultEffect.Strikes, EmbeddedApp.Name);

                // A failed write stops the store at once, so a lasting fault affects only reads.
                var isLasting = duration > TimeSpan.Zero;
                _app.Disk.Faults = isLasting ? new DiskFaults { FailReadPercent = 50 } : Failing;
                await _opening;
                await ReaderPauses.YieldAsync(fault.After);
                await _world.Delay(isLasting ? SettleTime : 2 * ThinkTime);
                await StopAsync();
                _app.Disk.Faults = DiskFaults.None;
                break;
        }

        _history.Fault("the application loses power and restarts", FaultEffect.Replaces, EmbeddedApp.Name);
        _app.Crash();
        Start();
    }

    private async Task StopAsync()
    {
        await _app.StopAsync();
        await HurryAsync();
        _app.CheckStopped();
    }

    /// <summary>Ends the consumers' pauses, and waits until everything that can run has run.</summary>
    private async Task HurryAsync()
    {
        Consumers.ForEach(static consumer => consumer.Hurry());
        await _world.Delay(ThinkTime + TimeSpan.FromMilliseconds(10));
    }

    private async Task ReadFinalRevisionAsync() =>
        _finalRevision = (await _callers[^1].CallAsync(new RangeRequest(KeyRange.All))).Response?.Revision;

    private void Fail(Law law, string message)
    {
        if (_violations.Count == 0)
        {
            _history.NoteViolation(law.Name);
        }

        _violations.Add(new Violation(law, message));
    }
}
