using Vigil.Model;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness;

/// <summary>Runs a workload against a store that serves etcd's API, and passes the history to the oracle.</summary>
/// <remarks>
/// There are two phases. In the first, faults are injected while the clients run their scripts. In the second, every
/// fault is healed, and every watch must deliver all its events within bounded virtual time. A derived class supplies
/// the servers and the clients' connections.
/// </remarks>
internal abstract class ConformanceCheck
{
    private readonly List<Violation> _failures = [];
    private bool _hasConverged;

    /// <param name="world">The world of the execution.</param>
    /// <param name="workload">The clients' scripts and the faults.</param>
    /// <param name="onRecorded">Receives the sequence number of each record of the history; null for none.</param>
    protected ConformanceCheck(SimWorld world, Workload workload, Action<long>? onRecorded)
    {
        (World, Workload, Times) = (world, workload, PhaseTimes.Of(workload));
        History = new HistoryRecorder(world.Clock, workload.World.FastestDrift) { OnRecorded = onRecorded };
    }

    /// <summary>The world of the execution.</summary>
    protected SimWorld World { get; }

    /// <summary>The clients' scripts and the faults.</summary>
    protected Workload Workload { get; }

    /// <summary>The time limits of the phases.</summary>
    protected PhaseTimes Times { get; }

    /// <summary>Records what the clients do and observe.</summary>
    protected HistoryRecorder History { get; }

    /// <summary>The clients, which the derived class adds before it calls <see cref="DriveAsync"/>.</summary>
    protected List<SimClient> Clients { get; } = [];

    /// <summary>The store's revision after the healing; null until it is known.</summary>
    protected long? FinalRevision { get; private set; }

    /// <summary>The servers.</summary>
    protected abstract IServers Servers { get; }

    /// <summary>Whether no fault and no election can delay a response.</summary>
    protected virtual bool IsUndisturbed => Workload is { Faults.Count: 0, World.Members: 0 };

    /// <summary>Returns the network that a workload is drawn for.</summary>
    public static LinkOptions LinkOf(WorldOptions world) => new()
    {
        LatencyMin = TimeSpan.FromMilliseconds(world.Latencies > 1 ? 1 : 0),
        Latencies = world.Latencies,
        WindowBytes = world.WindowBytes,
    };

    /// <summary>Creates the injector of the workload's faults.</summary>
    /// <param name="network">The network between the clients and the servers.</param>
    protected FaultInjector CreateInjector(SimNetwork network) => new(
        Workload.Faults, Servers, network, History, World.Test,
        client => Clients[client % Clients.Count].Process,
        (client, step) => Clients[client % Clients.Count].TakeBeside(step))
    {
        ClientNames = Clients.ConvertAll(static client => client.Process.Name),
    };

    /// <summary>Runs both phases, and stops the watches. A violation doesn't end the execution.</summary>
    protected async Task DriveAsync(FaultInjector faults)
    {
        await faults.RunBesideAsync("nemesis", () => WithinAsync(
            SpawnAll("script", client => client.RunScriptAsync()), Times.Script, "the clients' scripts"));
        AfterScripts();
        await QuietAsync();
        await HealAsync();
        Clients.ForEach(client => client.Hurry(wakes: Workload.World.Members > 0));

        // Messages that were stuck in the network may still change the store, so the newest revision is read after
        // them.
        await RestAsync(PhaseTimes.CalmWithClients);
        var reader = await PrepareFinalReadAsync();
        await WithinAsync(
            reader.Process.Spawn("read newest", () => CheckFinalReadAsync(reader)),
            Times.Healing,
            "a read after healing");
        AfterFinalRead();
        await RestAsync(PhaseTimes.CalmAlone);
        _hasConverged = true;
        History.End();
        await WithinAsync(
            SpawnAll("stop", client => client.StopWatchesAsync()), Times.Healing, "the end of the watches");
    }

    /// <summary>Called when the scripts and their faults have ended.</summary>
    protected virtual void AfterScripts()
    {
    }

    /// <summary>Waits for the phase of <see cref="PhaseTimes.Quiet"/>.</summary>
    protected virtual Task QuietAsync() => World.Delay(Times.Quiet);

