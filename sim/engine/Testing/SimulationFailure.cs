using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Sim.Testing;

/// <summary>Represents a failing execution after shrinking.</summary>
public sealed record SimulationFailure : IFailure<SimulationFailure>
{
    private const string Unstable =
        "The same choices led to a different execution, so this failure can't be replayed. The\n"
        + "test depends on a real clock, thread or random number, or on static state.";

    private const string UnseededAdvice =
        "No command can reproduce this failure, because FsCheck generated the input from its own seed.\n"
        + "Use [SeededProperty] from the package Vigil.Simulation.FsCheck instead of [Property]. It shrinks\n"
        + "the schedule too, and prints one seed that reproduces both the input and the schedule.";

    /// <summary>Gets the failure message.</summary>
    public required string Message { get; init; }

    /// <summary>Gets the seed of the original execution, before shrinking.</summary>
    public required ulong Seed { get; init; }

    /// <summary>Gets the hash of the original execution.</summary>
    public required ulong Hash { get; init; }

    /// <summary>
    /// Gets the one-based number of the execution in its search, or 0 if the failure does not come from a search.
    /// </summary>
    public required int Execution { get; init; }

    /// <summary>Gets the number of choices in the original execution.</summary>
    public required int ChoicesFound { get; init; }

    /// <summary>Gets the schedule of the shrunk execution, which you can replay.</summary>
    public required SimulationSchedule Schedule { get; init; }

    /// <summary>
    /// Gets the trace of the shrunk execution: its messages, faults and notes in order. The last line is the failure.
    /// </summary>
    public IReadOnlyList<string> Story => [.. Lines.Select(static line => $"{line}")];

    /// <summary>Gets a value indicating whether the same choices led to the same execution again.</summary>
    /// <remarks>
    /// If the value is <see langword="false"/>, the test depends on something that the simulation does not control, and
    /// the failure can be neither shrunk nor replayed.
    /// </remarks>
    public required bool IsDeterministic { get; init; }

    /// <summary>Gets the commands that reproduce the failure: first from its schedule, then from its seed.</summary>
    /// <remarks>
    /// The commands work in any shell and folder. The list is empty if only the methods of <see cref="Simulation"/> can
    /// reproduce the failure.
    /// </remarks>
    public IReadOnlyList<string> Commands { get; init; } = [];

    /// <summary>Returns the full failure report, including the numbered lines of the trace.</summary>
    public override string ToString()
    {
        var changed = Schedule.Choices.Count(static choice => choice.Value > 0);

        // With fewer faults, an execution can be longer.
        var shrunk = Schedule.Choices.Count > ChoicesFound
            ? $"to {changed} choices that differ from the default"
            : $"from {ChoicesFound} choices to {Schedule.Choices.Count}; {changed} differ from the default";

        // The heading has the whole message.
        var lines = Lines.Select((line, index) =>
            index == Lines.Count - 1 ? ($"{line}".Split('\n')[0].TrimEnd(), true) : ($"{line}", line.IsOfSearch));
        return Head([Message], SeedText ?? $"{Seeds.Format(Seed)} ({Schedule.Strategy})")
            + Section("input", Schedule.Input?.Text ?? "")
            + Section("unstable", IsDeterministic ? "" : Unstable)
            + Section("note", UnsimulatedCalls is [] ? "" : DescribeUnsimulatedCalls())
            + Section("shrunk", HasUnseededInput ? "" : shrunk)
            + Trace([.. lines])
            + Section("report", PagePath)
            + Section("replay", Again)
            + BySeed(string.Join('\n', Commands.Skip(1)))
            + Notes;
    }

    /// <inheritdoc/>
    SimulationFailure IFailure<SimulationFailure>.WithNote(string section) => this with { Notes = Notes + section };

    /// <summary>The sections about the steps of the <see cref="FailurePipeline"/> that failed.</summary>
    internal string Notes { get; init; } = "";

    /// <summary>The seed as the report prints it; null for its number and its strategy.</summary>
    internal string? SeedText { get; init; }

    /// <summary>The calls in the test's code that the fast mode doesn't simulate, and that may be the cause.</summary>
    internal IReadOnlyList<UnsimulatedCall> UnsimulatedCalls { get; init; } = [];

    /// <summary>The path of the saved HTML page; empty if none was saved.</summary>
    internal string PagePath { get; init; } = "";

    /// <summary>True when the test ran in an FsCheck property whose input does not follow from the seed.</summary>
    internal bool HasUnseededInput { get; init; }

    /// <summary>True when the seed alone determines the original execution.</summary>
    internal bool FollowsFromSeed =>
        Enum.TryParse<Strategy>(Schedule.Strategy, out var strategy) && Searches.IsIndependent(strategy)
        && Report?.Aiming is null;

    /// <summary>The execution that the story is of; null when a step of it did not end.</summary>
    internal TestReport? Report { get; init; }

    /// <summary>The story, before it is formatted as text.</summary>
    internal IReadOnlyList<TraceLine> Lines { get; init; } = [];

    /// <summary>Returns a self-contained HTML report of the failure.</summary>
    /// <remarks>The report has a column for each machine or thread. Time runs from top to bottom.</remarks>
    public string ToPage() => PageWriter.Write(TestPage.Of(this));

    private string DescribeUnsimulatedCalls() =>
        $"The fast mode doesn't simulate {string.Join(", or ", UnsimulatedCalls)}.\n"
        + "That may be the cause. Use the clock and the choices of the simulation, or use simulated machines.";

    /// <summary>How to reproduce the failure.</summary>
    private string Again
    {
        get
        {
            if (!IsDeterministic)
            {
                return "not possible; see unstable";
            }

            if (HasUnseededInput)
            {
                return UnseededAdvice;
            }

            if (Commands.Count > 0)
            {
                return Commands[0];
            }

            var bySeed = FollowsFromSeed
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $"Simulation.Run(0x{Seed:x}, options, test) for the original failure; ")
                : "";
            return $"{bySeed}Simulation.Replay(failure.Schedule, test) for the shrunk failure";
        }
    }
}
