using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Support;

/// <summary>Searches a suite, and reports a failure as <c>vigil-sim</c> does.</summary>
internal static class LawAsserts
{
    /// <summary>Saves failures in the repository's folder <c>failures</c>.</summary>
    public static SuiteFailures Failures { get; } = new(Repository.Simulator, Save, Console.Error.Write);

    /// <summary>The seed of the running test, for a failure that <c>replay</c> can't find in a suite.</summary>
    private static FailureSeed SeedOfTest =>
        Budget.SeedOf(RunningTestAttribute.Name, Budget.MovedSeed ?? 1, mutant: "").For(Repository.Simulator);

    /// <summary>Fails if a law is violated in a search.</summary>
    /// <param name="setup">What to run.</param>
    /// <param name="executions">The number of executions, unless the environment sets another number.</param>
    /// <param name="strategy">The strategy, unless the environment sets another strategy that the suite has.</param>
    /// <param name="onRun">Receives each execution; null for no callback.</param>
    /// <returns>The number of executions.</returns>
    public static int Check(Setup setup, int executions, Strategy strategy, Action<SuiteRun>? onRun = null)
    {
        var loop = Budget.Scale(executions, strategy);
        var search = new SuiteSearch(setup, setup.Suite.SupportsCoyote ? loop : loop with { Strategy = strategy });
        return Check(search, onRun);
    }

    /// <summary>Fails if a law is violated in a sweep, or if a situation never occurs.</summary>
    /// <param name="suite">The suite.</param>
    /// <param name="executions">The number of executions, unless the environment sets another number.</param>
    /// <param name="strategy">The strategy, unless the environment sets another strategy.</param>
    /// <param name="coverage">The situations.</param>
    /// <param name="reachesAllFrom">The number of executions from which on each situation must have occurred.</param>
    /// <param name="output">Receives the count of each situation.</param>
    public static void CheckSweep(
        WorkloadSuite suite, int executions, Strategy strategy, IEnumerable<CoveragePoint> coverage,
        int reachesAllFrom, ITestOutputHelper output)
    {
        var totals = new SweepTotals();
        Check(new Setup(suite), executions, strategy, totals.Add);
        output.WriteLine($"{totals.Counts.Executions} executions, {totals.Counts.Choices} choices");
        foreach (var point in coverage)
        {
            output.WriteLine($"{point}: {totals.Coverage[point]}");
            if (totals.Counts.Executions >= reachesAllFrom)
            {
                Assert.True(totals.Coverage[point] > 0, $"The sweep never reached {point}.");
            }
        }
    }

    /// <summary>Fails if a law is violated in a search, or if an exception of a task is never observed.</summary>
    /// <param name="suite">The suite.</param>
    /// <param name="executions">The number of executions, unless the environment sets another number.</param>
    /// <param name="scope">One of the scopes of the suite; empty for the default.</param>
    public static SimulationResult Check(this TestSuite suite, int executions, string scope = "")
    {
        // Only Simulation runs the garbage collections that reveal unobserved exceptions.
        var options = Budget.For(executions) with { ShrinkExecutionsMax = 0 };
        var result = Simulation.Search(options, suite.TestOf(scope));
        if (result.Failure is { } failure)
        {
            var loop = new SearchLoop(options.Strategy, failure.Seed, Executions: 1, TimeProvider.System);
            var search = new SuiteSearch(new Setup(suite) { Scope = scope }, loop);
            var hasEnded = failure.Report is { IsRunaway: false };
            if (hasEnded)
            {
                Check(search, onRun: null);
            }

            var seed = hasEnded ? SeedOfTest : search.SeedFor(Repository.Simulator, failure.Seed);
            var where = FailureSections.Section("suite", $"{suite} {scope}");
            Fail($"{failure with { SeedText = seed.Text }}{where}{FailureSections.BySeed(seed.Command)}", failure.Hash);
        }

        return result;
    }

    /// <summary>Fails with the <see cref="ShortReport"/> of an execution, whose hash names the whole report.</summary>
    public static void Fail(string report, ulong hash) =>
        Assert.Fail(ShortReport.Of(report, whole => Save($"{hash:x16}-report.txt", whole)));

    /// <summary>Returns the path of a file in the repository's folder <c>failures</c>, which it creates.</summary>
    public static string PathOf(string name) =>
        Path.Combine(Directory.CreateDirectory(Path.Combine(Repository.Root, "failures")).FullName, name);

    /// <summary>Writes a file to that folder, and returns its path.</summary>
    public static string Save(string name, string text)
    {
        var path = PathOf(name);
        AtomicFile.Write(path, text);
        return path;
    }

    private static int Check(SuiteSearch search, Action<SuiteRun>? onRun)
    {
        var result = search.Run(onRun);
        if (result.Failure is { } failure)
        {
            var failures = ShrinkQuota.Take() ? Failures : Failures with { Shrinker = null };
            var seed = search.SeedFor(failures.Program, result.Seed) is { Text.Length: > 0 } own ? own : SeedOfTest;
            Fail(failures.Report(failure, result.Seed, $"{search.Loop.Strategy}", seed).Report, failure.Hash);
        }

        return result.Executions;
    }
}
