using Grpc.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// The checks that run once all faults are healed: how a client shares its watches, and how servers respond.
/// </summary>
internal sealed class Probing(
    WorldOptions world,
    SimCluster servers,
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

        if (servers.HasMembers)
        {
            var member = servers.Members.First(host => host.Name == name && host.IsRunning);
            await new HostilePeer(servers, network, history, process).SendAllAsync(member, CancellationToken.None);
            await CutOffAsync(member, server, process);
            await new StopProbe(server, calls).RunAsync(member);
        }
    }

    /// <summary>Cuts a member off from the others if they can do without it.</summary>
    private async Task CutOffAsync(MemberHost member, CallInvoker server, SimProcess process)
    {
        if (member.Node is not { Counted.Conf.Voters.Count: >= 3 })
        {
            return;
        }

        using var probe = await LeaderlessProbe.BeginAsync(server, process.Clock);
        foreach (var other in servers.Members.Where(other => other != member))
        {
            network.SetBlocked(member.Name, other.Name, isBlocked: true);
            network.SetBlocked(other.Name, member.Name, isBlocked: true);
        }

        await probe.CheckAsync(headers => new ExpectedCalls(member.Name, process.Clock, headers, fail));
        network.Heal();
    }

    private List<string> Serving() =>
    [
        .. servers.Servers.Where(static one => one is { IsRunning: true } and not MemberHost { IsLeaving: true })
            .Select(static one => one.Name),
    ];
}
