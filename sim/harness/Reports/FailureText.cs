using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Workloads;
using static Vigil.Sim.Testing.FailureSections;

namespace Vigil.Sim.Harness.Reports;

/// <summary>Formats a failure report: the law, the seed, the story, and the command to replay it.</summary>
internal static class FailureText
{
    private const int MaxViolations = 5;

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
        var broken = report.Violations.CountBy(violation => (violation.Law, violation.Message)).Take(MaxViolations)
            .Select(alike => $"{alike.Key.Law.Name}: {alike.Key.Law.Guarantee}\n{alike.Key.Message}"
                + (alike.Value > 1 ? $" ({alike.Value} times)" : ""));

        // Shrinking resets the settings that the failure does not need, so those that are left often are its cause.
        return Head(broken, schedule.Seed, schedule.Strategy)
            + Section("mutant", schedule.Mutant)
            + Section("shrunk", $"from {from} steps to {report.Workload.Size}, {schedule.Choices.Count} choices")
            + Section("settings", string.Join(", ", CSharpLiteral.Changes(report.Workload.World, new WorldOptions())))
            + Trace([.. HistoryTrace.Lines(report).Select(line => ($"{line.Who,-9} {line.What}", line.IsMarked))])
            + (path is null
                ? "the schedule file could not be written\n"
                : Section("replay", CommandFor(path, program)));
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
