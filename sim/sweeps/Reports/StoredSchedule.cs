using Vigil.Sim.Engine;

namespace Vigil.Sim.Sweeps;

/// <summary>A schedule that the repository keeps as a regression test.</summary>
internal static class StoredSchedule
{
    /// <summary>The size above which a file is compact. The order of events helps when the code changes.</summary>
    private const int MaxCompleteLength = 3_500;

    /// <summary>Returns the text of the file.</summary>
    public static string Write(Schedule schedule)
    {
        // The fingerprint would change in every file whenever the files are recorded again.
        schedule = schedule with { Build = "" };
        var complete = schedule.Write();
        return complete.Length <= MaxCompleteLength ? complete : (schedule with { IsCompact = true }).Write();
    }

    /// <summary>
    /// Checks that a schedule violates its law without a search, and that the same input passes with the bug off.
    /// A schedule without a seeded bug must replay exactly, and pass.
    /// </summary>
    /// <returns>What is wrong; null if the schedule is a valid regression test.</returns>
    public static string? FindProblem(Schedule schedule)
    {
        var replay = ReplayResult.Of(schedule, ReplayRule.AdaptedAttempts);
        if (schedule.Mutant.Length == 0)
        {
            return !replay.Report.Holds ? $"It fails. {replay.Report.Findings[0]}"
                : !replay.Fits
                    ? "The schedule no longer matches this build, so it might not reach the situation that it guards."
                : null;
        }

        if (replay.Kind == ReplayResultKind.Gone)
        {
            return $"The schedule no longer violates {schedule.Law} with the bug {schedule.Mutant}.";
        }

        var withoutBug = replay.Report.RepeatWithoutMutant();
        return withoutBug.Holds ? null : $"The schedule also fails with the bug disabled. {withoutBug.Findings[0]}";
    }
}
