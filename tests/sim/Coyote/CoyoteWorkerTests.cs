using Vigil.Sim.Coyote;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;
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
        Assert.Equal(strategy == Strategy.CoyoteQLearning ? 0 : Executions, workers.OpenMost);
    }

    /// <summary>One engine keeps the maximum length itself, so it needs only that of its last iteration.</summary>
    [Theory]
    [InlineData(Strategy.CoyotePct)]
    [InlineData(Strategy.CoyoteFairPct)]
    [InlineData(Strategy.CoyoteDelayBounding)]
    public void Workers_adapt_to_the_length_of_executions_as_one_engine_does(Strategy strategy)
    {
        using var engine = new CoyoteEngine(strategy);
        using var firstEngine = new CoyoteEngine(strategy);
        var first = firstEngine.Run(seed: 1, CoyoteSearch.TypicalLength, chooser => Execute(chooser, seed: 1));
        var expected = new List<ulong> { first.Execution.Hash };
        var length = first.Length;
        for (var seed = 2UL; seed <= Taken; seed++)
        {
            var iteration = engine.Run(seed, length, chooser => Execute(chooser, seed));
            length = iteration.Length;
            Assert.NotEqual(0, length);
            expected.Add(iteration.Execution.Hash);
        }

        Assert.Equal(expected, Search(strategy, new EagerWorkers()).Hashes);
    }

    private static (List<ulong> Hashes, List<string> Statistics) Search(Strategy strategy, IWorkers workers)
    {
        var hashes = new List<ulong>();
        var statistics = new List<string>();
        var loop = new SearchLoop(strategy, Seed: 1, Executions, TimeProvider.System)
        {
            Workers = workers,
            Engine = CoyoteSearch.For(strategy, report => statistics.AddRange(report.Lines)),
        };
        loop.Run(
            (chooser, seed, _) => Execute(chooser, seed),
            (report, _) =>
            {
                hashes.Add(report.Hash);
                return hashes.Count < Taken;
            });
        return (hashes, statistics);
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
