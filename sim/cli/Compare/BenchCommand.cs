using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// <c>sim bench</c>: measures the speed of both schedulers, on one server and on a cluster.
/// </summary>
internal static class BenchCommand
{
    private static readonly Option<int> Rounds = new("--rounds")
    {
        Description = "The number of measurements. The output shows the median.",
        DefaultValueFactory = static _ => 5,
        HelpName = "count",
    };

    public static Command Create()
    {
        var command = new Command(
            "bench",
            "Measures the speed of the simulator. Reports executions and choices per second, for one in-memory server "
            + "and for a cluster of three members.")
        {
            Rounds, SearchOptions.Workers,
        };
        command.SetAction(parsed => parsed.GetValue(Rounds) < 1
            ? SearchOptions.ReportError("--rounds must be at least 1.")
            : SearchOptions.ReadWorkers(parsed) is { } workers
            ? Run(parsed.GetValue(Rounds), workers, parsed.GetValue(SearchOptions.Workers))
            : ExitCodes.Unusable);
        return command;
    }

    private static int Run(int rounds, IWorkers workers, int count)
    {
        var server = new Row("random walk", FixedWorkloads.Reconnects, Executions: 300);
        MeasureByTurns(
            rounds,
            [
                server,
                server with { Name = $"random walk, {count} workers", Workers = workers },
                server with { Name = "Pct3", Strategy = Strategy.Pct3 },
                server with { Name = $"Pct3, {count} workers", Strategy = Strategy.Pct3, Workers = workers },
                .. Searches.OfCoyote.Select(by => server with { Name = $"{by}", Strategy = by }),
            ]);
        var cluster = new Row("3 members, random walk", FixedWorkloads.Cluster, Executions: 30);
        MeasureByTurns(
            rounds,
            [
                cluster,
                cluster with { Name = $"3 members, {count} workers", Workers = workers },
                cluster with { Name = "3 members, CoyoteRandom", Strategy = Strategy.CoyoteRandom },
            ]);
        return ExitCodes.Held;
    }

    /// <summary>Runs the rows in turn, once to warm up and then for each round; compares them with the first.</summary>
    private static void MeasureByTurns(int rounds, Row[] rows)
    {
        var samples = Enumerable.Range(0, 1 + rounds)
            .Select(round => Array.ConvertAll(rows, row => Measure(row, 1 + ((ulong)round * 10_000))))
            .ToArray()[1..];
        var medians = rows.Select((_, i) => samples.Select(round => round[i]).OrderBy(static one => one.Rate)
            .ElementAt(rounds / 2)).ToArray();
        foreach (var (row, median) in rows.Zip(medians))
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{row.Name,-24} {median.Rate,6:n0} executions/s  {median.Rate / medians[0].Rate:0.00} x  "
                + $"{median.Rate * median.Choices,10:n0} choices/s  ({median.Choices:n0} choices and "
                + $"{median.Bytes / 1024:n0} KiB each, {median.InGc:0 %} in GC, median of {rounds})"));
        }
    }

    private static Sample Measure(Row row, ulong seed)
    {
        var (paused, allocated) = (GC.GetTotalPauseDuration(), GC.GetTotalAllocatedBytes());
        var setup = new Setup(SuiteCatalog.For(row.Workload)) { Workload = row.Workload };
        var loop = new SearchLoop(row.Strategy, seed, row.Executions, TimeProvider.System) { Workers = row.Workers };
        var choices = 0L;
        var result = new SuiteSearch(setup, loop) { CheckEvery = 0 }.Run(run => choices += run.Choices.Count);
        return result.Failure is { } failure
            ? throw new InvalidOperationException($"A property was violated while measuring: {failure.Findings[0]}")
            : new Sample(
                result.Executions / result.Elapsed.TotalSeconds,
                (double)choices / result.Executions,
                (GC.GetTotalAllocatedBytes() - allocated) / result.Executions,
                (GC.GetTotalPauseDuration() - paused) / result.Elapsed);
    }

    private sealed record Row(
        string Name, Workload Workload, int Executions, Strategy Strategy = default, IWorkers? Workers = null);

    private sealed record Sample(double Rate, double Choices, long Bytes, double InGc);
}
