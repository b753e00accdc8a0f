using Vigil.Sim.Control;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Framework;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Cli;

/// <summary>What the replay of a test does besides.</summary>
internal enum ReplayMode
{
    /// <summary>Nothing.</summary>
    Plain,

    /// <summary>It searches for the choice that decides the failure.</summary>
    RanksCauses,

    /// <summary>It waits for a debugger.</summary>
    Debugs,
}

/// <summary>Replays the schedule file of a user's own test; errors are reported on stderr.</summary>
internal static class RecordedTest
{
    /// <summary>Whether a file is the schedule of a test, even if it is otherwise invalid.</summary>
    public static bool IsIn(string path)
    {
        try
        {
            return !ScheduleFile.IsOfSuite(File.ReadAllText(path));
        }
        catch (Exception failure) when (
            failure is IOException or UnauthorizedAccessException or ScheduleFormatException)
        {
            // Whoever reads it as the schedule of a workload reports the error.
            return false;
        }
    }

    /// <summary>Replays the test in the assembly that it was recorded with.</summary>
    /// <param name="path">The file.</param>
    /// <param name="mode">What to do besides.</param>
    /// <param name="then">Receives the failure and returns the exit code.</param>
    /// <param name="stop">Cancels the replay.</param>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(
        string path, ReplayMode mode, Func<WorkerFailure, int> then, CancellationToken stop)
    {
        try
        {
            var schedule = SimulationSchedule.Read(await File.ReadAllTextAsync(path, stop));
            if (schedule.Place is not { } place)
            {
                return SearchOptions.ReportError(
                    $"{path} is from a test that simulates machines. Only the test's own program can replay it: "
                    + (schedule.Test.Length == 0
                        ? "Simulation.Replay(SimulationSchedule.Read(…), test)"
                        : TestSettings.PasteSchedule(Path.GetFullPath(path), schedule.Test)));
            }

            if (!File.Exists(place.Assembly))
            {
                return SearchOptions.ReportError(
                    $"{path} was recorded with {place.Assembly}, which does not exist here. Replay it with your own "
                    + $"build: `{ThisProgram.Name} test --schedule {Shell.Quote(path)}` in the test project, or "
                    + $"`{ThisProgram.Name} run <tests.dll> --schedule {Shell.Quote(path)}`.");
            }

            Termination.Defer(RunTests.StopTime);
            var tests = await ControlledTests.OpenAsync(
                place.Assembly, static step => Console.Error.WriteLine(step + " …"), lists: false, stop: stop);
            return await RunAsync(tests, place, schedule, mode, then, stop);
        }
        catch (ScheduleFormatException failure)
        {
            return SearchOptions.ReportError($"{path} can't be used. {failure.Message}");
        }
        catch (Exception failure) when (failure is FrameworkException or ControlledTestException or IOException
            or UnauthorizedAccessException)
        {
            return SearchOptions.ReportError(failure.Message);
        }
        catch (OperationCanceledException)
        {
            return ExitCodes.Stopped;
        }
    }

    /// <summary>Replays the test in an assembly that is already loaded.</summary>
    public static async Task<int> RunAsync(
        ControlledTests tests,
        TestPlace place,
        SimulationSchedule schedule,
        ReplayMode mode,
        Func<WorkerFailure, int> then,
        CancellationToken stop)
    {
        Action<string>? onDebuggee = mode == ReplayMode.Debugs ? Console.Error.WriteLine : null;
        var ranksCauses = mode == ReplayMode.RanksCauses;
        if (await tests.ReplayAsync(place.Name, schedule, ranksCauses, onDebuggee, stop) is { } failure)
        {
            return then(failure);
        }

        Console.Error.WriteLine($"{schedule.Test} passes with this schedule. Searching the test again …");
        var result = await tests.SearchAgainAsync(place, schedule, stop);
        if (result.Failure is { } other)
        {
            var saved = TestVerdict.SaveSchedule(place.Name, other.Schedule);
            Console.WriteLine($"not gone  {schedule.Test} fails with another schedule, which is saved in {saved}");
            return then(other.Found);
        }

        var verdict = TestVerdict.Of(result with { Untried = null }, TimeSpan.Zero);
        Console.WriteLine(verdict.Outcome == Outcome.Passed
            ? $"gone      {schedule.Test} passes with this schedule, and in a new search of {result.Counted}."
            : $"unknown   {schedule.Test} passes with this schedule, but a new search doesn't: {verdict.Message}");
        return verdict.Outcome == Outcome.Passed ? ExitCodes.Held : ExitCodes.Broken;
    }

    /// <summary>Prints a failure.</summary>
    public static int Print(WorkerFailure failure)
    {
        Console.Write(failure.Text);
        return ExitCodes.Broken;
    }
}
