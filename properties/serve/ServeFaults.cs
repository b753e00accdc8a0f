using Vigil.Cli;
using Vigil.Sim.Engine.Disk;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Workloads.Faults;
using Vigil.Sim.Testing;

namespace Vigil.Properties.Serve;

/// <summary>Injects the faults of a sweep's workload into machines, and does what operators do.</summary>
internal sealed class ServeFaults(SimWorld world, ServeCluster cluster, IReadOnlyList<SimMachine> clients)
{
    /// <summary>What an operator does, who waits for a healthy cluster first.</summary>
    private static readonly FaultKind[] OfOperators =
        [FaultKind.Stop, FaultKind.MemberReturn, FaultKind.Downgrade, FaultKind.LostDirectory, FaultKind.MistakenForce];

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
        var inward = others.ConvertAll(one => (From: one.Name, To: member.Name));
        var outward = others.ConvertAll(one => (From: member.Name, To: one.Name));
        List<(string From, string To)> both = [.. inward, .. outward];
        await (fault.Kind switch
        {
            FaultKind.Reset or FaultKind.PeerReset => Once(() => inward.ForEach(one => world.Reset(one.From, one.To))),
            FaultKind.Partition or FaultKind.PeerPartition => BlockAsync(both, time),
            FaultKind.BlockRequests or FaultKind.PeerDeaf => BlockAsync(inward, time),
            FaultKind.BlockResponses or FaultKind.PeerMute => BlockAsync(outward, time),
            FaultKind.Flapping => FlapAsync(both, time),
            FaultKind.SlowLink or FaultKind.SlowPeer => DuringAsync(
                time, isOn => both.ForEach(one => world.Slow(one.From, one.To, isOn ? time / 8 : default))),
            FaultKind.Restart => Once(() => member.Restart()),
            FaultKind.SilentRestart => Once(member.CutPower),
            FaultKind.PowerCut => Once(() => all.ForEach(static one => one.CutPower())),
            FaultKind.Pause => DuringAsync(time, isOn => (isOn ? (Action)process.Pause : process.Resume)()),
            FaultKind.ClockJump => Once(() => process.JumpClock(time)),
            FaultKind.SlowDisk => DuringAsync(time, isOn => member.SlowDisk(isOn ? time / 8 : default)),
            FaultKind.FullDisk => DuringAsync(time, isOn => member.LimitDisk(isOn ? 0 : null)),
            FaultKind.FailingDisk => DuringAsync(time, isOn =>
            {
                world.Note(member.Name, $"{TraceLine.Fault}syncs {(isOn ? "fail" : "work again")}");
                member.Disk.Faults = isOn ? new DiskFaults { FailSyncPercent = 100 } : DiskFaults.None;
            }),
            FaultKind.FrozenDisk or FaultKind.HangingDisk => FreezeAsync(member, time),
            FaultKind.LeaderMove => cluster.MoveLeaderAsync(fault.Member),
            _ => throw new ArgumentOutOfRangeException(nameof(fault), fault.Kind, "Machines have no such fault."),
        });
        if (!member.IsAlive)
        {
            member.Restart();
        }

        async Task FreezeAsync(SimMachine machine, TimeSpan lasts)
        {
            world.Note(machine.Name, $"{TraceLine.Fault}disk hangs for {fault.LastsMs} ms");
            var thaw = machine.Disk.Freeze();
            await Task.Delay(lasts);
            thaw();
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
            case FaultKind.Downgrade:
                await ExpectAsync(succeeds: true, "is converted to format 1", process =>
                    ServeMember.VigilAsync(process, "downgrade", "data-dir", member.Flags["data-dir"]));
                break;
            case FaultKind.LostDirectory:
                await ExpectAsync(succeeds: false, "is started on an empty directory", process =>
                    member.ServeAsync(process, ("data-dir", "empty"), ("initial-cluster-state", "new")));
                break;
            case FaultKind.MistakenForce:
                await ExpectAsync(succeeds: false, "is started with --force-new-cluster", process =>
                    member.ServeAsync(process, ("force-new-cluster", "true")));
                break;
            default:
                await ReplaceAsync(member);
                break;
        }

        async Task ExpectAsync(bool succeeds, string what, Func<MachineProcess, Task<int>> program)
        {
            var code = await member.InterruptAsync(what, program);
            if (code is null || code == ExitCodes.Success != succeeds)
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

    private async Task BlockAsync(List<(string From, string To)> links, TimeSpan time)
    {
        links.ForEach(link => world.Block(link.From, link.To));
        await Task.Delay(time);
        links.ForEach(link => world.Unblock(link.From, link.To));
    }

    private async Task FlapAsync(List<(string From, string To)> links, TimeSpan time)
    {
        for (var i = 0; i < 4; i++)
        {
            await BlockAsync(links, time / 8);
            await Task.Delay(time / 8);
        }
    }

    private static async Task DuringAsync(TimeSpan time, Action<bool> set)
    {
        set(true);
        await Task.Delay(time);
        set(false);
    }

    private static Task Once(Action fault)
    {
        fault();
        return Task.CompletedTask;
    }
}
