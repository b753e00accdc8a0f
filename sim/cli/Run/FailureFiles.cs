using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Cli.Run;

/// <summary>Stores the schedules of failures.</summary>
internal static class FailureFiles
{
    /// <summary>Writes a schedule to a new file.</summary>
    /// <returns>False when it could not be written; the error is reported on stderr.</returns>
    public static bool SaveNew(string path, Schedule schedule) => SaveNew(path, schedule.Write());

    /// <inheritdoc cref="SaveNew(string, Schedule)"/>
    public static bool SaveNew(string path, string schedule)
    {
        try
        {
            Termination.Shield(() =>
            {
                using var file = new StreamWriter(new FileStream(path, FileMode.CreateNew));
                file.Write(schedule);
            });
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
            Termination.Shield(() => AtomicFile.Write(path, schedule.Write()));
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
        var path = Path.Combine("failures", schedule.FileName);
        try
        {
            Directory.CreateDirectory("failures");
            Termination.WriteFile(path, schedule.Write());
            return path;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{path} can't be written: {failure.Message}");
            return null;
        }
    }
}