    /// <summary>Ends the faults that remain.</summary>
    protected abstract Task HealAsync();

    /// <summary>Waits until the system is idle.</summary>
    /// <param name="calm">How long it must have been idle, if that can be observed.</param>
    protected virtual Task RestAsync(TimeSpan calm) => World.Delay(Times.Healing);

    /// <summary>Runs the last calls that can write, and returns a client without a script.</summary>
    protected abstract Task<SimClient> PrepareFinalReadAsync();

    /// <summary>Reads all keys; the result is null if no server responds.</summary>
    protected abstract Task<RangeResponse?> ReadAllAsync(SimClient reader);

    /// <summary>Called when <see cref="FinalRevision"/> was read.</summary>
    protected virtual void AfterFinalRead()
    {
    }

    /// <summary>Adds what the store may have done without a client's request.</summary>
    protected virtual ExecutionHistory Complete(ExecutionHistory history) => history;

    /// <summary>Passes the history to the oracle.</summary>
    /// <param name="hasOneMember">Whether no watch can be served by a member that lags behind.</param>
    protected (ExecutionHistory History, Verdict Verdict) Judge(bool hasOneMember)
    {
        var history = Complete(History.Finish(FinalRevision, _hasConverged));
        if (IsUndisturbed && StallCheck.Find(Workload, history) is { } stall)
        {
            Fail(stall);
        }

        var verdict = new HistoryOracle(new OracleOptions { SingleMember = hasOneMember }).Judge(history);
        verdict.RequireDecision(Fail);
        return (history, verdict);
    }

    /// <summary>Lists the violations of a verdict, and then those that were noticed outside the history.</summary>
    protected IReadOnlyList<Violation> ViolationsOf(Verdict verdict) => [.. verdict.Violations, .. _failures];

    /// <summary>Waits for some work, and reports a violation if it takes too long.</summary>
    protected async Task WithinAsync(Task work, TimeSpan time, string what)
    {
        using var stop = new CancellationTokenSource();
        var first = await Task.WhenAny([work, Task.Delay(time, World.Clock, stop.Token)]);
        if (first != work)
        {
            Fail(
                Law.Convergence,
                $"After {time.TotalSeconds:0} s of virtual time {what} had not ended. Still waiting: "
                + $"{DescribeWaiting()}.");
        }

        stop.Cancel();
    }

    /// <summary>Lists the calls, tasks and watches that haven't ended.</summary>
    protected string DescribeWaiting() => Waiting.Describe(
        History.Finish(null, converged: false), Clients.Select(client => client.Process).Concat(Servers.Processes));

    /// <summary>Reports a violation that the history doesn't show.</summary>
    protected void Fail(Law law, string message)
    {
        if (_failures.Count == 0)
        {
            History.NoteViolation(law.Name);
        }

        Fail(new Violation(law, message));
    }

    /// <summary>Reports a violation that names its own place in the history.</summary>
    protected void Fail(Violation violation) => _failures.Add(violation);

    private async Task CheckFinalReadAsync(SimClient reader)
    {
        if (await ReadAllAsync(reader) is not { } newest)
        {
            var hadFaults = History.Finish(null, converged: false).Faults.Count > 0;
            var despiteHealing = hadFaults ? ", though all faults were healed" : "";
            Fail(Law.Convergence, $"A read got no response{despiteHealing}. Still waiting: {DescribeWaiting()}.");
            return;
        }

        FinalRevision = newest.Revision;
        foreach (var kv in newest.Kvs.Where(static kv => kv.Lease != 0))
        {
            Fail(Law.LeaseEnds, $"Lease {kv.Lease} should have expired long ago, but {kv} still exists.");
        }
    }

    private Task SpawnAll(string name, Func<SimClient, Task> body)
    {
        var join = new Join(World.Scheduler, Clients.Count);
        foreach (var client in Clients)
        {
            _ = client.Process.Spawn(name, () => join.RunAsync(() => body(client)));
        }

        return WaitAsync();

        async Task WaitAsync() => await join;
    }
}
