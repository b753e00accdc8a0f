using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Sim.Sweeps;

/// <summary>Formats the report of a failure: the law, the seed, the trace, and the commands for it.</summary>
internal static class FailureText
{
    private const int MaxViolations = 5;

    /// <summary>The simulator as an installed tool.</summary>
    private const string Program = "vigil-sim";

    /// <summary>Formats the report.</summary>
    /// <param name="run">The execution, after shrinking.</param>
    /// <param name="schedule">The schedule that replays it.</param>
    /// <param name="from">The <see cref="SuiteRun.Steps"/> before shrinking.</param>
    /// <param name="path">The path of the schedule file; null when it could not be written.</param>
    /// <param name="program">The command that runs the simulator.</param>
    /// <param name="seed">What brings it back without the file; null for nothing.</param>
    public static string Write(
        SuiteRun run, Schedule schedule, int from, string? path, string program = Program, FailureSeed? seed = null)
    {
        var shrunk = from > run.Steps ? $"from {from} steps to {run.Steps}, {schedule.Choices.Count} choices" : "";
        return Head(Violations(run), seed?.Text ?? "")
            + Section("strategy", seed is { Text.Length: > 0 } ? "" : schedule.Strategy)
            + Section("shrunk", shrunk)
            + Details(run, schedule)
            + (path is null ? "the schedule file could not be written\n" : Commands(path, program))
            + BySeed(seed?.Command);
    }

    /// <summary>Describes the first violations of an execution, starting with its failure.</summary>
    public static IEnumerable<string> Violations(SuiteRun run)
    {
        var failureFirst = run.Findings.OrderBy(finding => !run.Setup.Counts(finding.Law));
        foreach (var (finding, times) in failureFirst.CountBy(static finding => finding).Take(MaxViolations))
        {
            var guarantee = finding.Guarantee.Length > 0 ? $"{finding.Guarantee}\n" : "";
            yield return $"{finding.Law}: {guarantee}{finding.Message}{(times > 1 ? $" ({times} times)" : "")}";
        }
    }

    /// <summary>Formats the setup and the whole trace of a schedule: any line may be the cause.</summary>
    public static string Details(SuiteRun run, Schedule schedule)
    {
        // Shrinking resets the settings that the failure does not need, so the remaining settings often are its cause.
        var settings = schedule.Workload?.World is { } world ? CSharpLiteral.Changes(world, new WorldOptions()) : [];
        return Section("suite", $"{schedule.Suite} {schedule.Scope}")
            + Section("mutant", schedule.Mutant)
            + Section("settings", string.Join(", ", settings))
            + (run.IsRunaway ? "" : FailurePipeline.Describe("Tracing", () =>
                (run.Trace.Count > 0 ? run : schedule.Run(keepsTrace: true)).FormatTrace(maxLines: int.MaxValue)));
    }

    /// <summary>The commands that replay a schedule file, write its HTML page, and make it a test.</summary>
    public static string Commands(string path, string program) =>
        Section("replay", CommandFor(Path.GetFullPath(path), program))
        + Section("report", PageCommandFor(Path.GetFullPath(path), program))
        + TestCommand(Path.GetFullPath(path), program);

    /// <summary>The section with the command that prints a schedule file as a regression test.</summary>
    public static string TestCommand(string path, string program) =>
        Section("as test", $"{CommandFor(path, program)} --test");

    /// <summary>The command that writes the HTML page of a schedule file.</summary>
    public static string PageCommandFor(string path, string program) => $"{program} explain {Shell.Quote(path)}";

    /// <summary>The command that replays a schedule file.</summary>
    public static string CommandFor(string path, string program = Program) =>
        $"{program} replay {Shell.Quote(path)}";
}
