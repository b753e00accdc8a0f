using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;

namespace Vigil.Sim.Testing.Hosting;

/// <summary>The settings of a test from its environment, and where its failures are saved.</summary>
/// <param name="Schedule">The path of a schedule to replay; empty for none.</param>
/// <param name="Seed">The first seed as text; empty for the test's own.</param>
/// <param name="Folder">The folder in which failures are saved.</param>
internal sealed record TestSettings(string Schedule, string Seed, string Folder)
{
    private const string ScheduleVariable = "VIGIL_TEST_SCHEDULE";
    private const string SeedVariable = "VIGIL_TEST_SEED";

    /// <summary>
    /// The maximum length of a test's name in a file name: file systems allow 255 bytes, with the suffixes.
    /// </summary>
    private const int NameMax = 150;

    /// <summary>Returns the arguments of <c>dotnet test</c> that select a test by its method.</summary>
    public Func<string, string> Filter { get; init; } = ByName;

    /// <summary>Reads the settings of this process.</summary>
    public static TestSettings OfProcess() => new(
        Environment.GetEnvironmentVariable(ScheduleVariable) ?? "",
        Environment.GetEnvironmentVariable(SeedVariable) ?? "",
        Path.Combine(AppContext.BaseDirectory, "failures"));

    /// <summary>The schedule to replay; null when none is set, or when it belongs to another test.</summary>
    /// <exception cref="ScheduleFormatException">
    /// The file can't be read or is not a schedule. The message says why.
    /// </exception>
    public SimulationSchedule? Load(string test)
    {
        if (Schedule.Length == 0)
        {
            return null;
        }

        try
        {
            var schedule = SimulationSchedule.Read(File.ReadAllText(Schedule));
            return schedule.Test == test ? schedule : null;
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or ScheduleFormatException)
        {
            throw new ScheduleFormatException($"{ScheduleVariable}: {Schedule} can't be replayed. {failure.Message}");
        }
    }

    /// <summary>The first seed; null when none is set.</summary>
    /// <exception cref="FormatException">The setting is not a valid seed.</exception>
    public ulong? ReadSeed() =>
        Seed.Length == 0 ? null
        : Seeds.TryParse(Seed, out var seed) ? seed
        : throw new FormatException($"{SeedVariable}: '{Seed}' is not a seed; seeds look like 0x2a or 42.");

    /// <summary>Saves the schedule of a failure.</summary>
    /// <returns>The command that replays it.</returns>
    public string Save(SimulationSchedule schedule)
    {
        var path = PathOf(schedule, "schedule.json");
        File.WriteAllText(path, schedule.Write());
        return Paste(ScheduleVariable, path, schedule.Test, Filter);
    }

    /// <summary>Saves the HTML page of a failure.</summary>
    /// <returns>The path of the page.</returns>
    public string SavePage(SimulationSchedule schedule, string page)
    {
        var path = PathOf(schedule, "html");
        File.WriteAllText(path, page);
        return path;
    }

    /// <summary>The command that repeats the execution of a seed.</summary>
    public string PasteSeed(ulong seed, string test) =>
        Paste(SeedVariable, string.Create(CultureInfo.InvariantCulture, $"0x{seed:x}"), test, Filter);

    /// <summary>The command that replays a schedule file.</summary>
    public static string PasteSchedule(string path, string test) => Paste(ScheduleVariable, path, test, ByName);

    /// <summary>
    /// A file name for a test, without an extension: short enough for every file system, and unique even for theories
    /// with long arguments, or with arguments that differ only in punctuation.
    /// </summary>
    public static string FileNameOf(string test)
    {
        var name = string.Concat(test.Select(static c => char.IsAsciiLetterOrDigit(c) ? c : '_'));
        return name.Length <= NameMax && test.All(static c => char.IsAsciiLetterOrDigit(c) || "_.()".Contains(c))
            ? name
            : $"{name[..Math.Min(name.Length, NameMax)]}-"
                + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(test)))[..8];
    }

    private string PathOf(SimulationSchedule schedule, string kind)
    {
        Directory.CreateDirectory(Folder);
        return Path.Combine(Folder, $"{FileNameOf(schedule.Test)}-{schedule.Hash:x16}.{kind}");
    }

    private static string ByName(string method) =>
        $"--filter \"FullyQualifiedName{(method.Contains('.') ? "=" : "~.")}{method}\"";

    private static string Paste(string variable, string value, string test, Func<string, string> select)
    {
        // Test filters don't know the arguments of a theory.
        var filter = $"dotnet test {select(test.Split('(')[0])}";
        return OperatingSystem.IsWindows()
            ? $"$env:{variable}='{value}'; {filter}; $env:{variable}=''"
            : $"{variable}='{value}' {filter}";
    }
}
