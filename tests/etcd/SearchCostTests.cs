using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A search doesn't keep ended executions in memory, and doesn't aim twice at one situation.</summary>
public sealed class SearchCostTests
{
    private const int Executions = 8;

    private static readonly EtcdTest Collects = Cases.Of<Subjects>(nameof(Subjects.CollectsInLastExecution));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task One_collection_frees_the_ended_executions() =>
        Assert.Equal((Executions, null), await Collects.FindAsync(onMachines: false, seed: 1, Executions));

    /// <remarks>After a failure, the search would start again with fresh static fields, and pass.</remarks>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task No_finalizer_keeps_the_ended_executions_on_machines()
    {
        var tests = await ControlledTests.OpenAsync(typeof(Cases).Assembly.Location, lists: false);
        var result = await tests.SearchAsync(
            Collects.Name, new() { GivenExecutions = Executions, Escalates = false, ShrinkTime = TimeSpan.Zero });
        Assert.Equal((Executions, null, null), (result.Executions, result.Failure?.Message, result.Restart));
    }

    [Fact]
    public void The_check_of_a_watch_is_one_call()
    {
        var calls = RecordCalls(Watch);
        Assert.Contains("before count c/", calls);
        Assert.DoesNotContain("before Status", calls);
    }

    [Fact]
    public void The_status_request_of_a_watching_program_is_a_separate_call() => Assert.Contains(
        "before Status",
        RecordCalls(static async app =>
        {
            var watching = Watch(app);
            await Task.Delay(TimeSpan.FromSeconds(1), app.Clock);
            await new Maintenance.MaintenanceClient(app.Invoker).StatusAsync(new StatusRequest());
            await watching;
        }));

    private static async Task Watch(EtcdApp app)
    {
        await foreach (var response in app.Client.WatchAsync(ClientWatchOptions.For(KeySelector.Prefix("c/")), default))
        {
            Assert.NotNull(response.Header);
        }
    }

    /// <summary>Returns the calls of the first execution, which has no faults.</summary>
    private static List<string> RecordCalls(Func<EtcdApp, Task> main)
    {
        List<string> calls = [];
        var result = Simulation.Search(new SimulationOptions { Executions = 1 }, async world =>
        {
            var etcd = await SimEtcd.StartAsync(world);
            etcd.StartClient("app", main);
            await etcd.RunAsync();
            calls.AddRange(world.Aiming?.Recorded.Calls.Keys ?? []);
        });
        Assert.Null(result.Failure?.Message);
        return calls;
    }

    internal sealed class Subjects
    {
        private static readonly List<WeakReference> Worlds = [];

        [EtcdProperty(Faults = EtcdFaults.Disconnect)]
        public async Task CollectsInLastExecution(SimEtcd etcd)
        {
            etcd.StartClient("app", Watch);
            await etcd.RunAsync();
            Worlds.Add(new WeakReference(etcd.World, trackResurrection: true));
            if (Worlds.Count == Executions)
            {
                // Caches can keep the first executions, and the search still has the last one.
                GC.Collect();
                Assert.DoesNotContain(Worlds[2..^2], static world => world.IsAlive);
            }
        }
    }
}
