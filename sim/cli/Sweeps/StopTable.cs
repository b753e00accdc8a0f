using System.Globalization;
using Spectre.Console;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Prints whether the search can stop: what was found, and estimates of what remains undiscovered.</summary>
internal static class StopTable
{
    private const double Share = 0.99;

    /// <summary>Prints the table.</summary>
    /// <param name="stop">The estimates.</param>
    /// <param name="elapsed">The duration of the sweep, summed over all its parts.</param>
    /// <param name="strategy">The strategy that was used.</param>
    public static void Print(SweepStop stop, TimeSpan elapsed, Strategy strategy)
    {
        CoverageEstimate[] answers = [stop.Behaviours, stop.Situations];
        var each = elapsed.TotalMinutes / Math.Max(1, stop.Behaviours.Executions);
        var table = new Table().Border(TableBorder.Rounded).AddColumns("coverage estimate", "classes", "situations");
        Row(table, "seen", answers, static answer => Number(answer.Seen));
        Row(table, "seen once, twice", answers,
            static answer => $"{Number(answer.Singletons)}, {Number(answer.Doubletons)}");
        Row(table, "chance that the next is new", answers, static answer => Percent(answer.NewChance));
        Row(table, "estimated total, at least", answers, static answer => Number(answer.Total));
        Row(table, "runs until 99 % are seen, at least", answers, answer => Cost(answer.ExecutionsTo(Share), each));
        Row(table, "runs until 1 % are new, at least", answers,
            answer => Cost(answer.ExecutionsToNewChance(1 - Share), each));
        AnsiConsole.Write(table);
        if (stop.Learns)
        {
            Console.WriteLine(
                $"The table assumes independent executions, but {strategy} learns from earlier executions. "
                + $"Treat the estimates as approximate.");
        }

        PrintChance(stop);
        if (stop.Pct is { } pct)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"PCT: a bug of depth {pct.Depth} or less, which depends only on the order of steps in each of these "
                + $"workloads and within {pct.Share.Reach:n0} choices, would have been found with a probability of at "
                + $"least {Small(pct.Chance)} ({pct.Share.Executions:n0} executions, "
                + $"up to {pct.Share.Lanes:n0} logical threads)."));
        }
    }

    /// <summary>Prints how likely a failure still is, if it can be said.</summary>
    private static void PrintChance(SweepStop stop)
    {
        if (stop.FailureChanceMax is { } most)
        {
            Console.WriteLine(stop.Learns
                ? $"On average, the chance that an execution violates a property was below {Small(most)} (95 %)."
                : $"The chance that an execution violates a property is below {Small(most)} (95 %).");
        }
    }

    private static void Row(Table table, string what, CoverageEstimate[] answers, Func<CoverageEstimate, string> of) =>
        table.AddRow(what, of(answers[0]), of(answers[1]));

    private static string Cost(double? executions, double minutesEach) => executions is not { } more
        ? "unknown: nothing was seen twice"
        : more == 0
            ? "none"
            : string.Create(CultureInfo.InvariantCulture, $"{more:n0}, {more * minutesEach:n1} min");

    private static string Number(double value) => value.ToString("n0", CultureInfo.InvariantCulture);

    private static string Percent(double value) => value.ToString("0.00 %", CultureInfo.InvariantCulture);

    private static string Small(double value) => value >= 0.01
        ? Percent(value)
        : value.ToString("0.#e+0", CultureInfo.InvariantCulture);
}
