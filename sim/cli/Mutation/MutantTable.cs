using System.Globalization;
using System.Text;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Mutation.Etcd;

namespace Vigil.Sim.Cli.Mutation;

/// <summary>Formats the results of searches for deliberate bugs as an aligned Markdown table.</summary>
internal static class MutantTable
{
    /// <summary>Formats the table and its summary. Columns that are empty in every row are left out.</summary>
    /// <param name="rows">The results.</param>
    /// <param name="isMuseum">Whether they have etcd's keys and CPU times of their own.</param>
    public static string Write(IReadOnlyList<MutantRow> rows, bool isMuseum)
    {
        string[][] columns =
        [
            .. new[]
            {
                Words("exhibit", row => isMuseum ? row.Key : ""),
                Words("mutant", row => row.Mutant.Name),
                Words("search", row => isMuseum ? "" : $"{row.Mutant.Suite}"),
                Words("strategy", row => row.Strategy),
                Numbers("found", row => $"{row.Found}/{row.Finds.Count}"),
                Numbers("executions", row => Count(row.Executions.Median)),
                Words("95 %", row => $"{Count(row.Executions.Low)} to {Count(row.Executions.High)}"),
                Numbers("worst", row => Count(row.Executions.Worst)),
                Numbers("CPU s", row => isMuseum ? Seconds(row.Seconds.Median) : ""),
                Words("95 %", row => isMuseum ? $"{Seconds(row.Seconds.Low)} to {Seconds(row.Seconds.High)}" : ""),
                Numbers("worst", row => isMuseum ? Seconds(row.Seconds.Worst) : ""),
                Words("detected by", row => string.Join(", ", row.Laws)),
                Numbers("steps", row => Median(row.Finds, find => find.Steps)),
                Numbers("trace", row => Median(row.Finds, find => find.StoryLines)),
                Numbers("choices", row => isMuseum ? "" : Median(row.Finds, find => find.Choices)),
                Numbers("runs", row => isMuseum ? "" : Median(row.Finds, find => find.ShrinkExecutions)),
                Words("scope", row => isMuseum ? ScopeWords.Of(row.Mutant.SweepScope) : row.Mutant.Scope),
            }.Where(static column => !column.Skip(2).All(string.IsNullOrWhiteSpace)),
        ];
        var text = new StringBuilder();
        for (var line = 0; line < rows.Count + 2; line++)
        {
            text.Append("| ").AppendJoin(" | ", columns.Select(column => column[line])).AppendLine(" |");
        }

        Find[] shrunk = [.. rows.SelectMany(static row => row.Finds).Where(static find => find.Steps > 0)];
        if (isMuseum)
        {
            text.AppendLine().AppendLine(Sum(rows));
        }
        else if (shrunk.Length > 0)
        {
            text.AppendLine().AppendLine(
                CultureInfo.InvariantCulture,
                $"Median of {shrunk.Length} shrunk failures: {Median(shrunk, find => find.Steps)} steps, "
                + $"{Median(shrunk, find => find.StoryLines)} trace lines, "
                + $"{Median(shrunk, find => find.ShrinkExecutions)} executions.");
        }

        return text.ToString();

        string[] Words(string head, Func<MutantRow, string> cell) => Column(head, [.. rows.Select(cell)], false);

        string[] Numbers(string head, Func<MutantRow, string> cell) => Column(head, [.. rows.Select(cell)], true);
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

    /// <summary>The head, the rule and the cells of a column, all of one width.</summary>
    private static string[] Column(string head, string[] cells, bool isRight)
    {
        var width = cells.Append(head).Max(static cell => cell.Length);
        string[] texts = [head, new string('-', width - 1) + (isRight ? ':' : '-'), .. cells];
        return [.. texts.Select(text => isRight ? text.PadLeft(width) : text.PadRight(width))];
    }
}
