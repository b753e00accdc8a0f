using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Testing.Hosting;
using Vigil.Tests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Support;

/// <summary>Runs a sweep and reports the law that broke.</summary>
internal static class LawAsserts
{
    /// <summary>Fails if a law breaks in a sweep; reports how often each situation occurred.</summary>
    /// <param name="options">The options before scaling by the environment, with a scope that `replay` has.</param>
    /// <param name="coverage">The situations.</param>
    /// <param name="reachesAllFrom">The number of executions from which on each situation must have occurred.</param>
    /// <param name="maxShrinks">The maximum number of executions for shrinking a failure.</param>
    /// <param name="output">Receives the report.</param>
    public static void CheckSweep(
        SweepOptions options, IEnumerable<CoveragePoint> coverage, int reachesAllFrom, int maxShrinks,
        ITestOutputHelper output)
    {
        var scaled = Budget.Scale(options);
        var command = new SeedCommand(scaled.Strategy, scaled.Mutant, scaled.Scope.Members);
        Assert.Equivalent(command.Scope, scaled.Scope, strict: true);
        var result = Sweep.Run(scaled, TimeProvider.System);
        output.WriteLine($"{result.Executions} executions, {result.Choices} choices, {scaled.Strategy}");
        if (result.Failure is { } failure)
        {
            var bySeed = command.For(Repository.Simulator, result.FailureSeed, scaled.Seed);
            var found = Schedule.Of(failure, "", result.FailureSeed, scaled.Strategy.ToString());
            var path = Save(found, found.FileName);
            output.WriteLine(FailureText.WriteFound(failure, path, bySeed));
            var smallest = SweepFailures.Shrink(failure, default, maxExecutions: maxShrinks);
            var schedule = found.As(smallest);
            Save(schedule, found.FileName);
            Assert.Fail(
                FailureText.Write(smallest, schedule, failure.Workload.Size, path, Repository.Simulator, bySeed));
        }

        foreach (var point in coverage)
        {
            output.WriteLine($"{point}: {result.Coverage[point]}");
            if (result.Executions >= reachesAllFrom)
            {
                Assert.True(result.Coverage[point] > 0, $"The sweep never reached {point}.");
            }
        }
    }

    /// <summary>Writes a schedule to the repository's folder <c>failures</c>, and returns the path.</summary>
    public static string Save(Schedule schedule, string name)
    {
        var path = Path.Combine(Directory.CreateDirectory(Path.Combine(Repository.Root, "failures")).FullName, name);
        AtomicFile.Write(path, schedule.Write());
        return path;
    }
}
