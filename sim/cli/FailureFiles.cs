using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Stores the schedules of failures.</summary>
internal static class FailureFiles
{
    /// <summary>Saves a failure in <c>failures/</c>, and announces it on standard output.</summary>
    public static SuiteFailures OfSuites { get; } =
        new(ThisProgram.Anywhere, Save, Console.Write) { Shield = Termination.Shield };

    /// <summary>Saves, shrinks and prints a failure.</summary>
    /// <param name="execution">The number of the failing execution in its search, from 1.</param>
    /// <param name="report">Takes the failure through its steps.</param>
    /// <returns>The exit code.</returns>
    public static int Print(int execution, Func<SuiteFailures, SavedFailure> report)
    {
        Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"A property was violated in execution {execution}."));
        var failure = report(OfSuites);
        Console.Write(failure.Report);
        return failure.Run.IsRunaway ? ExitCodes.Hung : ExitCodes.Broken;
    }

    /// <summary>Writes a schedule to a new file.</summary>
    /// <returns>False when it could not be written; the error is reported on stderr.</returns>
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
    public static bool Replace(string path, Schedule schedule) => Replace(path, schedule.Write());

    /// <summary>Atomically replaces a file by a text.</summary>
    /// <returns>False when it could not be written; the error is reported on stderr.</returns>
    public static bool Replace(string path, string text)
    {
        try
        {
            Termination.Shield(() => AtomicFile.Write(path, text));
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
    public static string? Save(Schedule schedule) => Save(schedule.FileName, schedule.Write());

    /// <inheritdoc cref="Save(Schedule)"/>
    public static string? Save(string name, string schedule)
    {
        var path = Path.GetFullPath(Path.Combine("failures", name));
        try
        {
            Directory.CreateDirectory("failures");
            return Replace(path, schedule) ? path : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{path} can't be written: {failure.Message}");
            return null;
        }
    }
}
