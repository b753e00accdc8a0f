using System.Globalization;
using Spectre.Console;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Formats the results of searches for seeded bugs as a Markdown table.</summary>
internal static class MutantTable
{
    private static readonly (string Head, Justify Alignment, Func<MutantRow, string> Cell)[] Columns =
    [
        ("etcd bug", Justify.Left, static row => row.Key == row.Mutant.Name ? "" : row.Key),
        ("mutant", Justify.Left, static row => row.Mutant.Name),
        ("search", Justify.Left, static row => $"{row.Mutant.Suite}"),
        ("strategy", Justify.Left, static row => row.Strategy),
        ("found", Justify.Right, static row => $"{row.Found}/{row.Finds.Count}"),
        ("executions", Justify.Right, static row => Count(row.Executions.Median)),
        ("95 %", Justify.Left, static row => $"{Count(row.Executions.Low)} to {Count(row.Executions.High)}"),
        ("worst", Justify.Right, static row => Count(row.Executions.Worst)),
        ("CPU s", Justify.Right, static row => OfCpu(row, Seconds(row.Seconds.Median))),
        ("95 %", Justify.Left, static row => OfCpu(row, $"{Seconds(row.Seconds.Low)} to {Seconds(row.Seconds.High)}")),
        ("worst", Justify.Right, static row => OfCpu(row, Seconds(row.Seconds.Worst))),
        ("detected by", Justify.Left, static row => string.Join(", ", row.Laws)),
        ("steps", Justify.Right, static row => Median(row.Finds, static find => find.Steps)),
        ("trace", Justify.Right, static row => Median(row.Finds, static find => find.StoryLines)),
        ("choices", Justify.Right, static row => Median(row.Finds, static find => find.Choices)),
        ("runs", Justify.Right, static row => Median(row.Finds, static find => find.ShrinkExecutions)),
        ("scope", Justify.Left, static row => row.Mutant.Scope),
    ];

    /// <summary>Formats the table, and the sizes of the shrunk failures. Empty columns are left out.</summary>
    public static string Write(IReadOnlyList<MutantRow> rows)
    {
        var columns = Array.FindAll(Columns, column => rows.Any(row => column.Cell(row).Length > 0));
        var table = new Table().Border(TableBorder.Markdown)
            .AddColumns([.. columns.Select(static one => new TableColumn(one.Head) { Alignment = one.Alignment })]);
        foreach (var row in rows)
        {
            table.AddRow(columns.Select(column => new Text(column.Cell(row))));
        }

        // A row of Markdown must not be wrapped, whatever the width of the terminal.
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(text), Ansi = AnsiSupport.No });
        console.Profile.Width = short.MaxValue;
        console.Profile.Capabilities.Ansi = false;
        console.Write(table);

        Find[] shrunk = [.. rows.SelectMany(static row => row.Finds).Where(static find => find.Steps > 0)];
        return $"{text.ToString().Trim()}\n" + (shrunk.Length == 0 ? "" : string.Create(
            CultureInfo.InvariantCulture,
            $"\nMedian of {shrunk.Length} shrunk failures: {Median(shrunk, find => find.Steps)} steps, "
            + $"{Median(shrunk, find => find.StoryLines)} trace lines, "
            + $"{Median(shrunk, find => find.ShrinkExecutions)} executions.\n"));
    }

    /// <summary>Summarizes how many bugs were found, how many within the goals, and which were missed.</summary>
    public static string Sum(IReadOnlyList<MutantRow> rows)
    {
        var all = rows.Count(row => row.Found == row.Finds.Count);
        var within = rows.Count(row => row.IsWithinGoals);
        var typical = rows.Count(row => row.Found == row.Finds.Count
            && row.Executions.Median <= MutantRow.ExecutionsGoal && row.Seconds.Median <= MutantRow.SecondsGoal);
        string[] missed =
            [.. rows.Where(row => !row.IsWithinGoals).Select(row => $"{row.Key} ({row.Strategy})")];
        var sum = string.Create(
            CultureInfo.InvariantCulture,
            $"{rows.Count} rows: {all} found from every seed; {typical} within {MutantRow.ExecutionsGoal:n0} "
            + $"executions and {MutantRow.SecondsGoal:0} s of CPU time in the median, {within} in the worst case.");
        return missed.Length == 0 ? sum : $"{sum} Over the limit in the worst case: {string.Join(", ", missed)}.";
    }

    /// <summary>Formats a number of executions.</summary>
    public static string Count(double value) =>
        double.IsInfinity(value) ? "–" : value.ToString("n0", CultureInfo.InvariantCulture);

    /// <summary>Formats a number of seconds.</summary>
    public static string Seconds(double value) => double.IsInfinity(value) ? "–"
        : value.ToString(value < 10 ? "0.00" : "0.0", CultureInfo.InvariantCulture);

    /// <summary>The median over the failures that were shrunk; empty when none was.</summary>
    private static string Median(IEnumerable<Find> finds, Func<Find, double> size) =>
        finds.Where(static find => find.Steps > 0).Select(size).ToList() is [_, ..] sizes
            ? Count(MedianInterval.Of(sizes).Median)
            : "";

    private static string OfCpu(MutantRow row, string cell) =>
        row.Finds.Any(static find => find.CpuSeconds > 0) ? cell : "";
}
