using Vigil.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Serve;

/// <summary>Injects the faults of a sweep's workload into machines, and does what operators do.</summary>
internal sealed class ServeFaults(SimWorld world, ServeCluster cluster, IReadOnlyList<SimMachine> clients)
{
    /// <summary>What an operator does, who waits for a healthy cluster first.</summary>
    private static readonly FaultKind[] OfOperators =
        [FaultKind.Stop, FaultKind.MemberReturn, FaultKind.LostDirectory, FaultKind.MistakenForce];

    /// <summary>The kinds that it has. Most others need to reach into a member.</summary>
    public static IReadOnlyList<FaultKind> Kinds { get; } =
    [
        .. FaultOptions.Cluster.Kinds.Except([FaultKind.SlowProcess, FaultKind.HostilePeer, FaultKind.MemberChange]),
        .. OfOperators,
    ];

    public async Task RunAsync(IEnumerable<FaultStep> faults)
    {
        List<Task> lasting = [];
        foreach (var fault in faults.Where(static fault => Kinds.Contains(fault.Kind)))
        {
            await Task.Delay(fault.WaitsMs);
            if (OfOperators.Contains(fault.Kind))
            {
                await Task.WhenAll(lasting);
                await cluster.HealAsync();
                await OperateAsync(fault, await FindAsync(fault));
                continue;
            }

            var member = await FindAsync(fault);
            await Task.WhenAny(world.Host!.BeforeCallAsync(machine => machine == member.Machine), Task.Delay(1000));
            lasting.Add(InjectAsync(fault, member.Machine));
            await (fault.Overlaps ? Task.CompletedTask : lasting[^1]);
        }

        await Task.WhenAll(lasting);
    }

    private async Task<ServeMember> FindAsync(FaultStep fault) =>
        (fault.Member < 0 ? await cluster.FindLeaderAsync() : null)
        ?? cluster.Members[Math.Abs(fault.Member) % cluster.Members.Count];

    private async Task InjectAsync(FaultStep fault, SimMachine member)
    {
        var time = TimeSpan.FromMilliseconds(fault.LastsMs);
        var client = clients[Math.Abs(fault.Client) % clients.Count];
        var process = fault.Client == FaultStep.Server ? member : client;
        var all = cluster.Members.Select(static one => one.Machine).ToList();
        var others = fault.Kind.Scope() == FaultScope.Server ? [client] : all.FindAll(one => one != member);
        var otherNames = others.ConvertAll(static machine => machine.Name);
        var inbound = Route.Inbound(member.Name, otherNames);
        var outbound = Route.Outbound(member.Name, otherNames);
        Route[] both = [.. inbound, .. outbound];
        await (fault.Kind switch
        {
            FaultKind.Reset or FaultKind.PeerReset =>
                Once(() => otherNames.ForEach(other => world.Reset(other, member.Name))),
            FaultKind.Partition or FaultKind.PeerPartition => HoldAsync(world.Faults.Block(both)),
            FaultKind.BlockRequests or FaultKind.PeerDeaf => HoldAsync(world.Faults.Block(inbound)),
            FaultKind.BlockResponses or FaultKind.PeerMute => HoldAsync(world.Faults.Block(outbound)),
            FaultKind.Flapping => FlapAsync(both, time),
            FaultKind.SlowLink or FaultKind.SlowPeer => HoldAsync(world.Faults.Slow(both, time / 8)),
            FaultKind.Restart => Once(() => member.Restart()),
            FaultKind.SilentRestart => Once(member.CutPower),
            FaultKind.PowerCut => Once(() => all.ForEach(static one => one.CutPower())),
            FaultKind.Pause => HoldAsync(SimFaults.Pause(process)),
            FaultKind.ClockJump => Once(() => process.JumpClock(time)),
            FaultKind.SlowDisk => HoldAsync(SimFaults.SlowDisk(member, time / 8)),
            FaultKind.FullDisk => HoldAsync(SimFaults.FillDisk(member)),
            FaultKind.FailingDisk => HoldAsync(FailSyncs(member)),
            FaultKind.FrozenDisk or FaultKind.HangingDisk => FreezeAsync(member, time),
            FaultKind.LeaderMove => cluster.MoveLeaderAsync(fault.Member),
            _ => throw new ArgumentOutOfRangeException(nameof(fault), fault.Kind, "Machines have no such fault."),
        });
        if (!member.IsAlive)
        {
            member.Restart();
        }

        Task HoldAsync(ActiveFault active) => active.HealAfterAsync(Task.Delay(time));

        async Task FreezeAsync(SimMachine machine, TimeSpan lasts)
        {
            world.Note(machine.Name, $"{TraceLine.Fault}disk hangs for {fault.LastsMs} ms");
            var frozen = SimFaults.FreezeDisk(machine.Disk);
            await Task.Delay(lasts);
            frozen.Heal();
            if (fault.Kind == FaultKind.HangingDisk)
            {
                machine.Kill();
            }
        }
    }

