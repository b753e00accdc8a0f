using Vigil.Sim.Engine;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>A failure of a suite, as far as it was shrunk and saved.</summary>
/// <param name="Run">The smallest execution.</param>
/// <param name="Schedule">Its schedule.</param>
/// <param name="Program">The command that runs the simulator.</param>
internal sealed record SavedFailure(SuiteRun Run, Schedule Schedule, string Program) : IFailure<SavedFailure>
{
    /// <summary>The path of the schedule file; null if the file could not be written.</summary>
    public string? Path { get; init; }

    /// <summary>The <see cref="SuiteRun.Steps"/> before shrinking.</summary>
    public int StepsBefore { get; init; }

    /// <summary>What brings the failure back without its file.</summary>
    public FailureSeed Seed { get; init; } = FailureSeed.None;

    /// <summary>The sections about the steps of the <see cref="FailurePipeline"/> that failed.</summary>
    public string Notes { get; init; } = "";

    /// <summary>Replays the schedule for its trace, and formats the report.</summary>
    public string Report => FailureText.Write(Run, Schedule, StepsBefore, Path, Program, Seed) + Notes;

    /// <inheritdoc/>
    public SavedFailure WithNote(string section) => this with { Notes = Notes + section };
}
