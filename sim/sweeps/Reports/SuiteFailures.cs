using Vigil.Sim.Engine;
using Vigil.Sim.Suites;
using static Vigil.Sim.Engine.FailureSections;

namespace Vigil.Sim.Sweeps;

/// <summary>Takes a failure of any suite or property through the <see cref="FailurePipeline"/>.</summary>
/// <param name="Program">The command that runs the simulator.</param>
/// <param name="Save">Writes a text to a file with a name. Returns the path, or null if the write failed.</param>
/// <param name="Announce">Receives the violation and its seed first, and then the path of the unshrunk file.</param>
internal sealed record SuiteFailures(string Program, Func<string, string, string?> Save, Action<string> Announce)
{
    /// <summary>Shrinks the failure; null to leave it as it was found.</summary>
    public FailureShrinker? Shrinker { get; init; } = new();

    /// <summary>Runs work that a signal must not interrupt.</summary>
    public Action<Action> Shield { get; init; } = static work => work();

    /// <summary>Saves a failure, shrinks it, and replaces its file with the smaller schedule.</summary>
    /// <param name="run">The execution.</param>
    /// <param name="seed">Its seed.</param>
    /// <param name="strategy">The strategy that found it.</param>
    /// <param name="printed">What brings the failure back without its file.</param>
    public SavedFailure Report(SuiteRun run, ulong seed, string strategy, FailureSeed printed)
    {
        var unverified = Schedule.Of(run.Setup, run.ScheduleChoices, seed, strategy);
        var failure = new SavedFailure(run, unverified, Program) { StepsBefore = run.Steps, Seed = printed };
        Shield(() =>
        {
            Announce(Found($"{run.Failure}", printed.Text));
            failure = failure.Then("Replaying", static found => found with { Schedule = found.Schedule.As(found.Run) })
                .Then("Saving", found => found with { Path = Save(found.Schedule.FileName, found.Schedule.Write()) });
            Announce(Section("saved", failure.Path ?? "") + BySeed(printed.Command));
        });
        return run.IsRunaway || failure.Notes.Length > 0 ? failure
            : Shrinker is { } shrinker ? failure.Then("Shrinking", found => Shrink(found, shrinker))
            : failure.WithNote(ShrinkQuota.Note);
    }

    private SavedFailure Shrink(SavedFailure found, FailureShrinker shrinker)
    {
        Announce("Shrinking the failure …\n\n");
        var shrunk = shrinker.Shrink(found.Run);
        var schedule = found.Schedule.As(shrunk.Smallest);
        var path = found.Path is null ? null : Save(found.Schedule.FileName, schedule.Write());
        return found with { Run = shrunk.Smallest, Schedule = schedule, Path = path, StepsBefore = shrunk.StepsBefore };
    }
}
