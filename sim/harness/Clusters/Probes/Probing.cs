using Grpc.Core;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Network;
using Vigil.Sim.Engine.Scheduling;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Clients;
using Vigil.Sim.Harness.Clusters.Peers;
using Vigil.Sim.Harness.Clusters.Servers;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Clusters.Probes;

/// <summary>
/// The checks that run once all faults are healed: how a client shares its watches, and how servers respond.
/// </summary>
internal sealed class Probing(
    WorldOptions world,
    IServers servers,
    SimNetwork network,
    HistoryRecorder history,
    ChoiceStream choices,
    Action<Law, string> fail)
{
    /// <summary>Runs all checks.</summary>
    /// <param name="client">A client that is not used for anything else.</param>
    /// <param name="options">The client's options.</param>
    public async Task RunAsync(SimClient client, Client.VigilClientOptions options)
    {
        var process = client.Process;
        var serving = Serving();
        var draw = new WorkloadRandom(choices, ChoiceKind.Entropy);
        var name = draw.OneOf("probed", serving);
        var server = network.Connect(process, name);
        var calls = new ExpectedCalls(name, process.Clock, headers: null, fail);
        if (world.QuotaBytes > 0)
        {
            await new QuotaProbe(world.QuotaBytes, process.Clock, fail).RunAsync(
                server, calls, [.. serving.Select(other => (CallInvoker)network.Connect(process, other))]);
            return;
        }

        await new AlarmProbe(server, calls).RunAsync();

        // The probe counts streams, and a client that takes turns opens some at members that are gone.
        if (world is { Merges: true, GivesUpAfter: 0 } && !world.Tuning.HasFlag(Tuning.RoundRobin))
        {
            await new SharingProbe(choices, process.Clock, options, fail).RunAsync(client);
        }

        if (servers is ClusterHost cluster)
        {
            var member = cluster.Members.First(host => host.Name == name && host.IsRunning);
            await new HostilePeer(cluster, network, history, process).SendAllAsync(member, CancellationToken.None);
            await CutOffAsync(cluster, member, server, process);
            await new StopProbe(server, calls).RunAsync(member);
        }
    }

    /// <summary>Cuts a member off from the others if they can do without it.</summary>
    private async Task CutOffAsync(ClusterHost cluster, MemberHost member, CallInvoker server, SimProcess process)
    {
        if (member.Node is not { Counted.Conf.Voters.Count: >= 3 })
        {
            return;
        }

        using var probe = await LeaderlessProbe.BeginAsync(server, process.Clock);
        foreach (var other in cluster.Members.Where(other => other != member))
        {
            network.SetBlocked(member.Name, other.Name, isBlocked: true);
            network.SetBlocked(other.Name, member.Name, isBlocked: true);
        }

        await probe.CheckAsync(headers => new ExpectedCalls(member.Name, process.Clock, headers, fail));
        network.Heal();
    }

    private List<string> Serving() => servers is ClusterHost cluster
        ? [.. cluster.Members.Where(member => member is { IsRunning: true, IsLeaving: false }).Select(
            member => member.Name)]
        : [.. servers.Names];
}
