using Grpc.Core;
using Vigil.Replica;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Takes members away and brings them back, such that a majority of the voters is left.</summary>
internal sealed class Outages(ModeledCluster cluster, ModeledLeases leases)
{
    /// <summary>The faults that take a member away, with their text in the trace.</summary>
    private static readonly (FaultKind Kind, string Description)[] Causes =
    [
        (FaultKind.PeerPartition, "is cut off"),
        (FaultKind.Restart, "is killed"),
        (FaultKind.SilentRestart, "loses power"),
        (FaultKind.Stop, "is stopped"),
    ];

    /// <summary>Kills a member, stops it or cuts it off.</summary>
    public Task LeaveAsync()
    {
        var member = DrawLeaving();
        return CanLack(member) ? LeaveAsync(member) : RestartAsync();
    }

    /// <summary>Brings a member back, perhaps while another one leaves.</summary>
    public async Task ReturnAsync()
    {
        if (cluster.Members.FindAll(CanReturn) is not [_, ..] absent)
        {
            return;
        }

        var member = cluster.Draw.OneOf("returning", absent);
        var leaving = DrawLeaving();
        Return(member);
        if (cluster.Draw.Chance("another leaves", 40) && CanLack(leaving) && Finds(member, without: leaving))
        {
            await LeaveAsync(leaving);
        }
    }

    /// <summary>Takes a member away for a while, even if the others are no majority meanwhile.</summary>
    public async Task RestartAsync()
    {
        var member = DrawLeaving();
        await LeaveAsync(member);
        await cluster.World.Delay(TimeSpan.FromSeconds(cluster.Draw.OneOf("absent for", [0, 1, 7])));
        Return(member);
    }

    /// <summary>Brings all members back, and gives those up that know none of the others.</summary>
    public void ReturnAll()
    {
        cluster.Members.FindAll(CanReturn).ForEach(Return);
        foreach (var stranded in cluster.Members.Where(static one => one.AbsentSince is not null))
        {
            stranded.Host?.Retire();
        }
    }

    private static async Task<bool> HandOverAsync(ClusterNode node)
    {
        try
        {
            return await node.HandOverAsync(CancellationToken.None);
        }
        catch (RpcException)
        {
            return false;
        }
    }

    private ModeledMember DrawLeaving() => cluster.Draw.Chance("leader leaves", 50) && cluster.Leader is { } leader
        ? leader
        : cluster.Draw.OneOf("leaving", cluster.Present);

    private bool CanLack(ModeledMember member) =>
        ModeledCluster.IsMajority(cluster.Voters, one => one.IsPresent && one != member);

    private bool CanReturn(ModeledMember member) => member.AbsentSince is not null && Finds(member, without: null);

    /// <summary>A member accepts messages from one that it does not know only if a known one confirms it.</summary>
    private bool Finds(ModeledMember member, ModeledMember? without) => cluster.Present.Exists(
        one => one != member && one != without && one.Host is { } other && member.Host?.Knows(other) == true);

    private async Task LeaveAsync(ModeledMember member)
    {
        if (member.Host is not { Node: { } node } host)
        {
            return;
        }

        var (kind, description) = cluster.Draw.OneOf("outage", Causes);
        cluster.Log($"{member.Name} {description}");
        if (kind == FaultKind.Stop)
        {
            var leads = cluster.Leader == member;
            var others = cluster.Voters.FindAll(voter => voter != member);
            var isHandedOver = false;
            await host.Process.Spawn("hand over", async () => isHandedOver = await HandOverAsync(node));
            var hasSuccessor = others.Count > 0 && others.TrueForAll(static voter => voter.IsPresent);
            var mustHandOver = leads && hasSuccessor && cluster.IsConnected;
            cluster.Require(
                isHandedOver || !mustHandOver,
                Law.Available,
                $"{member.Name} stops without handing its leadership over");
            if (leads && others.Count == 0)
            {
                leases.NoteCheckpoint();
            }

            await host.StopAsync();
        }

        if (kind != FaultKind.PeerPartition)
        {
            host.Kill(isSilent: kind == FaultKind.SilentRestart);
        }

        member.AbsentSince = cluster.Now;
        cluster.Rewire();
    }

    private void Return(ModeledMember member)
    {
        if (member.Host is { IsRunning: false } && cluster.Draw.Chance("upgrades", 50))
        {
            member.Version = Versions.Known + 1;
        }

        if (member.Host is { IsRunning: false } host && cluster.Draw.Chance("other client URL", 20))
        {
            host.Identity = host.Identity with { ClientUrls = [$"http://{host.Name}:{1 + cluster.Elections.Count}"] };
        }

        cluster.Log($"{member.Name} returns, with a build for version {member.Version}");
        (member.AbsentSince, member.PresentSince) = (null, cluster.Now);
        member.Host?.Start();
        cluster.Rewire();
    }
}
