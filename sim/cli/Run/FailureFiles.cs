using Vigil.Sim.Harness.Reports;

namespace Vigil.Sim.Cli.Run;

/// <summary>Stores the schedules of failures.</summary>
internal static class FailureFiles
{
    /// <summary>The file name of a schedule, which is unique for each failure.</summary>
    public static string NameOf(Schedule schedule)
    {
        var name = schedule.Mutant.Length > 0 ? schedule.Mutant : schedule.Law;
        return $"{name}-{schedule.Seed:x}-{schedule.Hash:x16}.schedule.json";
    }

    /// <summary>Writes a schedule to a new file.</summary>
    /// <returns>False when it could not be written; the error is reported on stderr.</returns>
    public static bool SaveNew(string path, Schedule schedule) => SaveNew(path, schedule.Write());

    /// <inheritdoc cref="SaveNew(string, Schedule)"/>
    public static bool SaveNew(string path, string schedule)
    {
        try
        {
            using var file = new StreamWriter(new FileStream(path, FileMode.CreateNew));
            file.Write(schedule);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{path} can't be written: {failure.Message}");
            return false;
        }
    }

    /// <summary>Atomically replaces a file by a schedule.</summary>
    /// <returns>False when it could not be written; the error is reported on stderr.</returns>
    public static bool Replace(string path, Schedule schedule)
    {
        try
        {
            File.WriteAllText(path + ".new", schedule.Write());
            File.Move(path + ".new", path, overwrite: true);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{path} can't be written: {failure.Message}");
            return false;
        }
    }

    /// <summary>Writes a schedule to <c>failures/</c> in the current directory.</summary>
    /// <returns>The file's path; null when it could not be written, and the error is reported on stderr.</returns>
    public static string? Save(Schedule schedule)
    {
        var path = Path.Combine("failures", NameOf(schedule));
        try
        {
            Directory.CreateDirectory("failures");
            File.WriteAllText(path, schedule.Write());
            return path;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{path} can't be written: {failure.Message}");
            return null;
        }
    }
}
