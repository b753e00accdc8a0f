using System.Globalization;
using System.Text;
using Vigil.Sim.Harness.Mutation.Museum;

namespace Vigil.Sim.Cli.Museum;

/// <summary>Formats search results as an aligned Markdown table, for people and for the docs.</summary>
internal static class MuseumTable
{
    private static readonly string[] Head =
    [
        "exhibit", "mutant", "strategy", "found", "executions", "95 %", "worst", "CPU s", "95 %", "worst", "noticed by",
        "steps", "story", "scope",
    ];

    /// <summary>The numeric columns, which are right-aligned.</summary>
    private static readonly HashSet<int> Right = [3, 4, 6, 7, 9, 11, 12];

    /// <summary>Formats the table and its summary.</summary>
    public static string Write(IReadOnlyList<MuseumRow> rows)
    {
        string[][] cells = [Head, .. rows.Select(Cells)];
        int[] widths = [.. Enumerable.Range(0, Head.Length).Select(column => cells.Max(row => row[column].Length))];
        var text = new StringBuilder();
        for (var i = 0; i < cells.Length; i++)
        {
            Append(text, [.. cells[i].Select((cell, column) =>
                Right.Contains(column) ? cell.PadLeft(widths[column]) : cell.PadRight(widths[column]))]);
            if (i == 0)
            {
                Append(text, [.. widths.Select((width, column) =>
                    Right.Contains(column) ? new string('-', width - 1) + ":" : new string('-', width))]);
            }
        }

        text.AppendLine();
        text.AppendLine(Sum(rows));
        return text.ToString();
    }

    /// <summary>Summarizes how many bugs were found, how many within the goals, and which were missed.</summary>
    public static string Sum(IReadOnlyList<MuseumRow> rows)
    {
        var all = rows.Count(row => row.Found == row.Finds.Count);
        var within = rows.Count(row => row.IsWithinGoals);
        var typical = rows.Count(row => row.Found == row.Finds.Count
            && row.Executions.Median <= MuseumRow.ExecutionsGoal && row.Seconds.Median <= MuseumRow.SecondsGoal);
        string[] missed =
            [.. rows.Where(row => !row.IsWithinGoals).Select(row => $"{row.Exhibit.Key} ({row.Strategy})")];
        var sum = string.Create(
            CultureInfo.InvariantCulture,
            $"{rows.Count} rows: {all} found from every seed; {typical} within {MuseumRow.ExecutionsGoal:n0} "
            + $"executions and {MuseumRow.SecondsGoal:0} s of CPU time in the median, {within} in the worst case.");
        return missed.Length == 0 ? sum : $"{sum} Not in the worst case: {string.Join(", ", missed)}.";
    }

    /// <summary>Formats a number of executions.</summary>
    public static string Count(double value) =>
        double.IsInfinity(value) ? "–" : value.ToString("n0", CultureInfo.InvariantCulture);

    /// <summary>Formats a number of seconds.</summary>
    public static string Seconds(double value) => double.IsInfinity(value) ? "–"
        : value.ToString(value < 10 ? "0.00" : "0.0", CultureInfo.InvariantCulture);

    private static string[] Cells(MuseumRow row) =>
    [
        row.Exhibit.Key,
        row.Exhibit.Mutant,
        row.Strategy,
        $"{row.Found}/{row.Finds.Count}",
        Count(row.Executions.Median),
        $"{Count(row.Executions.Low)} to {Count(row.Executions.High)}",
        Count(row.Executions.Worst),
        Seconds(row.Seconds.Median),
        $"{Seconds(row.Seconds.Low)} to {Seconds(row.Seconds.High)}",
        Seconds(row.Seconds.Worst),
        string.Join(", ", row.Laws),
        row.Shrunk is { } steps ? $"{steps.Steps}" : "",
        row.Shrunk is { } story ? $"{story.StoryLines}" : "",
        ScopeWords.Of(row.Exhibit.Scope),
    ];

    private static void Append(StringBuilder text, string[] cells) =>
        text.AppendLine(CultureInfo.InvariantCulture, $"| {string.Join(" | ", cells)} |");
}
