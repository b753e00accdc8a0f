using Vigil.Cli;
using Vigil.Sim.Testing;
using Vigil.Simulation.Xunit;
using Xunit;

namespace Vigil.Properties.Serve;

/// <summary>A member that responds within the documented timeout is not treated as lost.</summary>
/// <remarks>The members use TLS, because the handshake makes a connection wait for the other process.</remarks>
[Trait("Category", "Long")]
public sealed class SlowPeerProperties
{
    private static readonly string[] Founders = ["a", "b"];

    [Simulated(Escalates = false, Executions = 3)]
    public async Task A_member_joins_a_cluster_that_responds_late(SimWorld world)
    {
        var founder = world.Start("a", process => ServeAsync(process, "a", ["a"]));
        await RequireSuccessAsync(world, "a", "member", "add", "b", "--learner", "--peer-urls=https://b:2380");

        founder.Pause();
        world.Start("b", process => ServeAsync(process, "b", ["a", "b"], "--initial-cluster-state=existing"));
        await Task.Delay(ChoosePause(world));
        founder.Resume();

        await RequireSuccessAsync(world, "b", "get", "key", "--consistency=s");
    }

    [Simulated(Escalates = false, Executions = 3)]
    public async Task A_new_cluster_is_not_forced_while_a_majority_responds_late(SimWorld world)
    {
        string[] flags = [];
        int? exitCode = null;
        var forced = world.Start("a", async process => { exitCode = await ServeAsync(process, "a", Founders, flags); });
        var other = world.Start("b", process => ServeAsync(process, "b", Founders));
        await RequireSuccessAsync(world, "a", "put", "key", "value");

        other.Pause();
        flags = ["--force-new-cluster"];
        forced.Restart();
        await Task.Delay(ChoosePause(world));
        other.Resume();
        await Task.Delay(TimeSpan.FromSeconds(5));
        Assert.Equal(ExitCodes.Error, exitCode);

        flags = [];
        forced.Restart();
        await RequireSuccessAsync(world, "b", "put", "key", "value");
    }

    [Simulated(Escalates = false, Executions = 3)]
    public async Task Distant_members_connect_if_the_election_timeout_allows_for_the_latency(SimWorld world)
    {
        string[] timing = ["--heartbeat-interval=1000", "--election-timeout=10000"];
        foreach (var name in Founders)
        {
            world.Start(name, process => ServeAsync(process, name, Founders, timing));
        }

        var latency = TimeSpan.FromMilliseconds(300 + world.Choose("latency", 300));
        world.Slow("a", "b", latency);
        world.Slow("b", "a", latency);
        await Task.Delay(TimeSpan.FromMinutes(1));

        await RequireSuccessAsync(world, "a", "put", "key", "value");
    }

    /// <summary>Chooses a pause that is shorter than the 10 seconds that a starting member waits.</summary>
    private static TimeSpan ChoosePause(SimWorld world) => TimeSpan.FromSeconds(3 + world.Choose("pause", 6));

    private static Task<int> ServeAsync(MachineProcess process, string name, string[] members, params string[] flags) =>
        ServeMember.VigilAsync(
            process,
            [
                "serve", $"--name={name}", "--data-dir=data", "--peer-auto-tls", "--peer-allow-unauthenticated",
                "--listen-client-urls=http://0.0.0.0:2379", $"--advertise-client-urls=http://{name}:2379",
                "--listen-peer-urls=https://0.0.0.0:2380", $"--initial-advertise-peer-urls=https://{name}:2380",
                $"--initial-cluster={string.Join(',', members.Select(member => $"{member}=https://{member}:2380"))}",
                .. flags,
            ]);

    /// <summary>Lets the cluster settle, and then runs a <c>vigil</c> command against a member.</summary>
    private static async Task RequireSuccessAsync(SimWorld world, string member, params string[] command)
    {
        await Task.Delay(TimeSpan.FromSeconds(15));
        string[] arguments = [$"--endpoints=http://{member}:2379", "--command-timeout=30s", .. command];
        await world.Start(
            $"client-of-{member}",
            async process => Assert.Equal(ExitCodes.Success, await ServeMember.VigilAsync(process, arguments)))
            .Completion;
    }
}
