using Vigil.Sim.Audit.Servers;
using Vigil.Sim.Audit.Stories;
using Vigil.Sim.Harness.Checks.History;

namespace Vigil.Interop.Soak;

/// <summary>Applies the fault of each round, and waits for the members to recover before the next.</summary>
internal sealed class FaultInjector(
    SoakOptions options,
    Fleet members,
    SoakClients clients,
    HistoryRecorder history,
    StoryRandom random,
    Action<string> complain)
{
    /// <summary>How long a cluster may take to recover: far longer than elections and starts take.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>The faults for clusters, in turn, so that a few rounds cover all of them.</summary>
    private static readonly Strike[] OfCluster =
    [
        Strike.KillLeader,
        Strike.KillOne,
        Strike.PauseLeader,
        Strike.KillAll,
        Strike.KillLeader,
        Strike.PauseOne,
        Strike.KillTwice,
    ];

    private readonly ExecutionHistory _seen = history.Finish(null, converged: false);

    private bool IsAlone => options.Members == 1;

    /// <summary>All faults so far, each with the time until a write called after it was acknowledged.</summary>
    public List<(Strike Strike, TimeSpan Downtime)> Struck { get; } = [];

    /// <summary>The times that starts took, from the new process until it served.</summary>
    public List<TimeSpan> Starts { get; } = [];

    /// <summary>The number of killed processes.</summary>
    public int Kills { get; private set; }

    /// <summary>Runs one round.</summary>
    /// <returns>A short description of the fault; null if the members didn't recover.</returns>
    public async Task<string?> RoundAsync(int round)
    {
        await Task.Delay(random.Next(IsAlone ? 60 : 1200));
        var strike = IsAlone
            ? random.Next(10) == 0 ? Strike.KillTwice : Strike.KillOne
            : OfCluster[round % OfCluster.Length];
        var victims = await VictimsAsync(strike);
        var names = Names(victims);
        var isPause = strike is Strike.PauseOne or Strike.PauseLeader;
        var fault = isPause ? Pause(victims[0]) : await KillAsync(victims, names);
        var write = AwaitWriteAsync(fault);
        await (isPause ? ResumeAsync(victims[0], fault) : RestartAsync(strike, victims));
        if (await write is not { } downtime)
        {
            complain($"No write was acknowledged within {Timeout.TotalSeconds} s of {strike} of {names}, round "
                + $"{round + 1}.");
            return null;
        }

        Struck.Add((strike, downtime));
        return $"{strike} of {names}: {downtime.TotalMilliseconds:n0} ms until a write";
    }

    /// <summary>Whether a member has ended without being killed.</summary>
    public bool HasUnexpectedExit()
    {
        var complaint = members.Complaint();
        if (complaint is not null)
        {
            complain(complaint);
        }

        return complaint is not null;
    }

    /// <summary>Starts a member and waits until it serves.</summary>
    public async Task StartAsync(int member)
    {
        var begin = TimeProvider.System.GetTimestamp();
        await members.RestartAsync(member);
        Starts.Add(TimeProvider.System.GetElapsedTime(begin));
    }

    private async Task<int[]> VictimsAsync(Strike strike)
    {
        var leader = await members.FindLeaderAsync() ?? 0;
        int[] others = [.. Enumerable.Range(0, members.Count).Where(member => member != leader || IsAlone)];
        return strike switch
        {
            Strike.KillAll => [.. Enumerable.Range(0, members.Count)],
            Strike.KillLeader or Strike.PauseLeader => [leader],
            _ => [others[random.Next(others.Length)]],
        };
    }

    private static string Names(int[] victims) => string.Join(", ", victims.Select(AuditServers.NameOf));

    private FaultRecord Pause(int victim)
    {
        members.Processes[victim].Pause();
        var name = AuditServers.NameOf(victim);
        return history.Fault($"SIGSTOP to {name}", FaultEffect.Lasts, name);
    }

    private async Task ResumeAsync(int victim, FaultRecord fault)
    {
        await Task.Delay(random.Next(1000, 4000));
        members.Processes[victim].Resume();
        history.EndFault(fault, $"SIGCONT to {AuditServers.NameOf(victim)}");
    }

    private async Task<FaultRecord> KillAsync(int[] victims, string names)
    {
        var killing = victims.Select(members.KillAsync).ToArray();
        Kills += victims.Length;
        var fault = history.Fault(
            $"SIGKILL to {names}", FaultEffect.Replaces, [.. victims.Select(AuditServers.NameOf)]);
        await Task.WhenAll(killing);
        return fault;
    }

    private async Task RestartAsync(Strike strike, int[] victims)
    {
        if (strike == Strike.KillTwice)
        {
            _ = members.RestartAsync(victims[0]);
            await Task.Delay(random.Next(500));
            await KillAsync(victims, $"{Names(victims)}, which was starting");
        }

        // Either the others continue without it for a while, or it returns before they notice its absence.
        if (victims.Length < members.Count && random.Next(3) > 0)
        {
            await Task.Delay(random.Next(2500));
        }

        await Task.WhenAll(victims.Select(StartAsync));
    }

    /// <summary>Waits for an acknowledged write that was called after <paramref name="fault"/>.</summary>
    private async Task<TimeSpan?> AwaitWriteAsync(FaultRecord fault)
    {
        var begin = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(begin) < Timeout && !HasUnexpectedExit())
        {
            if (Downtime.After(fault, _seen.Operations) is { } downtime)
            {
                return downtime;
            }

            if (!IsAlone)
            {
                // Clients still waiting for the old leader's answer don't show whether there is a new one.
                clients.Probe();
            }

            await Task.Delay(IsAlone ? 5 : 25);
        }

        return null;
    }
}
