using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Replays schedule files; errors are reported on stderr.</summary>
internal static class RecordedSchedule
{
    /// <summary>The option for commands that take a schedule file.</summary>
    public static readonly Option<bool> Exact = new("--exact")
    {
        Description = "For a failure of Vigil's own simulation: replay only the recorded choices, and do not search "
            + "for the failure if the build has changed.",
    };

    private static readonly ProgressLabels Attempts = new("executions", "", "failure not reproduced so far");

    /// <summary>Reads a schedule file, replays the execution, and calls a function with the result.</summary>
    /// <param name="path">The file.</param>
    /// <param name="parsed">The command line, which may have <see cref="Exact"/>.</param>
    /// <param name="then">Receives the result and returns the exit code.</param>
    /// <returns>The exit code.</returns>
    public static int Run(string path, ParseResult parsed, Func<ReplayResult, int> then)
    {
        if (Read(path) is not { } schedule)
        {
            return ExitCodes.Unusable;
        }

        if (!CanCheck(path, schedule))
        {
            return ExitCodes.Diverged;
        }

        if (SetupOptions.FindMutantError(schedule.Mutant) is { } error)
        {
            return SearchOptions.ReportError($"{path} can't be used, because of its seeded bug: {error}");
        }

        var maySearch = !parsed.GetValue(Exact) && schedule.Build != Schedule.ThisBuild && schedule.Law.Length > 0;
        return HangReport.Watch(parsed, () =>
        {
            var replay = maySearch
                ? Progress.Show(ReplayRule.MaxAttempts, Attempts, onProgress =>
                    ReplayResult.Of(schedule, onProgress: done => onProgress(done, 0)))
                : ReplayResult.Of(schedule, maxExecutions: 0);
            if (replay.Report.IsRunaway)
            {
                Console.Write(FailureText.Write(replay.Report, schedule, from: 0, path, ThisProgram.Anywhere));
                return ExitCodes.Hung;
            }

            if (replay.Fits || maySearch)
            {
                return then(replay);
            }

            Console.Error.WriteLine(Complaint(path, schedule, replay));
            return ExitCodes.Diverged;
        });
    }

    /// <summary>Whether this program has the check that failed. If not, the reason is reported on stderr.</summary>
    public static bool CanCheck(string path, Schedule schedule)
    {
        if (schedule.Test.Length > 0)
        {
            var check = schedule.Law.Length > 0 ? $"the check {schedule.Law}" : "a check";
            Console.Error.WriteLine(
                $"{path} was not replayed: it failed {check} of a property, which only the property's test can run. "
                + $"This command reproduces the failure:\n{schedule.Test}");
        }

        return schedule.Test.Length == 0;
    }

    /// <summary>Reads a schedule file; null on failure, which is reported on stderr.</summary>
    public static Schedule? Read(string path)
    {
        try
        {
            return Schedule.Read(File.ReadAllText(path));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{path} can't be read: {failure.Message}");
        }
        catch (ScheduleFormatException failure)
        {
            Console.Error.WriteLine($"{path} can't be used. {failure.Message}");
        }

        return null;
    }

    /// <summary>Describes the result in a line or two; empty for an exact replay.</summary>
    public static string Describe(string path, ReplayResult replay) => replay.Kind switch
    {
        ReplayResultKind.Refound => string.Create(
            CultureInfo.InvariantCulture,
            $"re-found in execution {replay.Executions}: {path} was recorded in another build"
            + $"{(replay.Divergence is { } where ? $" ({where})" : "")}.\n"),
        ReplayResultKind.Gone => string.Create(
            CultureInfo.InvariantCulture,
            $"gone: {path} was recorded in another build. {replay.Executions:n0} executions, with the recorded, "
            + $"similar and random orders of events, did not reproduce its failure ({replay.Recorded.Law}).\n"),
        _ => "",
    };

    private static string Complaint(string path, Schedule schedule, ReplayResult replay) =>
        schedule.Build == Schedule.ThisBuild
            ? $"{path} was recorded in this build, but the same choices now lead to a different "
                + $"execution{(replay.Divergence is { } place ? $": {place}" : "")}. "
                + "Something outside the scheduler makes a choice, or the file was changed."
            : $"{path} no longer matches this build: {replay.Divergence ?? "its hash differs"}. "
                + "Omit --exact to search for its failure.";
}
