using System.Globalization;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Sim.RaceFinder;

/// <summary>The result of searching a test.</summary>
/// <param name="Test">The name of the test.</param>
/// <param name="Executions">The number of executions, including the failing one.</param>
/// <param name="Steps">The total number of steps in them.</param>
internal sealed record ControlledResult(string Test, int Executions, long Steps)
{
    /// <summary>The most warnings that are listed.</summary>
    private const int MaxWarnings = 3;

    /// <summary>A search whose time ended earlier can have missed its faults by chance.</summary>
    private const int MinExecutionsForGap = 20;

    /// <summary>The number of executions, in words.</summary>
    public string Counted => Executions == 1 ? "1 execution"
        : string.Create(CultureInfo.InvariantCulture, $"{Executions:n0} executions");

    /// <summary>The first failure; null when no execution failed.</summary>
    public ControlledFailure? Failure { get; init; }

    /// <summary>The executions that bring its failure or its races back; null in an exhaustive search.</summary>
    public SeedRange? Seeds { get; init; }

    /// <summary>Why the test could not be searched; null when it was.</summary>
    public string? NotSearched { get; init; }

    /// <summary>Says why the test was not searched, and how its ordinary run ended; null if it was searched.</summary>
    public string? Unsearched => !HasRunNormally ? NotSearched
        : NormalFailure is null ? $"{NotSearched} The test ran once without the search, and passed."
        : $"{NormalFailure}\nThe test ran once without the search. {NotSearched}";

    /// <summary>What was explored and what was not, in one line.</summary>
    public string Explored { get; init; } = "";

    /// <summary>What the search has left out of the test's own code when its time was up; null for nothing.</summary>
    public string? Untried { get; init; }

    /// <summary>The time limit of the search if the user didn't set it; otherwise null.</summary>
    public TimeSpan? DefaultTime { get; init; }

    /// <summary>The failure of a search that was incomplete at a limit that nobody set; otherwise null.</summary>
    public string? Overdue => Untried is null || IsRed || DefaultTime is not { } limit ? null : string.Create(
        CultureInfo.InvariantCulture,
        $"The search is incomplete after {limit.TotalMinutes:0} minutes: {Untried}. Make the test smaller, or accept "
            + $"a partial search: set Seconds or Executions, or pass --seconds or -n.");

    /// <inheritdoc cref="Testing.SimulationResult.Incomplete"/>
    public string? Gap { get; init; }

    /// <summary>The failure of a test that checked nothing; null if it checked something, or had no time to.</summary>
    public string? Unchecked => Gap is null || IsRed || (Untried is not null && Executions < MinExecutionsForGap)
        ? null
        : Engine.FaultTally.Unchecked(Gap);

    /// <summary>Whether a test that could not be searched has run once without the simulation.</summary>
    public bool HasRunNormally { get; init; }

    /// <summary>The failure of that run; null for none.</summary>
    public string? NormalFailure { get; init; }

    /// <inheritdoc cref="Engine.FaultTally.Advice"/>
    public IReadOnlyList<string> Advice { get; init; } = [];

    /// <summary>What the test did that the search does not control, such as watching files.</summary>
    public IReadOnlyList<string> Uncontrolled { get; init; } = [];

    /// <summary>The data races that a search for races has found, without duplicates.</summary>
    public IReadOnlyList<string> Races { get; init; } = [];

    /// <summary>The data races that did no harm in a search that escalates, without duplicates.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Why the search began again with fresh static fields; null if it did not.</summary>
    public string? Restart { get; init; }

    /// <summary>The earlier version of .NET that a test was built for if it always fails; otherwise null.</summary>
    public int? BuiltFor { get; init; }

    /// <summary>The code that ran beside another thread; null unless it was measured.</summary>
    public ThreadCoverage? Coverage { get; init; }

    /// <summary>The result of running all schedules; null for a search.</summary>
    public AllSchedules? All { get; init; }

    /// <summary>Whether the test failed, or has a race that counts as a failure.</summary>
    public bool IsRed => Failure is not null || Races.Count > 0;

    /// <summary>All that there is to say besides the outcome and the failure, one line each.</summary>
    public IEnumerable<string> Remarks =>
    [
        .. Races.Select(static race => $"data race: {race}"),
        .. Races.Count > 0 ? [$"list harmless data races in {KnownRaces.FileName}"] : Array.Empty<string>(),
        .. Warnings.Take(IsRed ? 0 : MaxWarnings).Select(static race => $"data race that caused no failure: {race}"),
        .. Warnings.Count > MaxWarnings && !IsRed
            ? [string.Create(
                CultureInfo.InvariantCulture,
                $"{Warnings.Count - MaxWarnings} more data races; use --races to list them")]
            : Array.Empty<string>(),
        .. Advice.Take(IsRed ? 0 : Advice.Count).Select(static advice => $"warning: {advice}"),
        .. Uncontrolled.Select(static what => $"not controlled by the search: {what}"),
        .. Restart is null ? [] : new[] { $"static fields were reset before each execution, because {Restart}" },
        .. BuiltFor is null
            ? []
            : new[] { $"built for .NET {BuiltFor} but run on a later version, which might be the cause" },
    ];
}

/// <summary>A failing execution of a test, after shrinking.</summary>
/// <param name="Found">The failure as its process has described it.</param>
/// <param name="Doubt">Null when a fresh process had the same execution, otherwise how it differed.</param>
internal sealed record ControlledFailure(WorkerFailure Found, string? Doubt)
{
    private const string CutShort =
        "stopped at the time limit; to shrink further, run the test with vigil-sim test --shrink-seconds";

    /// <summary>How a test that always fails ends without the simulation; null if that was not tried.</summary>
    public string? Diagnosis { get; init; }

    /// <summary>What went wrong.</summary>
    public string Message => Found.Message;

    /// <summary>The failure, its stack trace, the test's output and the story.</summary>
    public string Text => Found.Text;

    /// <summary>The schedule that replays it, as text.</summary>
    public string Schedule => Found.Schedule;

    /// <summary>The full report, including whether a fresh process had the same execution.</summary>
    /// <param name="page">The path of the file that has the page.</param>
    /// <param name="replay">The command that replays its schedule.</param>
    /// <param name="bySeed">The command that brings it back from its seed; null for none.</param>
    public string Tell(string page, string replay, string? bySeed) =>
        Text
        + Section("shrunk", Found.IsCutShort ? CutShort : "")
        + Section(
            "fresh",
            Doubt is not null
                ? $"the failure was not reproduced in a new process: {Doubt}. Some state outlives an execution, "
                    + "such as a static field or a file. "
                    + "Use ResetsStatics or --reset-statics to reset static fields before each execution."
                : Found.FailsAlways ? "the test fails under every schedule that was tried"
                : "the failure was reproduced in a new process")
        + Section("plain run", Diagnosis ?? "")
        + Section("report", page)
        + (Section("replay", replay) + BySeed(bySeed)).TrimEnd();
}
