using System.Collections.Concurrent;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary><c>bugs --refresh</c>: records stored schedules again, which saves the tests a search.</summary>
internal static class ScheduleRefresh
{
    /// <summary>Enough to remove most choices. Stored schedules need to be small, but not minimal.</summary>
    private const int ShrinkExecutions = 40;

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
        var found = StoredSchedule.Reproduce(stored);
        if (found.Hash == stored.Hash)
        {
            return null;
        }

        var shrinker = FailureShrinker.Within(ShrinkExecutions) with { NeedsMutant = true };
        return stored.Mutant.Length > 0 ? found.As(shrinker.Shrink(found.Run()).Smallest) : found;
    }
}
