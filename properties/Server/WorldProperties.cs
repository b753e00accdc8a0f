using Vigil.Server.Hosting.Gateway;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties.Server;

/// <summary>The workloads of the sweeps as tests of the library that users get.</summary>
public sealed class WorldProperties
{
    private static readonly WorkloadProfile Server = WorkloadProfiles.Server.Densely();
    private static readonly WorkloadProfile Clusters = WorkloadProfiles.Clusters.Densely();
    private static readonly WorkloadProfile Checkpoints = WorkloadProfiles.Clusters.With(Feature.Checkpoints, 100);

    [Fact]
    [Trait("Category", "Slow")]
    public void A_server_and_its_clients_leave_no_exception_unobserved() =>
        Simulation.Check(static world => Execution.RunAsync(world, Server), Budget.For(500));

    [Fact]
    [Trait("Category", "Long")]
    public void A_cluster_and_its_clients_leave_no_exception_unobserved() =>
        Simulation.Check(static world => Execution.RunAsync(world, Clusters), Budget.For(200));

    [Fact]
    [Trait("Category", "Long")]
    public void Leases_with_checkpoints_never_end_early() =>
        Simulation.Check(static world => Execution.RunAsync(world, Checkpoints), Budget.For(150));

    /// <summary>A new method of the API fails this test until a simulation calls it.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Every_method_of_the_API_is_called_in_a_simulation()
    {
        Func<SimWorld, Task>[] tests =
            [static world => Execution.RunAsync(world, Clusters), UserTest.RunAsync, LockTest.RunAsync];
        var uncalled = new SortedSet<string>(Routes.All.Values, StringComparer.Ordinal);
        for (var seed = 0; seed < 300 && uncalled.Count > 0; seed++)
        {
            var story = new TraceRecorder();
            var test = tests[seed % tests.Length];
            TestExecution.Run(test, new RandomWalk((ulong)seed), TestBounds.Of(VigilCluster.Options), story);
            uncalled.ExceptWith(story.Messages.Messages.Select(static message => message.Method));
        }

        Assert.True(uncalled.Count == 0, $"No simulation calls {string.Join(", ", uncalled)}.");
    }
}
