using Vigil.Seams;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>The faults that affect members of a cluster but not a single server.</summary>
internal sealed class ClusterFaults(
    SimCluster cluster, SimNetwork network, HistoryRecorder history, SimProcess process)
{
    private readonly MembershipFaults _members =
        new(cluster, new MemberOperator(cluster, network, process), history, process);

    private readonly StartFaults _starts = new(cluster, history, process);

    private readonly SimFaults _faults = new(network);

    /// <summary>Returns the index of the member that has a process; -1 if there is none.</summary>
    public int IndexOf(SimProcess member) => cluster.Members.Select(static one => one.Process).ToList().IndexOf(member);

    /// <summary>Injects a fault into its member, and completes when it has ended.</summary>
    public Task StrikeAsync(FaultStep fault, CancellationToken stop)
    {
        var member = cluster.Resolve(fault.Member);
        var victim = cluster.Members[member];
        var name = victim.Name;
        string[] others = [.. cluster.Members.Where(other => other != victim).Select(static other => other.Name)];
        return fault.Kind switch
        {
            FaultKind.PeerPartition => BlockAsync(
                Route.Between(name, others), $"the network is partitioned between {name} and the other members"),
            FaultKind.PeerMute =>
                BlockAsync(Route.Outbound(name, others), $"messages to other members are blocked from {name}"),
            FaultKind.PeerDeaf =>
                BlockAsync(Route.Inbound(name, others), $"messages from other members are blocked to {name}"),
            FaultKind.PeerReset => ResetAsync(name, others),
            FaultKind.SlowPeer => HoldAsync(SlowPeer(fault, name, others)),
            FaultKind.HostilePeer => new HostilePeer(cluster, network, history, process).StrikeAsync(victim, stop),
            FaultKind.PowerCut => CutPowerAsync(fault, stop),
            FaultKind.SlowDisk => HoldAsync(SlowDisk(fault, victim)),
            FaultKind.FailingDisk when victim.Damage.Inject() is { } file => RotAsync(fault, member, file, stop),
            FaultKind.FailingDisk => HoldAsync(FailingDisk(victim)),
            FaultKind.FullDisk => HoldAsync(FullDisk(victim)),
            FaultKind.HangingDisk => HoldAsync(HangingDisk(member)),
            FaultKind.FrozenDisk => HoldAsync(FrozenDisk(victim)),
            FaultKind.LeaderMove => MoveLeaderAsync(member, process, stop),
            FaultKind.MemberChange => _members.ReplaceAsync(victim, stop),
            FaultKind.ChangeBesideMove => _members.ChangeBesideMoveAsync(fault, victim, stop),
            FaultKind.MemberReturn => _members.ReturnAsync(victim, stop),
            FaultKind.Stop => _starts.StopAsync(fault, victim, stop),
            FaultKind.LostDirectory => _starts.LoseDirectoryAsync(fault, victim, stop),
            FaultKind.MistakenForce => _starts.ForceByMistakeAsync(fault, victim),
            FaultKind.ForcedCluster => _starts.ForceAsync(),
            FaultKind.LowMemory => HoldAsync(LowMemory(victim)),
            _ => throw Invariant.Unreachable("Unknown fault of members."),
        };

        Task HoldAsync(TimedFault timed) => timed.RunAsync(fault.LastsMs, history, process, stop);

        Task BlockAsync(Route[] routes, string description) => HoldAsync(new TimedFault(
            () => _faults.Block(routes),
            description,
            $"the network between {name} and the other members works again",
            [name, .. others]));
    }

    private TimedFault SlowPeer(FaultStep fault, string name, string[] others)
    {
        var extra = TimeSpan.FromMilliseconds(Math.Max(1, fault.LastsMs / 10));
        return new TimedFault(
            () => _faults.Slow(Route.Between(name, others), extra),
            $"messages between {name} and the other members take {extra.TotalMilliseconds} ms longer",
            $"messages between {name} and the other members are fast again",
            [name, .. others]);
    }

    private Task ResetAsync(string name, string[] others)
    {
        history.Fault(
            $"the connections between {name} and the other members are reset", FaultEffect.Strikes, [name, .. others]);
        _faults.Reset(Route.Between(name, others));
        return Task.CompletedTask;
    }

    private async Task CutPowerAsync(FaultStep fault, CancellationToken stop)
    {
        var names = cluster.Members.Select(member => member.Name).ToArray();
        history.Fault($"all members lose power for {fault.LastsMs} ms", FaultEffect.Replaces, names);
        for (var i = 0; i < cluster.Members.Count; i++)
        {
            cluster.Kill(i, isSilent: true);
        }

        await process.WaitForEndAsync(fault.LastsMs, stop);
        history.Fault("all members restart", FaultEffect.Replaces, names);
        for (var i = 0; i < cluster.Members.Count; i++)
        {
            cluster.Start(i);
        }
    }

    /// <summary>Applies faults to a member's disk. If its process ends, it is restarted after the repair.</summary>
    private static TimedFault DiskFault(MemberHost victim, DiskFaults faults, string symptom)
    {
        var disk = $"the disk of {victim.Name}";
        return new TimedFault(Apply, $"{disk} {symptom}", $"{disk} works again", victim.Name)
        {
            Recover = victim.StartAfterDiskFault,
        };

        ActiveFault Apply()
        {
            victim.Disk.Faults = faults;
            return new ActiveFault(victim.HealDisk);
        }
    }

    private static TimedFault SlowDisk(FaultStep fault, MemberHost victim)
    {
        var syncTime = TimeSpan.FromMilliseconds(Math.Max(1, fault.LastsMs / 8));
        return DiskFault(victim, new DiskFaults { SlowSyncPercent = 100, SlowSync = syncTime }, "syncs slowly");
    }

    private static TimedFault FullDisk(MemberHost victim) =>
        DiskFault(victim, new DiskFaults { CapacityBytes = victim.Disk.UsedBytes + 64 }, "is full");

    private TimedFault FailingDisk(MemberHost victim) =>
        process.Scheduler.Choices.Chance(ChoiceKind.Fault, "fails to read", 40)
            ? DiskFault(victim, new DiskFaults { FailReadPercent = 50 }, "fails to read")
            : DiskFault(victim, new DiskFaults { FailSyncPercent = 100 }, "fails to sync");

    /// <summary>Waits while a file of values is damaged; then an operator restores it from a copy.</summary>
    private async Task RotAsync(FaultStep fault, int member, string file, CancellationToken stop)
    {
        var victim = cluster.Members[member];
        var begin = history.Fault(
            $"a bit of {file} of {victim.Name} is wrong for {fault.LastsMs} ms", FaultEffect.Lasts, victim.Name);
        await process.WaitForEndAsync(fault.LastsMs, stop);
        history.EndFault(begin, $"{file} of {victim.Name} is restored from a copy");
        if (victim.IsRunning)
        {
            history.Fault($"{victim.Name} is killed for that", FaultEffect.Replaces, victim.Name);
            cluster.Kill(member, isSilent: false);
        }

        victim.Damage.Repair();
        victim.Start();
    }

    /// <summary>
    /// Makes a member's disk hang. Calls still hanging at the end never return, so an operator kills the process.
    /// </summary>
    private TimedFault HangingDisk(int member)
    {
        var victim = cluster.Members[member];
        var faults = new DiskFaults { HangPercent = 50, Hang = Timeout.InfiniteTimeSpan };
        return DiskFault(victim, faults, "hangs") with { Recover = Restart };

        void Restart()
        {
            if (victim.Disk.Hanging > 0)
            {
                history.Fault(
                    $"{victim.Name} is killed, because its disk still hangs", FaultEffect.Replaces, victim.Name);
                cluster.Kill(member, isSilent: false);
            }

            victim.Start();
        }
    }

    private static TimedFault FrozenDisk(MemberHost victim) => new(
        () => SimFaults.FreezeDisk(victim.Disk),
        $"the disk of {victim.Name} is frozen",
        $"the disk of {victim.Name} is no longer frozen",
        victim.Name);

    private static TimedFault LowMemory(MemberHost victim)
    {
        var faults = victim.Disk.Faults with { NoMemoryPercent = 30 };
        return DiskFault(victim, faults, "fails to read") with
        {
            Description = $"{victim.Name} is short of memory",
            HealedDescription = $"{victim.Name} has enough memory again",
        };
    }

    /// <summary>Requests a leadership transfer.</summary>
    /// <param name="member">The index of the target.</param>
    /// <param name="caller">The process that sends the request.</param>
    /// <param name="stop">Cancels the request.</param>
    public Task MoveLeaderAsync(int member, SimProcess caller, CancellationToken stop) =>
        _members.MoveLeaderAsync(cluster.Members[cluster.Resolve(member)], caller, stop);
}
