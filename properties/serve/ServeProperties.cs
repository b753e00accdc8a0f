using Vigil.Sim.Control;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using Vigil.Simulation.Xunit;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Serve;

/// <summary>Three times <c>vigil serve</c>, from its <c>Main</c>, with Kestrel, files and the real client.</summary>
/// <remarks>Threads switch only where they wait, since the recorder of the history is not thread-safe.</remarks>
public sealed class ServeProperties(ITestOutputHelper output)
{
    [Simulated(Escalates = false, Executions = 3)]
    [Trait("Category", "Slow")]
    public Task Every_property_holds(SimWorld world) => ServeExecution.RunAsync(world);

    /// <summary>Unlike the faults of a workload, these faults can take a majority of the members down.</summary>
    [Simulated(Escalates = false, Executions = 100, Seconds = 1800)]
    [Trait("Category", "Long")]
    public Task Every_property_holds_under_all_fault_patterns(SimWorld world) => ServeExecution.RunAsync(
        world,
        new DisturbanceOptions
        {
            Kinds = Enum.GetValues<Disturbances>().Aggregate(static (all, kind) => all | kind),
            Patterns = FaultPatterns.All,
            FaultsMax = 4,
            QuietMax = TimeSpan.FromSeconds(2),
        });

    /// <summary>Slow links widen the time in which a leader has not heard from anybody since its last count.</summary>
    [Simulated(Escalates = false, Executions = 1)]
    [Trait("Category", "Long")]
    public async Task A_leader_hands_over_whenever_it_is_stopped(SimWorld world)
    {
        var cluster = new ServeCluster(world, new WorldOptions());
        foreach (var (from, to) in world.Machines.SelectMany(_ => world.Machines, static (one, other) => (one, other)))
        {
            world.Slow(from.Name, to.Name, TimeSpan.FromMilliseconds(100));
        }

        for (var stop = 0; stop < 12; stop++)
        {
            await cluster.HealAsync();
            await Task.Delay(world.Choose("serve.stop", 3000));
            await cluster.StopAsync(await cluster.FindLeaderAsync() ?? cluster.Members[0]);
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_long_search_reaches_most_of_Hosting()
    {
        var lines = await HostingLines.SearchAsync(
            new ScheduleOptions { Escalates = false, Executions = 150 }, nameof(A_long_search_reaches_most_of_Hosting));

        var reached = lines.Count(static line => line.IsReached);
        output.WriteLine($"{reached} of {lines.Count} lines are reached. Not reached:");
        foreach (var (file, count) in lines.Where(static line => !line.IsReached).CountBy(static line => line.File)
            .OrderByDescending(static one => one.Value))
        {
            output.WriteLine($"{count,4} {file}");
        }

        Assert.InRange(100.0 * reached / lines.Count, 70, 100);
    }
}
