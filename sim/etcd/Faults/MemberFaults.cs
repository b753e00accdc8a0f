using Vigil.Seams;

namespace Vigil.Sim.Etcd;

/// <summary>The faults of members. Only <see cref="EtcdFaults.QuorumLoss"/> affects two members at a time.</summary>
internal sealed class MemberFaults(FaultContext context)
{
    /// <summary>The longest wait for the next request of a client that polls or backs off.</summary>
    private static readonly TimeSpan MaxClientDelay = TimeSpan.FromSeconds(15);

    /// <summary>The time after which a member has noticed that it has no leader.</summary>
    private static readonly TimeSpan ElectionTime = TimeSpan.FromSeconds(4);

    private EtcdServers Servers => context.Servers;

    /// <summary>Injects a fault, relative to the member that serves a client.</summary>
    /// <param name="kind">The fault.</param>
    /// <param name="client">The client.</param>
    /// <param name="site">The beginning of the sites of the fault's choices.</param>
    /// <param name="serving">The member; null for the member of the client's watch or last call.</param>
    public async Task RunAsync(EtcdFaults kind, ClientView client, string site, string? serving = null)
    {
        await Servers.RejoinAsync();
        var leader = Servers.Leader;
        serving ??= client.WatchedMembers.LastOrDefault() ?? client.LastMember ?? Servers.Names[0];
        var followers = Servers.Names.Where(member => member != leader).ToList();
        await (kind switch
        {
            EtcdFaults.Restart => RestartAsync(serving, site),
            EtcdFaults.QuorumLoss => LoseQuorumAsync(context.Choose($"{site}.survivor", Servers.Names), site),
            EtcdFaults.Restore => RestoreAsync(site),
            EtcdFaults.NoSpace => FillAsync(site),
            EtcdFaults.LeaderChange => MoveLeaderAsync(context.Choose($"{site}.member", followers), site),
            EtcdFaults.LaggingMember => LagAsync(followers.First(member => member != serving), client, site),
            EtcdFaults.PartitionedMember => PartitionAsync(serving, site),
            EtcdFaults.FrozenMember => FreezeAsync(serving, site),
            _ => throw Invariant.Unreachable("The fault doesn't apply to a member."),
        });

        await Servers.WaitForLeaderAsync();
        if (Servers.Leader != leader)
        {
            context.Calls.Record(Situation.LeaderChanged);
        }
    }

    private async Task RestartAsync(string member, string site)
    {
        context.Log(member, "killed");
        var refusals = context.Calls.Clients.Select(client => context.Refuse(client, member)).ToList();
        await Servers.Kill(member).HealAfterAsync(context.OutageAsync(site));
        context.World.Log(member, "starts again");
        context.Calls.Record(Situation.MemberRestarted);

        // The writer reconnects before the clients do.
        await context.WriteSomeAsync(site);
        refusals.ForEach(static refusal => refusal.Heal());
    }

    private async Task LoseQuorumAsync(string survivor, string site)
    {
        var killed = Servers.Names.Except([survivor]).ToList();
        context.Log(survivor, $"loses its quorum: {string.Join(" and ", killed)} are killed");
        var faults = killed.ConvertAll(Servers.Kill);
        await context.World.Delay(ElectionTime);
        await context.OutageAsync(site);
        faults.ForEach(static fault => fault.Heal());
        context.World.Log(survivor, "its peers start again");
        await context.WriteSomeAsync(site);
    }

    private async Task RestoreAsync(string site)
    {
        var (member, revision, restore) = (Servers.Names[0], Servers.History.Revision, Servers.BackUp());
        await context.WriteSomeAsync(site);
        await context.World.Delay(FaultContext.Moment);
        context.Log(member, $"restored from a backup of revision {revision}");
        var refusals = context.Calls.Clients.Select(one => context.Refuse(one, member)).ToList();
        var down = Servers.Kill(member);
        restore();
        await down.HealAfterAsync(context.OutageAsync(site));
        refusals.ForEach(static refusal => refusal.Heal());
        context.World.Log(member, "starts again");
    }

    private async Task FillAsync(string site)
    {
        context.Log(StoreHistory.TraceName, "raises the NOSPACE alarm");
        await Servers.SetNoSpaceAsync(isRaised: true);
        await context.OutageAsync(site);
        await Servers.SetNoSpaceAsync(isRaised: false);
        context.World.Log(StoreHistory.TraceName, "the alarm is disarmed");
        await context.WriteSomeAsync(site);
    }

    private async Task MoveLeaderAsync(string target, string site)
    {
        context.Log(target, "takes over the leadership");
        await Servers.MoveLeaderAsync(target);
        await context.WriteSomeAsync(site);
    }

    private async Task LagAsync(string member, ClientView client, string site)
    {
        context.Log(member, "falls behind its peers");
        Servers.Isolate(member);
        await context.WriteSomeAsync(site);
        var written = Servers.History.Revision;
        await context.WaitAsync(() => client.HighestRevision >= written, MaxClientDelay);
        await context.World.Delay(FaultContext.Moment);

        context.Log(client.Name, $"can connect only to {member}");
        var refusal = context.Refuse(client, [.. Servers.Names.Except([member])]);
        await context.WaitAsync(() => client.LastMember == member, MaxClientDelay);
        await refusal.HealAfterAsync(context.OutageAsync(site));
        context.World.Log(client.Name, "can connect to all members again");
        await Servers.RejoinAsync();
    }

    private async Task FreezeAsync(string member, string site)
    {
        context.Log(member, "frozen: its process hangs, but its machine responds to TCP");
        Servers.Freeze(member);
        if (Servers.Names.Count == 1)
        {
            await context.OutageAsync(site);
            await Servers.RejoinAsync();
        }

        await context.WriteSomeAsync(site);
    }

    private async Task PartitionAsync(string member, string site)
    {
        context.Log(member, "partitioned from its peers");
        Servers.Isolate(member);
        context.Calls.Record(Situation.MemberPartitioned);
        await context.WriteSomeAsync(site);
    }
}