    private async Task OperateAsync(FaultStep fault, ServeMember member)
    {
        switch (fault.Kind)
        {
            case FaultKind.Stop:
                await cluster.StopAsync(member);
                await Task.Delay(fault.LastsMs);
                member.Machine.Restart();
                break;
            case FaultKind.LostDirectory:
                await ExpectRefusalAsync("is started on an empty directory", process =>
                    member.ServeAsync(process, ("data-dir", "empty"), ("initial-cluster-state", "new")));
                break;
            case FaultKind.MistakenForce:
                await ExpectRefusalAsync("is started with --force-new-cluster", process =>
                    member.ServeAsync(process, ("force-new-cluster", "true")));
                break;
            default:
                await ReplaceAsync(member);
                break;
        }

        async Task ExpectRefusalAsync(string what, Func<MachineProcess, Task<int>> program)
        {
            var code = await member.InterruptAsync(what, program);
            if (code is null or ExitCodes.Success)
            {
                var outcome = code is null ? "goes on running" : $"exits with {code}";
                world.Fail(Law.Refused.Name, $"{member.Name} {what}, and {outcome}.");
            }
        }
    }

    private async Task ReplaceAsync(ServeMember member)
    {
        await member.StopAsync();
        world.Note($"{TraceLine.Fault}{member.Name} is removed, and added with an empty directory");
        var (other, url) = (cluster.Members.First(one => one != member), cluster.Flags.PeerUrlOf(member.Name));
        foreach (var isWanted in (bool[])[false, true])
        {
            await cluster.UntilAsync($"{member.Name} is {(isWanted ? "added" : "removed")}", async () =>
                await other.TryAsync<object>(async client =>
                {
                    var list = await client.ListMembersAsync(new() { Linearizable = true }, default);
                    return (isWanted, list.Members.FirstOrDefault(one => one.PeerURLs.Contains(url))) switch
                    {
                        (false, { } old) => await client.RemoveMemberAsync(old.ID, default),
                        (true, null) => await client.AddMemberAsync([url], isLearner: false, default),
                        _ => list,
                    };
                }) is not null);
        }

        member.Flags["data-dir"] += "+";
        member.Flags["initial-cluster-state"] = "existing";
        await Task.Delay(1000);
        await cluster.HealAsync();
    }

    private ActiveFault FailSyncs(SimMachine machine)
    {
        world.Note(machine.Name, $"{TraceLine.Fault}syncs fail");
        machine.Disk.Faults = new DiskFaults { FailSyncPercent = 100 };
        return new ActiveFault(() =>
        {
            world.Note(machine.Name, $"{TraceLine.Fault}syncs work again");
            machine.Disk.Faults = DiskFaults.None;
        });
    }

    private async Task FlapAsync(Route[] routes, TimeSpan time)
    {
        for (var i = 0; i < 4; i++)
        {
            await world.Faults.Block(routes).HealAfterAsync(Task.Delay(time / 8));
            await Task.Delay(time / 8);
        }
    }

    private static Task Once(Action fault)
    {
        fault();
        return Task.CompletedTask;
    }
}
