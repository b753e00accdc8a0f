using Vigil.Seams;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Disk;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Clusters.Peers;
using Vigil.Sim.Harness.Clusters.Servers;
using Vigil.Sim.Harness.Workloads.Faults;

namespace Vigil.Sim.Harness.Clusters.Faults;

/// <summary>The faults that affect members of a cluster but not a single server.</summary>
internal sealed class ClusterFaults(
    ClusterHost cluster, SimNetwork network, Blocks blocks, HistoryRecorder history, SimProcess process)
{
    private readonly MembershipFaults _members =
        new(cluster, new MemberOperator(cluster, network, process), history, process);

    private readonly StartFaults _starts = new(cluster, history, process);

    public Task StrikeAsync(FaultStep fault, int member, CancellationToken stop)
    {
        var victim = cluster.Members[member];
        return fault.Kind switch
        {
            FaultKind.PeerPartition =>
                BlockAsync(fault, victim, "the network is partitioned between", up: true, down: true, stop),
            FaultKind.PeerMute =>
                BlockAsync(fault, victim, "messages to other members are blocked from", up: true, down: false, stop),
            FaultKind.PeerDeaf =>
                BlockAsync(fault, victim, "messages from other members are blocked to", up: false, down: true, stop),
            FaultKind.PeerReset => ResetAsync(victim),
            FaultKind.SlowPeer => SlowAsync(fault, victim, stop),
            FaultKind.HostilePeer => new HostilePeer(cluster, network, history, process).StrikeAsync(victim, stop),
            FaultKind.PowerCut => CutPowerAsync(fault, stop),
            FaultKind.SlowDisk => ApplyDiskFaultsAsync(
                fault,
                victim,
                new DiskFaults
                {
                    SlowSyncPercent = 100,
                    SlowSync = TimeSpan.FromMilliseconds(Math.Max(1, fault.LastsMs / 8)),
                },
                "syncs slowly",
                stop),
            FaultKind.FailingDisk when victim.DamageValues() is { } file => RotAsync(fault, member, file, stop),
            FaultKind.FailingDisk when process.Scheduler.Choices.Chance(ChoiceKind.Addition, "fails to read", 40) =>
                ApplyDiskFaultsAsync(fault, victim, new DiskFaults { FailReadPercent = 50 }, "fails to read", stop),
            FaultKind.FailingDisk =>
                ApplyDiskFaultsAsync(fault, victim, new DiskFaults { FailSyncPercent = 100 }, "fails to sync", stop),
            FaultKind.FullDisk => ApplyDiskFaultsAsync(
                fault, victim, new DiskFaults { CapacityBytes = victim.Disk.UsedBytes + 64 }, "is full", stop),
            FaultKind.HangingDisk => HangAsync(fault, member, stop),
            FaultKind.FrozenDisk => FreezeAsync(fault, victim, stop),
            FaultKind.LeaderMove => MoveLeaderAsync(member, process, stop),
            FaultKind.MemberChange => _members.ReplaceAsync(victim, stop),
            FaultKind.ChangeBesideMove => _members.ChangeBesideMoveAsync(fault, victim, stop),
            FaultKind.MemberReturn => _members.ReturnAsync(victim, stop),
            FaultKind.Stop or FaultKind.Downgrade => _starts.StopAsync(fault, victim, stop),
            FaultKind.LostDirectory => _starts.LoseDirectoryAsync(fault, victim, stop),
            FaultKind.MistakenForce => _starts.ForceByMistakeAsync(fault, victim),
            FaultKind.ForcedCluster => _starts.ForceAsync(),
            FaultKind.LowMemory => LackMemoryAsync(fault, victim, stop),
            _ => throw Invariant.Unreachable("Unknown fault of members."),
        };
    }

    private IEnumerable<string> OthersOf(MemberHost victim) =>
        cluster.Members.Where(member => member != victim).Select(member => member.Name);

    private async Task BlockAsync(
        FaultStep fault, MemberHost victim, string what, bool up, bool down, CancellationToken stop)
    {
        var others = OthersOf(victim).ToArray();
        var begin = history.Fault(
            $"{what} {victim.Name}{(up && down ? " and the other members" : "")} for {fault.LastsMs} ms",
            FaultEffect.Lasts,
            [victim.Name, .. others]);
        SetBlocked(isBlocked: true);
        await process.WaitForEndAsync(fault.LastsMs, stop);
        SetBlocked(isBlocked: false);
        history.EndFault(begin, $"the network between {victim.Name} and the other members works again");

        void SetBlocked(bool isBlocked)
        {
            foreach (var other in others)
            {
                if (up)
                {
                    blocks.Set(victim.Name, other, isBlocked);
                }

                if (down)
                {
                    blocks.Set(other, victim.Name, isBlocked);
                }
            }
        }
    }

    private async Task SlowAsync(FaultStep fault, MemberHost victim, CancellationToken stop)
    {
        var others = OthersOf(victim).ToArray();
        var extra = TimeSpan.FromMilliseconds(Math.Max(1, fault.LastsMs / 10));
        var begin = history.Fault(
            $"messages between {victim.Name} and the other members take {extra.TotalMilliseconds} ms longer for "
            + $"{fault.LastsMs} ms",
            FaultEffect.Lasts,
            [victim.Name, .. others]);
        foreach (var other in others)
        {
            blocks.Slow(victim.Name, other, extra);
        }

        await process.WaitForEndAsync(fault.LastsMs, stop);
        foreach (var other in others)
        {
            blocks.Slow(victim.Name, other, TimeSpan.Zero);
        }

        history.EndFault(begin, $"messages between {victim.Name} and the other members are fast again");
    }

    private Task ResetAsync(MemberHost victim)
    {
        var others = OthersOf(victim).ToArray();
        history.Fault(
            $"the connections between {victim.Name} and the other members are reset",
            FaultEffect.Strikes,
            [victim.Name, .. others]);
        foreach (var other in others)
        {
            network.Reset(victim.Name, other);
            network.Reset(other, victim.Name);
        }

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
    private async Task ApplyDiskFaultsAsync(
        FaultStep fault, MemberHost victim, DiskFaults faults, string what, CancellationToken stop)
    {
        var begin =
            history.Fault($"the disk of {victim.Name} {what} for {fault.LastsMs} ms", FaultEffect.Lasts, victim.Name);
        victim.Disk.Faults = faults;
        await process.WaitForEndAsync(fault.LastsMs, stop);
        victim.HealDisk();
        history.EndFault(begin, $"the disk of {victim.Name} works again");
        if (!victim.IsRunning)
        {
            victim.Start();
        }
    }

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

        victim.RestoreValues();
        victim.Start();
    }

    /// <summary>
    /// Makes a member's disk hang. Calls still hanging at the end never return, so an operator kills the process.
    /// </summary>
    private async Task HangAsync(FaultStep fault, int member, CancellationToken stop)
    {
        var victim = cluster.Members[member];
        var begin =
            history.Fault($"the disk of {victim.Name} hangs for {fault.LastsMs} ms", FaultEffect.Lasts, victim.Name);
        victim.Disk.Faults = new DiskFaults { HangPercent = 50, Hang = Timeout.InfiniteTimeSpan };
        await process.WaitForEndAsync(fault.LastsMs, stop);
        victim.HealDisk();
        history.EndFault(begin, $"the disk of {victim.Name} works again");
        if (victim.Disk.Hanging > 0)
        {
            history.Fault($"{victim.Name} is killed, because its disk still hangs", FaultEffect.Replaces, victim.Name);
            cluster.Kill(member, isSilent: false);
        }

        victim.Start();
    }

    private async Task FreezeAsync(FaultStep fault, MemberHost victim, CancellationToken stop)
    {
        var begin = history.Fault(
            $"the disk of {victim.Name} is frozen for {fault.LastsMs} ms", FaultEffect.Lasts, victim.Name);
        var thaw = victim.Disk.Freeze();
        await process.WaitForEndAsync(fault.LastsMs, stop);
        thaw();
        history.EndFault(begin, $"the disk of {victim.Name} is no longer frozen");
    }

    private async Task LackMemoryAsync(FaultStep fault, MemberHost victim, CancellationToken stop)
    {
        var begin = history.Fault(
            $"{victim.Name} is short of memory for {fault.LastsMs} ms", FaultEffect.Lasts, victim.Name);
        victim.Disk.Faults = victim.Disk.Faults with { NoMemoryPercent = 30 };
        await process.WaitForEndAsync(fault.LastsMs, stop);
        victim.HealDisk();
        history.EndFault(begin, $"{victim.Name} has enough memory again");
        victim.Start();
    }

    /// <summary>Requests a leadership transfer.</summary>
    /// <param name="member">The index of the target.</param>
    /// <param name="caller">The process that sends the request.</param>
    /// <param name="stop">Cancels the request.</param>
    public Task MoveLeaderAsync(int member, SimProcess caller, CancellationToken stop) =>
        _members.MoveLeaderAsync(cluster.Members[cluster.Resolve(member)], caller, stop);
}
