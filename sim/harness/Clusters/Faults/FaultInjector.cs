using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Injects the workload's faults: those with a point there, and the others in order.</summary>
internal sealed class FaultInjector(
    IReadOnlyList<FaultStep> faults,
    IServers servers,
    SimNetwork network,
    HistoryRecorder history,
    SimProcess process,
    Func<int, SimProcess> client,
    Func<int, ScriptStep?, Task>? request = null)
{
    private const int Flaps = 3;

    private readonly SimFaults _faults = new(network);

    /// <summary>Null unless the servers are members of one of Vigil's clusters.</summary>
    private readonly ClusterFaults? _cluster =
        servers is SimCluster { HasMembers: true } cluster ? new(cluster, network, history, process) : null;

    /// <summary>The coverage points of the faults that were injected.</summary>
    public CoverageCounts Reached { get; } = new();

    /// <summary>The names of all clients, which <see cref="FaultKind.Restore"/> needs.</summary>
    public IReadOnlyList<string> ClientNames { get; init; } = [];

    /// <summary>Injects the faults until some work has ended, and then ends them.</summary>
    /// <param name="name">The name of the task that injects the faults without a point.</param>
    /// <param name="work">Starts the work.</param>
    public async Task RunBesideAsync(string name, Func<Task> work)
    {
        using var stop = new CancellationTokenSource();
        List<Task> running = faults.Any(static fault => fault.At is null)
            ? [process.Spawn(name, () => RunAsync(stop.Token))]
            : [];
        using (new Points(process.Scheduler, faults, (fault, lane) => running.Add(StartAt(fault, lane, stop.Token))))
        {
            await work();
        }

        stop.Cancel();
        foreach (var one in running)
        {
            await one;
        }
    }

    /// <summary>Transfers leadership in a cluster; does nothing for a single server.</summary>
    public Task MoveLeaderAsync(int member, SimProcess caller) =>
        _cluster?.MoveLeaderAsync(member, caller, CancellationToken.None) ?? Task.CompletedTask;

    private async Task RunAsync(CancellationToken stop)
    {
        var lasting = new List<Task>();
        foreach (var fault in faults.Where(static fault => fault.At is null))
        {
            if (fault.WaitsMs > 0)
            {
                await process.WaitForEndAsync(fault.WaitsMs, stop);
            }

            for (var i = 0; i < fault.After; i++)
            {
                await Task.Yield();
            }

            if (stop.IsCancellationRequested)
            {
                break;
            }

            var strike = StrikeAsync(fault, stop);
            lasting.Add(strike);
            if (!fault.Overlaps)
            {
                await strike;
            }
        }

        foreach (var strike in lasting)
        {
            await strike;
        }
    }

    private Task StartAt(FaultStep fault, Lane lane, CancellationToken stop)
    {
        var member = _cluster?.IndexOf(lane.Process) ?? -1;
        return fault.Kind switch
        {
            FaultKind.Stall or FaultKind.StallWoken => Stall(fault, lane),
            FaultKind.Request => request?.Invoke(fault.Client, fault.Request) ?? Task.CompletedTask,
            _ => process.Spawn(
                "point",
                () => StrikeAsync(fault.Member == FaultStep.AtPoint ? fault with { Member = member } : fault, stop)),
        };
    }

    /// <remarks>It begins at once, before another step is taken.</remarks>
    private Task Stall(FaultStep fault, Lane lane)
    {
        var victim = lane.Process;
        var time = TimeSpan.FromMilliseconds(fault.LastsMs);
        var lanes = fault.Kind == FaultKind.Stall ? [lane] : RunnableLanes(victim);
        if (lanes.Length == 0 || !servers.Processes.Contains(victim))
        {
            return Task.CompletedTask;
        }

        Reached.Reach(CoveragePoint.Stall);
        var what = $"{string.Join(" and ", lanes.Select(static one => one.Name))} of {ServerNames.Called(victim.Name)}";
        var begin = Begin(
            $"{what} stalls for {fault.LastsMs} ms, after {process.Scheduler.DescribeStep()}", victim.Name);
        victim.Disturb();
        Array.ForEach(lanes, one => process.Scheduler.Stall(one, time));
        return process.Spawn("stall", async () =>
        {
            // It ends before the stalled steps run, so calls that wait for them are not judged by their duration.
            await Task.Delay(time - TimeSpan.FromMilliseconds(1), process.Clock);
            victim.Disturb();
            history.EndFault(begin, $"{what} continues");
        });
    }

    private Lane[] RunnableLanes(SimProcess victim)
    {
        var runnable = process.Scheduler.Candidates.ToArray().Select(static step => step.Lane);
        return [.. runnable.Where(lane => lane.Process == victim).Distinct()];
    }

    private Task StrikeAsync(FaultStep fault, CancellationToken stop)
    {
        if (fault.Kind.Scope() != FaultScope.Server && _cluster is null)
        {
            return Task.CompletedTask;
        }

        Reached.Reach(CoveragePointOf(fault.Kind));
        var server = servers.TargetOf(fault).Name;
        var name = fault.Client == FaultStep.Server ? server : client(fault.Client).Name;
        return fault.Kind switch
        {
            FaultKind.Reset => Now(() => ResetConnection(name, server)),
            FaultKind.Restart => RestartAsync(fault, isSilent: false, stop),
            FaultKind.SilentRestart => RestartAsync(fault, isSilent: true, stop),
            FaultKind.Partition => BlockAsync(
                Route.Between(name, server),
                $"the network is partitioned between {name} and {ServerNames.Called(server)}"),
            FaultKind.BlockRequests => BlockAsync(Route.Outbound(name, server), $"requests are blocked from {name}"),
            FaultKind.BlockResponses => BlockAsync(Route.Inbound(name, server), $"responses are blocked to {name}"),
            FaultKind.Flapping => FlapAsync(fault, name, server, stop),
            FaultKind.SlowLink => HoldAsync(SlowLink(fault, name, server)),
            FaultKind.Pause when Victim(fault).IsPaused => Task.CompletedTask,
            FaultKind.Pause => HoldAsync(Pause(Victim(fault))),
            FaultKind.SlowProcess => HoldAsync(SlowProcess(fault, Victim(fault))),
            FaultKind.ClockJump => Now(() => Jump(fault, Victim(fault))),
            FaultKind.Restore when servers is SimCluster cluster => new BackupRestore(cluster, network, process)
                .StrikeAsync(cluster.Members[cluster.Resolve(fault.Member)], ClientNames, history),
            _ => _cluster?.StrikeAsync(fault, stop) ?? Task.CompletedTask,
        };

        Task HoldAsync(TimedFault timed) => timed.RunAsync(fault.LastsMs, history, process, stop);

        Task BlockAsync(Route[] routes, string description) => HoldAsync(new TimedFault(
            () => _faults.Block(routes), description, $"the network of {name} works again", name, server));
    }

    private static Task Now(Action strike)
    {
        strike();
        return Task.CompletedTask;
    }

    private static CoveragePoint CoveragePointOf(FaultKind kind) => kind switch
    {
        FaultKind.Reset => CoveragePoint.Reset,
        FaultKind.Restart => CoveragePoint.Restart,
        FaultKind.SilentRestart => CoveragePoint.SilentRestart,
        FaultKind.Partition => CoveragePoint.Partition,
        FaultKind.BlockRequests or FaultKind.BlockResponses => CoveragePoint.HalfOpen,
        FaultKind.Flapping => CoveragePoint.Flapping,
        FaultKind.SlowLink => CoveragePoint.SlowLink,
        FaultKind.Pause => CoveragePoint.Pause,
        FaultKind.SlowProcess => CoveragePoint.SlowProcess,
        FaultKind.ClockJump => CoveragePoint.ClockJump,
        FaultKind.PeerPartition => CoveragePoint.PeerPartition,
        FaultKind.PeerMute or FaultKind.PeerDeaf => CoveragePoint.PeerHalfOpen,
        FaultKind.PeerReset => CoveragePoint.PeerReset,
        FaultKind.PowerCut or FaultKind.Restore => CoveragePoint.PowerCut,
        FaultKind.SlowDisk => CoveragePoint.SlowDisk,
        FaultKind.FailingDisk => CoveragePoint.FailingDisk,
        FaultKind.FullDisk => CoveragePoint.FullDisk,
        FaultKind.HangingDisk => CoveragePoint.HangingDisk,
        FaultKind.FrozenDisk => CoveragePoint.FrozenDisk,
        FaultKind.SlowPeer => CoveragePoint.SlowPeer,
        FaultKind.HostilePeer => CoveragePoint.HostilePeer,
        FaultKind.LeaderMove => CoveragePoint.LeaderMove,
        FaultKind.MemberChange => CoveragePoint.MemberChange,
        FaultKind.ChangeBesideMove => CoveragePoint.ChangeBesideMove,
        FaultKind.MemberReturn => CoveragePoint.MemberReturned,
        FaultKind.Stop => CoveragePoint.Stopped,
        FaultKind.LostDirectory => CoveragePoint.LostDirectory,
        FaultKind.MistakenForce or FaultKind.ForcedCluster => CoveragePoint.ForcedCluster,
        FaultKind.LowMemory => CoveragePoint.LowMemory,
        _ => throw Invariant.Unreachable("The fault has no coverage point."),
    };

    private SimProcess Victim(FaultStep fault) =>
        fault.Client == FaultStep.Server ? servers.TargetOf(fault) : client(fault.Client);

    private void ResetConnection(string name, string server)
    {
        history.Fault(
            $"the connection between {name} and {ServerNames.Called(server)} is reset",
            FaultEffect.Strikes,
            name,
            server);
        _faults.Reset(new Route(name, server));
    }

    private async Task RestartAsync(FaultStep fault, bool isSilent, CancellationToken stop)
    {
        var name = servers.TargetOf(fault).Name;
        var called = ServerNames.Called(name);
        var what = isSilent ? $"{called} fails without closing its connections" : $"{called} is killed";
        if (servers is not SimCluster { HasMembers: true } members)
        {
            // No other server can serve in the meantime.
            history.Fault($"{what} and restarts", FaultEffect.Replaces, name);
            servers.Restart(fault, isSilent);
            return;
        }

        var member = members.Resolve(fault.Member);
        history.Fault($"{what}, to restart after {fault.LastsMs} ms", FaultEffect.Replaces, name);
        history.Exercise(CrossedFeature.Crash, when: members.Members[member].Store?.ReadStats().Revision > 1);
        members.Kill(member, isSilent);
        await process.WaitForEndAsync(fault.LastsMs, stop);
        history.Fault($"{called} restarts", FaultEffect.Replaces, name);
        members.Start(member);
    }

    private void Jump(FaultStep fault, SimProcess victim)
    {
        var way = fault.LastsMs < 0 ? "back" : "forward";
        history.Fault(
            $"the wall clock of {ServerNames.Called(victim.Name)} jumps {Math.Abs((long)fault.LastsMs)} ms {way}",
            FaultEffect.Strikes,
            victim.Name);
        victim.Clock.Jump(TimeSpan.FromMilliseconds(fault.LastsMs));
    }

    private async Task FlapAsync(FaultStep fault, string name, string server, CancellationToken stop)
    {
        var begin = Begin(
            $"the link between {name} and {ServerNames.Called(server)} is repeatedly blocked and unblocked for "
            + $"{fault.LastsMs} ms",
            name,
            server);
        for (var i = 0; i < Flaps; i++)
        {
            var partition = _faults.Block(Route.Between(name, server));
            await process.WaitForEndAsync(fault.LastsMs / (2 * Flaps), stop);
            partition.Heal();
            await process.WaitForEndAsync(fault.LastsMs / (2 * Flaps), stop);
        }

        history.EndFault(begin, $"the network of {name} works again");
    }

    private TimedFault SlowLink(FaultStep fault, string name, string server)
    {
        var extra = TimeSpan.FromMilliseconds(Math.Max(1, fault.LastsMs / 8));
        return new TimedFault(
            () => _faults.Slow(Route.Between(name, server), extra),
            $"messages between {name} and {ServerNames.Called(server)} take {extra.TotalMilliseconds} ms longer",
            $"the network of {name} is fast again",
            [name, server]);
    }

    private TimedFault Pause(SimProcess victim) => new(
        () => _faults.Pause(victim),
        $"{ServerNames.Called(victim.Name)} is paused",
        $"{ServerNames.Called(victim.Name)} resumes",
        victim.Name);

    private static TimedFault SlowProcess(FaultStep fault, SimProcess victim)
    {
        var stepTime = TimeSpan.FromMilliseconds(Math.Max(1, fault.LastsMs / 200));
        return new TimedFault(
            () => SimFaults.SlowProcess(victim, stepTime),
            $"each step of {ServerNames.Called(victim.Name)} takes {stepTime.TotalMilliseconds} ms",
            $"{ServerNames.Called(victim.Name)} is fast again",
            victim.Name);
    }

    private FaultRecord Begin(string what, params IReadOnlyList<string> processes) =>
        history.Fault(what, FaultEffect.Lasts, processes);
}
