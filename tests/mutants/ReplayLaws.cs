using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>
/// An execution is determined by its choices: in the same process, in another one, and when replayed from a file.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ReplayLaws
{
    private const string Mutant = "DropWhenBlocked";

    [Fact]
    public void A_seed_gives_the_same_executions_in_two_fresh_processes()
    {
        string[] arguments = ["run", "--hash", "--executions", "200", "--seed", "77"];
        var first = SimProcessRun.Run(arguments);
        var second = SimProcessRun.Run(arguments);
        Assert.Equal(0, first.ExitCode);
        Assert.Equal(200, first.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.Equal(first.Output, second.Output);
    }

    [Fact]
    public void Different_seeds_give_different_executions()
    {
        var hashes = Enumerable.Range(1, 100)
            .Select(seed => new Setup(SuiteCatalog.Server).Run(new RandomWalk((ulong)seed)).Hash)
            .ToArray();
        Assert.Equal(hashes.Length, hashes.Distinct().Count());
    }

    [Fact]
    public void A_schedule_file_replays_its_failure_exactly()
    {
        var (schedule, report) = FindFailure();
        var read = Schedule.Read(schedule.Write());
        var again = read.Run();
        Assert.Equal(schedule.Hash, again.Hash);
        Assert.Equal(report.Findings.Select(v => v.Message), again.Findings.Select(v => v.Message));
        Assert.Equal(TraceOf(report), TraceOf(again));

        static IReadOnlyList<string> TraceOf(SuiteRun run) =>
            HistoryTrace.Write(Assert.IsType<ExecutionReport>(run.Report));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_replay_command_is_deterministic()
    {
        var (schedule, report) = FindFailure();
        using var file = TemporaryFile.With(schedule.Write());
        var first = SimProcessRun.Run("replay", file.Path);
        var second = SimProcessRun.Run("replay", file.Path);
        Assert.Equal(1, first.ExitCode);
        Assert.Contains($"BROKEN    {report.Findings[0].Law}", first.Output, StringComparison.Ordinal);
        Assert.Equal(first.Output, second.Output);
    }

    [Fact]
    public void A_failure_found_by_Coyote_replays_without_Coyote()
    {
        var failure = SuiteSearch.Of(Explained.OnServer(Mutant), 1000, Strategy.CoyoteRandom).Run().Failure;
        Assert.NotNull(failure);
        var schedule = Schedule.Of(failure, 1, nameof(Strategy.CoyoteRandom));
        Assert.Equal(
            failure.Findings.Select(v => v.Message),
            schedule.Run().Findings.Select(v => v.Message));
    }

    [Fact]
    public void A_shrunk_workload_breaks_the_same_law()
    {
        var failure = SuiteSearch.Of(Explained.OnServer(Mutant), 1000).Run().Failure;
        Assert.NotNull(failure);
        var smallest = FailureShrinker.Within(20_000).Shrink(failure).Smallest;
        Assert.Equal(failure.Findings[0].Law, smallest.Findings[0].Law);
        Assert.InRange(smallest.Steps, 1, Math.Min(12, failure.Steps));
    }

    private static (Schedule Schedule, SuiteRun Report) FindFailure()
    {
        var result = SuiteSearch.Of(Explained.OnServer(Mutant), 1000).Run();
        Assert.NotNull(result.Failure);
        return (Schedule.Of(result.Failure, result.Seed, nameof(Strategy.Random)), result.Failure);
    }
}
