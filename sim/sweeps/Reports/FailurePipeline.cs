using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Reports;

/// <summary>Saves, shrinks and describes a failure of any suite or property.</summary>
/// <param name="Program">The command that runs the simulator.</param>
/// <param name="Save">Writes a text to a file with a name. Returns the path, or null if the write failed.</param>
/// <param name="Announce">Receives a summary of the failure before it is shrunk, which may take long.</param>
internal sealed record FailurePipeline(string Program, Func<string, string, string?> Save, Action<string> Announce)
{
    /// <summary>Shrinks the failure.</summary>
    public FailureShrinker Shrinker { get; init; } = new();

    /// <summary>Runs work that a signal must not interrupt.</summary>
    public Action<Action> Shield { get; init; } = static work => work();

    /// <summary>Saves a failure, shrinks it, and replaces its file with the smaller schedule.</summary>
    /// <param name="failure">The execution.</param>
    /// <param name="found">Its schedule.</param>
    /// <param name="bySeed">The command that reproduces the failure from its seed; null if there is none.</param>
    public SavedFailure Run(SuiteRun failure, Schedule found, string? bySeed)
    {
        string? path = null;
        Shield(() =>
        {
            path = Save(found.FileName, found.Write());
            Announce(FailureSections.Found($"{failure.Failure}", path, bySeed));
        });

        var shrunk = Shrinker.Shrink(failure);
        var schedule = found.As(shrunk.Smallest);
        path = path is null ? null : Save(found.FileName, schedule.Write());
        var report = FailureText.Write(shrunk.Smallest, schedule, shrunk.StepsBefore, path, Program, bySeed);
        return new SavedFailure(shrunk.Smallest, schedule, path, report);
    }
}

/// <summary>A failure after it was shrunk and saved.</summary>
/// <param name="Run">The smallest execution.</param>
/// <param name="Schedule">Its schedule.</param>
/// <param name="Path">The path of its file; null if the file could not be written.</param>
/// <param name="Report">Its report.</param>
internal sealed record SavedFailure(SuiteRun Run, Schedule Schedule, string? Path, string Report);
