using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Testing;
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
    /// <param name="bySeed">The command that brings it back from its seed; null if no seed decides it.</param>
    public static string Write(
        ExecutionReport report, Schedule schedule, int from, string? path, string program = Program,
        string? bySeed = null)
    {
        var broken = report.Violations.CountBy(violation => (violation.Law, violation.Message)).Take(MaxViolations)
            .Select(alike => $"{alike.Key.Law.Name}: {alike.Key.Law.Guarantee}\n{alike.Key.Message}"
                + (alike.Value > 1 ? $" ({alike.Value} times)" : ""));

        // Shrinking resets the settings that the failure does not need, so those that are left often are its cause.
        return Head(broken, schedule.Seed, schedule.Strategy)
            + Section("mutant", schedule.Mutant)
            + Section("shrunk", $"from {from} steps to {report.Workload.Size}, {schedule.Choices.Count} choices")
            + Section("settings", string.Join(", ", CSharpLiteral.Changes(report.Workload.World, new WorldOptions())))
            + Trace([.. Story(report).Select(line => ($"{line.Who,-9} {line.What}", line.IsMarked))])
            + (path is null
                ? "the schedule file could not be written\n"
                : Section("replay", CommandFor(Path.GetFullPath(path), program)))
            + BySeed(bySeed);
    }

    /// <summary>Formats what is told of an execution before it is shrunk.</summary>
    /// <param name="report">The execution.</param>
    /// <param name="path">The path of its schedule file; null when it could not be written.</param>
    /// <param name="bySeed">The command that brings it back from its seed.</param>
    public static string WriteFound(ExecutionReport report, string? path, string bySeed) => Found(
        $"{report.Violations[0].Law.Name}: {report.Violations[0].Message}",
        path is null ? null : Path.GetFullPath(path),
        bySeed);

    /// <summary>The command that replays a schedule file.</summary>
    public static string CommandFor(string path, string program = Program) =>
        $"{program} replay {Shell.Quote(path)}";

    /// <summary>An execution goes on after a check has failed, but what follows would hide the cause.</summary>
    private static IEnumerable<HistoryLine> Story(ExecutionReport report)
    {
        var lines = HistoryTrace.Lines(report);
        return report.History.Notes.Any(static note => note.IsViolation)
            ? lines.Take(lines.Last(static line => line.IsMarked).Number)
            : lines;
    }
}
