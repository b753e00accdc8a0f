using Vigil.Sim.Engine;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>A recorded execution of any suite, replayed in a build that may differ from the original.</summary>
/// <param name="Kind">The verdict of <see cref="ReplayRule"/>.</param>
/// <param name="Report">The execution; if the failure is gone, the execution of the recorded choices.</param>
/// <param name="Recorded">The schedule that was replayed.</param>
/// <param name="Executions">The number of executions.</param>
internal sealed record ReplayResult(ReplayResultKind Kind, SuiteRun Report, Schedule Recorded, int Executions)
{
    /// <summary>The first choice that differs from the recording; null if there is none, or it is unknown.</summary>
    public string? Divergence { get; private init; }

    /// <summary>Whether the recorded choices produce the recorded execution, whatever its verdict is now.</summary>
    public bool Fits { get; private init; }

    /// <summary>The complete schedule that replays <see cref="Report"/> in this build.</summary>
    public Schedule Schedule => field ??= Recorded.As(Report);

    /// <summary>Replays a schedule, and searches for its failure if the recorded choices do not show it.</summary>
    /// <param name="schedule">The recording.</param>
    /// <param name="maxExecutions">The maximum number of executions of the search; 0 for no search.</param>
    /// <param name="onProgress">Receives the number of executions of the search, after each execution.</param>
    /// <exception cref="InvalidOperationException">This build lacks the mutant, or the check that failed.</exception>
    public static ReplayResult Of(
        Schedule schedule, int maxExecutions = ReplayRule.MaxAttempts, Action<long>? onProgress = null)
    {
        if (schedule.Test.Length > 0)
        {
            throw new InvalidOperationException($"Only its test can run the check that failed: {schedule.Test}");
        }

        var setup = schedule.Setup;
        var first = schedule.Run();
        var divergence = schedule.IsCompact ? null : ReplayChooser.FindDivergence(schedule.Choices, first.Choices);
        var fits = first.Hash == schedule.Hash && divergence is null;
        var hasFailure = schedule.Law.Length > 0;
        var attempts = ReplayRule.Attempts(schedule.Choices, schedule.Order, hasFailure ? maxExecutions : 0);
        var (kind, run, executions) = ReplayRule.Apply(
            first, fits, attempts.Select(Attempt), run => hasFailure ? run.Failure is not null : fits);
        return new ReplayResult(kind, run, schedule, executions) { Fits = fits, Divergence = divergence };

        SuiteRun Attempt(IChooser chooser, int index)
        {
            var attempt = setup.Run(chooser);
            onProgress?.Invoke(index + 1);
            return attempt;
        }
    }
}
