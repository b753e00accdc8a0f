using System.Collections.Concurrent;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary><c>bugs --refresh</c>: records stored schedules again after the code has changed.</summary>
internal static class ScheduleRefresh
{
    private const int ReplayAttempts = 200;

    /// <summary>Enough to remove most choices. Stored schedules need to be small, but not minimal.</summary>
    private const int ShrinkExecutions = 40;

    /// <summary>A search for a bug may need several times as many executions as it usually does.</summary>
    private const int SearchMargin = 10;

    /// <summary>Refreshes the schedules in a folder.</summary>
    /// <returns>The exit code: 1 if a schedule could not be refreshed.</returns>
    public static int Run(string folder)
    {
        if (!Directory.Exists(folder))
        {
            return SearchOptions.ReportError($"--refresh: the folder {folder} does not exist.");
        }

        var paths = Directory.GetFiles(folder, "*.schedule.json").Order(StringComparer.Ordinal).ToList();
        var failed = Partitioner.Create(paths, loadBalance: true).AsParallel().Count(static path => !TryRefresh(path));
        Console.WriteLine($"{paths.Count - failed} of {paths.Count} schedules are up to date.");
        return failed == 0 ? ExitCodes.Held : ExitCodes.Broken;
    }

    private static bool TryRefresh(string path)
    {
        try
        {
            var stored = Schedule.Read(File.ReadAllText(path));
            if (Record(stored) is not { } recorded)
            {
                return true;
            }

            Console.WriteLine($"refreshed {path}");
            return FailureFiles.Replace(path, StoredSchedule.Write(recorded));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException
            or ScheduleFormatException or InvalidOperationException)
        {
            Console.Error.WriteLine($"{path} can't be refreshed. {failure.Message}");
            return false;
        }
    }

    /// <summary>Returns the schedule for this build; null if the stored schedule is up to date.</summary>
    /// <exception cref="InvalidOperationException">No valid schedule was found.</exception>
    private static Schedule? Record(Schedule stored)
    {
        var hasMutant = stored.Mutant.Length > 0;
        var replay = ReplayResult.Of(stored, hasMutant ? ReplayAttempts : 0);
        if (replay.Fits && StoredSchedule.FindProblem(stored) is null)
        {
            return null;
        }

        Schedule recorded;
        if (hasMutant)
        {
            var found = replay.Kind == ReplayResultKind.Gone ? Search(stored) : replay.Schedule;
            var shrinker = FailureShrinker.Within(ShrinkExecutions) with { NeedsMutant = true };
            recorded = found.As(shrinker.Shrink(found.Run()).Smallest);
        }
        else
        {
            recorded = replay.Schedule with { Law = stored.Law };
        }

        return StoredSchedule.FindProblem(recorded) is { } problem
            ? throw new InvalidOperationException(problem)
            : recorded;
    }

    private static Schedule Search(Schedule stored)
    {
        var mutant = DeliberateBugs.CaseOf(stored.Mutant, stored.Suite)
            ?? new MutantCase(stored.Mutant, stored.Suite) { Laws = stored.Setup.Laws };
        var loop = new SearchLoop(Strategy.Random, 1, SearchMargin * mutant.MaxExecutions, TimeProvider.System);
        var result = new SuiteSearch(mutant.Setup, loop).Run();
        return result.Failure is { } failure
            ? Schedule.Of(failure, result.Seed, $"{loop.Strategy}")
            : throw new InvalidOperationException($"{stored.Mutant} was not found in {result.Executions} executions.");
    }
}
