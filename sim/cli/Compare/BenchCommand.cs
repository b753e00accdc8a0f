using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Cli.Compare;

/// <summary>
/// <c>sim bench</c>: measures the speed of both engines, of a cluster in both, and of the oracle on this machine.
/// </summary>
internal static class BenchCommand
{
    private static readonly Option<int> Rounds = new("--rounds")
    {
        Description = "The number of measurements. The output shows the median.",
        DefaultValueFactory = static _ => 5,
        HelpName = "count",
    };

    private static readonly Option<int> CheckerOperations = new("--checker")
    {
        Description = "Also measure how long it takes to check a history of this many operations, of which 10% have an "
            + "unknown outcome. The default, 0, skips this measurement.",
        HelpName = "operations",
    };

    public static Command Create()
    {
        var command = new Command(
            "bench",
            "Measures the speed of the simulator. Reports executions and choices per second, for one in-memory server "
            + "and for a cluster of three members.")
        {
            Rounds, CheckerOperations, SearchOptions.Workers,
        };
        command.SetAction(parsed => parsed.GetValue(Rounds) < 1
            ? SearchOptions.ReportError("--rounds must be at least 1.")
            : SearchOptions.ReadWorkers(parsed) is { } workers
            ? Run(
                parsed.GetValue(Rounds),
                parsed.GetValue(CheckerOperations),
                workers,
                parsed.GetValue(SearchOptions.Workers))
            : ExitCodes.Unusable);
        return command;
    }

    private static int Run(int rounds, int checkerOperations, IWorkers workers, int count)
    {
        var server = new SweepOptions { Workload = FixedWorkloads.Reconnects, Executions = 300 };
        MeasureByTurns(
            rounds,
            [
                new("random walk", server),
                new($"random walk, {count} workers", server, workers),
                new("Pct3", server with { Strategy = Strategy.Pct3 }),
                new($"Pct3, {count} workers", server with { Strategy = Strategy.Pct3 }, workers),
                .. Searches.OfCoyote.Select(by => new Row($"{by}", server with { Strategy = by })),
            ]);
        var cluster = new SweepOptions { Workload = FixedWorkloads.Cluster, Executions = 30 };
        MeasureByTurns(
            rounds,
            [
                new("3 members, random walk", cluster),
                new($"3 members, {count} workers", cluster, workers),
                new("3 members, CoyoteRandom", cluster with { Strategy = Strategy.CoyoteRandom }),
            ]);
        if (checkerOperations > 0)
        {
            Console.WriteLine(
                CheckerBenchmark.Run(checkerOperations, unknownPercent: 10, seed: 1, TimeProvider.System));
        }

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
        var result = Sweep.Run(
            row.Options with { Seed = seed, CheckEvery = 0 }, TimeProvider.System, onProgress: null, row.Workers);
        return result.Failure is { } failure
            ? throw new InvalidOperationException($"A property was violated while measuring: {failure.Findings[0]}")
            : new Sample(
                result.Executions / result.Elapsed.TotalSeconds,
                (double)result.Choices / result.Executions,
                (GC.GetTotalAllocatedBytes() - allocated) / result.Executions,
                (GC.GetTotalPauseDuration() - paused) / result.Elapsed);
    }

    private sealed record Row(string Name, SweepOptions Options, IWorkers? Workers = null);

    private sealed record Sample(double Rate, double Choices, long Bytes, double InGc);
}
