using System.Globalization;
using System.Text;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Reports;

/// <summary>Formats a failure report: the law, the seed, the story, and the command to replay it.</summary>
internal static class FailureText
{
    private const int ViolationsMax = 5;
    private const int LinesMax = 120;

    /// <summary>The simulator as an installed tool.</summary>
    private const string Program = "vigil-sim";

    /// <summary>Formats the report.</summary>
    /// <param name="report">The execution, after shrinking.</param>
    /// <param name="schedule">The schedule that replays it.</param>
    /// <param name="from">The size before shrinking, in workload steps.</param>
    /// <param name="path">The path of the schedule file; null when it could not be written.</param>
    /// <param name="program">The command that runs the simulator.</param>
    public static string Write(
        ExecutionReport report, Schedule schedule, int from, string? path, string program = Program)
    {
        var text = new StringBuilder();
        var violations = report.Violations.GroupBy(violation => (violation.Law.Name, violation.Message));
        foreach (var alike in violations.Take(ViolationsMax))
        {
            var times = alike.Count() > 1 ? $" ({alike.Count()} times)" : "";
            text.AppendLine(CultureInfo.InvariantCulture, $"BROKEN  {alike.Key.Name}: {alike.First().Law.Guarantee}");
            text.AppendLine(CultureInfo.InvariantCulture, $"        {alike.Key.Message}{times}");
        }

        text.AppendLine();
        text.AppendLine(CultureInfo.InvariantCulture, $"seed      0x{schedule.Seed:x} ({schedule.Strategy})");
        if (schedule.Mutant.Length > 0)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"mutant    {schedule.Mutant}");
        }

        text.AppendLine(
            CultureInfo.InvariantCulture,
            $"shrunk    from {from} steps to {report.Workload.Size}, {schedule.Choices.Count} choices");

        // Shrinking resets the settings that the failure does not need, so those that are left often are its cause.
        if (CSharpLiteral.Changes(report.Workload.World, new WorldOptions()) is [_, ..] settings)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"settings  {string.Join(", ", settings)}");
        }

        text.AppendLine("story");
        var story = HistoryTrace.Write(report);
        foreach (var line in story.Take(LinesMax))
        {
            text.Append("  ").AppendLine(line);
        }

        if (story.Count > LinesMax)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"    … and {story.Count - LinesMax} more lines");
        }

        text.AppendLine();
        text.AppendLine(path is null
            ? "the schedule file could not be written"
            : "replay    " + CommandFor(path, program));
        return text.ToString();
    }

    /// <summary>The command that replays a schedule file.</summary>
    public static string CommandFor(string path, string program = Program) =>
        $"{program} replay {Quote(path)}";

    /// <summary>A path as one word for a shell.</summary>
    public static string Quote(string path) =>
        path.All(c => char.IsAsciiLetterOrDigit(c) || "/\\:.-_+=,@%".Contains(c, StringComparison.Ordinal))
            ? path
            : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
