using Vigil.Sim.Coyote;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Tests.Sim.Workers;
using Xunit;

namespace Vigil.Tests.Sim.Coyote;

/// <summary>A search under Coyote uses its workers, and its results don't depend on them.</summary>
[Trait("Category", "Slow")]
public sealed class CoyoteWorkerTests
{
    private const int Executions = 20;

    /// <summary>The search stops after this many executions, while workers have already begun later ones.</summary>
    private const int Taken = 15;

    public static TheoryData<Strategy> Strategies => [.. Searches.OfCoyote];

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Executions_and_statistics_are_the_same_with_any_workers(Strategy strategy)
    {
        var expected = Search(strategy, OneWorker.Instance);
        foreach (var workers in new[] { ThreadWorkers.Of(3), new EagerWorkers() })
        {
            var actual = Search(strategy, workers);
            Assert.Equal(expected.Hashes, actual.Hashes);
            Assert.Equal(expected.Statistics, actual.Statistics);
        }
    }

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Only_Q_learning_runs_one_execution_at_a_time(Strategy strategy)
    {
        var workers = new EagerWorkers();
        Search(strategy, workers);
        Assert.Equal(strategy == Strategy.CoyoteQLearning, workers.OpenMost == 1);
    }

    /// <summary>With an estimate of 1, all priority changes and delays would be at the first decision.</summary>
    [Theory]
    [InlineData(Strategy.CoyotePct)]
    [InlineData(Strategy.CoyoteFairPct)]
    [InlineData(Strategy.CoyoteDelayBounding)]
    public void Later_executions_use_measured_lengths_instead_of_the_estimate(Strategy strategy)
    {
        var (switches, longest) = (0, 0);
        var options = new SimulationOptions { CreateSearch = () => new CoyoteSearch(strategy, estimatedLength: 1) };
        Simulation.Search(options with { Executions = Executions }, async world =>
        {
            var last = ' ';
            switches = 0;
            await Task.WhenAll("abc".Select(name => world.Start($"{name}", async _ =>
            {
                for (var i = 0; i < 30; i++)
                {
                    (switches, last) = (switches + (last == name ? 0 : 1), name);
                    await Task.Yield();
                }
            }).Completion));
            longest = Math.Max(longest, switches);
        }).ThrowIfFailed();
        Assert.InRange(longest, 6, 14);
    }

    private static (List<ulong> Hashes, IReadOnlyList<string> Statistics) Search(Strategy strategy, IWorkers workers)
    {
        var hashes = new List<ulong>();
        var search = new CoyoteSearch(strategy);
        var loop = new SearchLoop(strategy, Seed: 1, Executions, TimeProvider.System)
        {
            Workers = workers,
            Search = search,
        };
        loop.Run(
            (chooser, seed, _) => Execute(chooser, seed),
            (report, _) =>
            {
                hashes.Add(report.Hash);
                return hashes.Count < Taken;
            });
        return (hashes, search.Report.Lines);
    }

    /// <summary>Runs three processes whose number of steps varies with the seed.</summary>
    private static TestReport Execute(IChooser chooser, ulong seed)
    {
        return TestExecution.Run(StartAll, chooser, TestBounds.Of(new SimulationOptions()), seed: seed);

        Task StartAll(SimWorld world) =>
            Task.WhenAll("abc".Select(name => world.Start($"{name}", _ => YieldAsync()).Completion));

        async Task YieldAsync()
        {
            for (var i = 0UL; i < 3 + (seed * 3 % 7); i++)
            {
                await Task.Yield();
            }
        }
    }
}
