using System.Globalization;
using Spectre.Console;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Formats the results of searches for seeded bugs as a Markdown table.</summary>
internal static class MutantTable
{
    private static readonly (string Head, Justify Alignment, Func<MutantRow, string> Cell)[] Columns =
    [
        ("mutant", Justify.Left, static row => row.Mutant.Name),
        ("search", Justify.Left, static row => $"{row.Mutant.Suite}"),
        ("strategy", Justify.Left, static row => row.Strategy),
        ("found", Justify.Right, static row => $"{row.Found}/{row.Finds.Count}"),
        ("executions", Justify.Right, static row => Count(row.Executions.Median)),
        ("95 %", Justify.Left, static row => $"{Count(row.Executions.Low)} to {Count(row.Executions.High)}"),
        ("worst", Justify.Right, static row => Count(row.Executions.Worst)),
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

    /// <summary>Formats a number of executions.</summary>
    public static string Count(double value) =>
        double.IsInfinity(value) ? "–" : value.ToString("n0", CultureInfo.InvariantCulture);

    /// <summary>The median over the failures that were shrunk; empty when none was.</summary>
    private static string Median(IEnumerable<Find> finds, Func<Find, double> size) =>
        finds.Where(static find => find.Steps > 0).Select(size).ToList() is [_, ..] sizes
            ? Count(MedianInterval.Of(sizes).Median)
            : "";
}
