using Vigil.Sim.Audit;
using Vigil.Sim.Audit.Servers;
using Vigil.Sim.Audit.Stories;
using Vigil.Sim.Harness.Checks.History;

namespace Vigil.Interop.Soak;

/// <summary>Applies the fault of each round, and waits for the members to recover before the next.</summary>
internal sealed class FaultInjector(Fleet members, StoryRandom random)
{
    /// <summary>How long a cluster may take to recover: far longer than elections and starts take.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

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

    private bool IsAlone => members.Count == 1;

    /// <summary>All faults so far, each with the time until a write called after it was acknowledged.</summary>
    public List<(Strike Strike, TimeSpan Downtime)> Struck { get; } = [];

    /// <summary>The times that starts took, from the new process until it served.</summary>
    public List<TimeSpan> Starts { get; } = [];

    /// <summary>The number of killed processes.</summary>
    public int Kills { get; private set; }

    /// <summary>Injects the next fault, and waits until the members have recovered.</summary>
    /// <param name="history">Records the fault, and shows the writes of the clients.</param>
    /// <param name="probe">Starts an additional write.</param>
    /// <returns>A short description of the fault.</returns>
    /// <exception cref="AuditException">The members did not recover.</exception>
    public async Task<string> StrikeAsync(HistoryRecorder history, Action probe)
    {
        await Task.Delay(random.Next(IsAlone ? 60 : 1200));
        var strike = IsAlone
            ? random.Next(10) == 0 ? Strike.KillTwice : Strike.KillOne
            : OfCluster[Struck.Count % OfCluster.Length];
        var victims = await VictimsAsync(strike);
        var names = Names(victims);
        var isPause = strike is Strike.PauseOne or Strike.PauseLeader;
        var fault = isPause ? Pause(history, victims[0]) : await KillAsync(history, victims, names);
        var write = AwaitWriteAsync(history.Finish(null, converged: false), fault, probe);
        await Task.WhenAll(
            write, isPause ? ResumeAsync(history, victims[0], fault) : RestartAsync(history, strike, victims));
        var downtime = await write ?? throw new AuditException(
            $"No write was acknowledged within {Timeout.TotalSeconds} s of {strike} of {names}, round "
            + $"{Struck.Count + 1}.");
        Struck.Add((strike, downtime));
        return $"{strike} of {names}: {downtime.TotalMilliseconds:n0} ms until a write";
    }

    /// <summary>Starts a member and waits until it serves.</summary>
    private async Task StartAsync(int member)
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

    private FaultRecord Pause(HistoryRecorder history, int victim)
    {
        members.Processes[victim].Current?.Pause();
        var name = AuditServers.NameOf(victim);
        return history.Fault($"SIGSTOP to {name}", FaultEffect.Lasts, name);
    }

    private async Task ResumeAsync(HistoryRecorder history, int victim, FaultRecord fault)
    {
        await Task.Delay(random.Next(1000, 4000));
        members.Processes[victim].Current?.Resume();
        history.EndFault(fault, $"SIGCONT to {AuditServers.NameOf(victim)}");
    }

    private async Task<FaultRecord> KillAsync(HistoryRecorder history, int[] victims, string names)
    {
        var killing = victims.Select(members.KillAsync).ToArray();
        Kills += victims.Length;
        var fault = history.Fault(
            $"SIGKILL to {names}", FaultEffect.Replaces, [.. victims.Select(AuditServers.NameOf)]);
        await Task.WhenAll(killing);
        return fault;
    }

    private async Task RestartAsync(HistoryRecorder history, Strike strike, int[] victims)
    {
        if (strike == Strike.KillTwice)
        {
            _ = members.RestartAsync(victims[0]);
            await Task.Delay(random.Next(500));
            await KillAsync(history, victims, $"{Names(victims)}, which was starting");
        }

        // Either the others continue without it for a while, or it returns before they notice its absence.
        if (victims.Length < members.Count && random.Next(3) > 0)
        {
            await Task.Delay(random.Next(2500));
        }

        await Task.WhenAll(victims.Select(StartAsync));
    }

    /// <summary>Waits for an acknowledged write that was called after <paramref name="fault"/>.</summary>
    private async Task<TimeSpan?> AwaitWriteAsync(ExecutionHistory seen, FaultRecord fault, Action probe)
    {
        var begin = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(begin) < Timeout && members.Complaint() is null)
        {
            if (Downtime.After(fault, seen.Operations) is { } downtime)
            {
                return downtime;
            }

            if (!IsAlone)
            {
                // Clients still waiting for the old leader's answer don't show whether there is a new one.
                probe();
            }

            await Task.Delay(IsAlone ? 5 : 25);
        }

        return null;
    }
}
