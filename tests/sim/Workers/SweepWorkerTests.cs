using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Workers;

/// <summary>The result of a sweep doesn't depend on the number of workers.</summary>
public sealed class SweepWorkerTests
{
    [Theory]
    [InlineData(Strategy.Random, 5)]
    [InlineData(Strategy.QLearning, 2)]
    [InlineData(Strategy.Portfolio, 2)]
    [Trait("Category", "Slow")]
    public void A_sweep_has_the_same_result_with_several_workers(Strategy strategy, int count)
    {
        var search = SuiteSearch.Of(new(SuiteCatalog.Server), 60, strategy, seed: 77) with { CheckEvery = 7 };
        Assert.Equal(Words(search, 1), Words(search, count));
    }

    [Theory]
    [InlineData(Strategy.Random, 2)]
    [InlineData(Strategy.Pos, 2)]
    [InlineData(Strategy.Pct3, 2)]
    [InlineData(Strategy.FairPct3, 3)]
    [InlineData(Strategy.Urw, 3)]
    [InlineData(Strategy.Surw, 2)]
    [InlineData(Strategy.Delay2, 5)]
    [InlineData(Strategy.Mutation, 3)]
    [Trait("Category", "Long")]
    public void A_sweep_has_the_same_result_with_each_strategy(Strategy strategy, int count) =>
        A_sweep_has_the_same_result_with_several_workers(strategy, count);

    [Theory]
    [InlineData(Strategy.Random)]
    [InlineData(Strategy.Pct3)]
    [InlineData(Strategy.Urw)]
    [InlineData(Strategy.Mutation)]
    [Trait("Category", "Long")]
    public void A_Raft_sweep_has_the_same_result_with_several_workers(Strategy strategy) => CheckRaft("", strategy);

    /// <summary>Compares one worker with two, with a deliberate bug or without.</summary>
    internal static void CheckRaft(string mutant, Strategy strategy)
    {
        var found = DeliberateBugs.CaseOf(mutant, SuiteCatalog.Raft);
        var alone = Run(OneWorker.Instance);
        Assert.Equal(alone, Run(ThreadWorkers.Of(2)));

        List<ulong> Run(IWorkers workers)
        {
            var (hashes, progress) = (new List<ulong>(), new List<int>());
            var loop = new SearchLoop(strategy, 1, found is null ? 200 : 3_000, TimeProvider.System)
            {
                Workers = workers,
                OnProgress = progress.Add,
            };
            var search = new SuiteSearch(found?.Setup ?? new Setup(SuiteCatalog.Raft), loop);
            var result = search.Run(run => hashes.Add(run.Hash));
            Assert.Equal(found is null, result.Failure is null);
            Assert.Equal(Enumerable.Range(1, result.Executions), progress);
            return hashes;
        }
    }

    [Theory]
    [InlineData("run", "--mutant", "RepeatAfterSync")]
    [InlineData("run", "--suite", "Raft", "--mutant", "SkipMatch")]
    [InlineData("run", "--hash", "-n", "20")]
    [InlineData("run", "--hash", "-n", "20", "--strategy", "Pct3")]
    [InlineData("run", "--mutant", "RepeatAfterSync", "--strategy", "Pct3")]
    [Trait("Category", "Long")]
    public void The_command_prints_the_same_output_with_several_workers(params string[] arguments)
    {
        // Standard error has the progress, whose lines depend on the speed of the machine.
        var (exitCode, output, _) = SimProcessRun.Run([.. arguments, "--workers", "1"]);
        var several = SimProcessRun.Run([.. arguments, "--workers", "2"]);
        Assert.NotEmpty(output);
        Assert.Equal((exitCode, output), (several.ExitCode, several.Output));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_hash_option_uses_the_selected_strategy()
    {
        var hashes = SimProcessRun.Run("run", "--hash", "-n", "20", "--strategy", "Pos").Output;
        Assert.NotEqual(SimProcessRun.Run("run", "--hash", "-n", "20").Output, hashes);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("513")]
    public void An_invalid_number_of_workers_is_refused(string count)
    {
        var (code, _, errors) = SimProcessRun.Run("run", "-n", "1", "--workers", count);
        Assert.Equal(2, code);
        Assert.Contains("--workers must be from 1 to 512.", errors, StringComparison.Ordinal);
    }

    internal static string Words(SuiteSearch search, int count)
    {
        var progress = new List<int>();
        var loop = search.Loop with { OnProgress = progress.Add, Workers = ThreadWorkers.Of(count) };
        var result = new SweepTotals();
        var found = (search with { Loop = loop }).Run(result.Add);
        Assert.Equal(Enumerable.Range(1, found.Executions), progress);
        var coverage = Enum.GetValues<CoveragePoint>().Select(point => $"{point} {result.Coverage[point]}");
        return $"{result.Counts} {string.Join(", ", coverage)} {result.ToStop(loop.Strategy)} "
            + $"{result.Behaviours.Seen}/{result.Behaviours.Singletons}/{result.Behaviours.Doubletons} "
            + $"{result.Situations.Seen}/{result.Situations.Singletons}/{result.Situations.Doubletons} "
            + (found.Failure is { } failure
                ? $"0x{found.Seed:x} 0x{failure.Hash:x16} {failure.Failure}"
                : "held");
    }
}
