using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Engine;

/// <summary>The settings of a test from its environment, and where its failures are saved.</summary>
/// <param name="Schedule">The path of a schedule to replay; empty for none.</param>
/// <param name="Seed">The first seed as text; empty for the test's own.</param>
/// <param name="Folder">The folder in which failures are saved.</param>
internal sealed record TestSettings(string Schedule, string Seed, string Folder)
{
    /// <summary>The path of a schedule file. The test that the file belongs to replays it.</summary>
    public const string ScheduleVariable = "VIGIL_TEST_SCHEDULE";

    /// <summary>The first seed of each search, such as <c>42</c> or <c>0x2a</c>.</summary>
    public const string SeedVariable = "VIGIL_TEST_SEED";

    /// <summary>The number of executions in each search. It replaces the test's own limits.</summary>
    public const string ExecutionsVariable = "VIGIL_TEST_EXECUTIONS";

    /// <summary>
    /// The maximum length of a test's name in a file name: file systems allow 255 bytes, with the suffixes.
    /// </summary>
    private const int NameMax = 150;

    /// <summary>The number of executions as text; empty for the test's own limits.</summary>
    public string Executions { get; init; } = "";

    /// <summary>The folder from which <c>dotnet test</c> shows the warnings of passing tests; null for none.</summary>
    public string? WarningFolder { get; init; }

    /// <summary>The filter that selects the test if its project is a program, as with TUnit; otherwise null.</summary>
    public string? TreeNode { get; init; }

    /// <summary>Reads the settings of this process.</summary>
    public static TestSettings OfProcess() => new(
        Environment.GetEnvironmentVariable(ScheduleVariable) ?? "",
        Environment.GetEnvironmentVariable(SeedVariable) ?? "",
        Path.Combine(AppContext.BaseDirectory, "failures"))
    {
        Executions = Environment.GetEnvironmentVariable(ExecutionsVariable) ?? "",
        WarningFolder = Path.Combine(AppContext.BaseDirectory, "vigil-warnings"),
    };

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

    /// <summary>The number of executions; null when none is set.</summary>
    /// <exception cref="FormatException">The setting is not a positive number.</exception>
    public int? ReadExecutions() =>
        Executions.Length == 0 ? null
        : int.TryParse(Executions, CultureInfo.InvariantCulture, out var count) && count >= 1 ? count
        : throw new FormatException($"{ExecutionsVariable}: '{Executions}' is not a whole number of at least 1.");

    /// <summary>Saves a failure before it is shrunk, and tells of it on standard error.</summary>
    /// <param name="schedule">The failure.</param>
    /// <param name="bySeed">The command that brings it back from its seed; null for none.</param>
    public void SaveUnshrunk(SimulationSchedule schedule, string? bySeed)
    {
        Console.Error.Write(FailureSections.Found($"{schedule.Test}: {schedule.Message}", Seeds.Format(schedule.Seed)));
        var saved = FailurePipeline.Describe("Saving", () =>
            FailureSections.Section("saved", Write(PathOfUnshrunk(schedule.Test), schedule.Write())));
        Console.Error.Write(saved + FailureSections.BySeed(bySeed));
    }

    /// <summary>Reports why the pass of a test says less than it seems to.</summary>
    /// <remarks>
    /// <c>dotnet test</c> hides the output of a passing test, so Vigil.Simulation.targets shows a file as warnings.
    /// </remarks>
    /// <param name="test">The name of the test.</param>
    /// <param name="advice">What the pass leaves open.</param>
    /// <returns>The warnings for the test's own output, each after a line break.</returns>
    public string Warn(string test, IReadOnlyCollection<string> advice)
    {
        string[] warnings = [.. advice.Select(static text => $"warning: {text}")];
        if (warnings.Length > 0 && WarningFolder is not null)
        {
            var lines = advice.Select(text => $"{test}: {text}".ReplaceLineEndings(" ") + "\n");
            try
            {
                Directory.CreateDirectory(WarningFolder);
                AtomicFile.Write(Path.Combine(WarningFolder, $"{FileNameOf(test)}.txt"), string.Concat(lines));
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // A read-only output folder must not fail a passing test.
                warnings = [.. warnings, $"warning: dotnet test can't show these warnings: {failure.Message}"];
            }
        }

        return string.Concat(warnings.Select(static warning => $"\n{warning}"));
    }

    /// <summary>Writes the result of <see cref="Warn"/> to the console, for a test without other output.</summary>
    public static void PrintWarnings(string test, string warnings) =>
        Console.Write(warnings.Length > 0 ? $"{test}{warnings}\n" : "");

    /// <summary>Formats what a passing test has left out, for <see cref="PrintWarnings"/>.</summary>
    public static string ListLeftOut(IEnumerable<string> leftOut) =>
        string.Concat(leftOut.Select(static what => $"\nleft out: {what}"));

    /// <summary>Saves the schedule and the HTML page of a failure, in place of its unshrunk schedule.</summary>
    /// <param name="failure">The failure.</param>
    /// <param name="bySeed">The command that reproduces the failure from its seed; null for none.</param>
    /// <param name="variables">Further variables for the command that replays the schedule, as NAME=value.</param>
    /// <returns>The failure with its commands and the path of its page.</returns>
    public SimulationFailure Save(SimulationFailure failure, string? bySeed, params string[] variables)
    {
        return failure.Then("Saving", WithCommands)
            .Then("Writing the page", one => one with { PagePath = SavePage(one.Schedule, one.ToPage()) });

        SimulationFailure WithCommands(SimulationFailure one)
        {
            string?[] commands = one.IsDeterministic ? [Save(one.Schedule, variables), bySeed] : [];
            DeleteUnshrunk(one.Schedule.Test);
            return one with { Commands = [.. commands.OfType<string>()] };
        }
    }

    /// <summary>Saves the schedule of a failure.</summary>
    /// <returns>The command that replays it, and that also sets some variables.</returns>
    public string Save(SimulationSchedule schedule, params string[] variables)
    {
        var path = Write(PathOf(schedule, "schedule.json"), schedule.Write());
        return Paste(AppContext.BaseDirectory, schedule.Test, TreeNode, [$"{ScheduleVariable}={path}", .. variables]);
    }

    /// <summary>Saves the HTML page of a failure.</summary>
    /// <returns>The path of the page.</returns>
    public string SavePage(SimulationSchedule schedule, string page) => Write(PathOf(schedule, "html"), page);

    /// <summary>Deletes what <see cref="SaveUnshrunk"/> has saved of a test, if anything.</summary>
    public void DeleteUnshrunk(string test)
    {
        if (PathOfUnshrunk(test) is var path && File.Exists(path))
        {
            File.Delete(path);
        }
    }

    /// <summary>Saves the HTML page of a test's latest failure, and replaces the previous one.</summary>
    /// <returns>The path of the page.</returns>
    public string SaveLatestPage(string test, string page) =>
        Write(Path.Combine(Folder, $"{FileNameOf(test)}.html"), page);

    /// <summary>Saves a text about a test's latest failure, and replaces the previous text of that kind.</summary>
    /// <returns>The path of the file.</returns>
    public string SaveText(string test, string kind, string text) =>
        Write(Path.Combine(Folder, $"{FileNameOf(test)}-{kind}.txt"), text);

    /// <summary>The command that repeats a search from a seed.</summary>
    /// <param name="seed">The first seed.</param>
    /// <param name="test">The name of the test.</param>
    /// <param name="executions">The number of executions up to the failure, which no limit may cut short.</param>
    public string PasteSeed(ulong seed, string test, int executions = 1) => Paste(
        AppContext.BaseDirectory,
        test,
        TreeNode,
        [
            $"{SeedVariable}=0x{seed:x}",
            .. executions > 1 ? [$"{ExecutionsVariable}={executions}"] : Array.Empty<string>(),
        ]);

    /// <summary>The command that replays a schedule file, given by the full path where its test saved it.</summary>
    public static string PasteSchedule(string path, string test) =>
        Paste(Path.GetDirectoryName(path) ?? path, test, treeNode: null, $"{ScheduleVariable}={path}");

    /// <summary>The command that runs one test with some environment variables, in any shell and folder.</summary>
    /// <param name="output">The folder that the test's project was built to.</param>
    /// <param name="test">The name of the test.</param>
    /// <param name="treeNode">See <see cref="TreeNode"/>.</param>
    /// <param name="variables">The variables, each as NAME=value.</param>
    public static string Paste(string output, string test, string? treeNode, params string[] variables)
    {
        // Test filters don't know the arguments of a theory.
        var method = test.Split('(')[0];
        var project = TestProject.Find(output);
        string[] options =
        [
            .. project is not null && TestProject.IsRelease(output) ? ["-c", "Release"] : Array.Empty<string>(),
            .. variables.SelectMany(static variable => new[] { "-e", variable }),
        ];
        string?[] words = treeNode is null
            ?
            [
                "test", project ?? TestProject.FindAssembly(output), .. options,
                "--filter", $"FullyQualifiedName{(method.Contains('.') ? "=" : "~.")}{method}",
            ]
            : ["run", project is null ? null : "--project", project, .. options, "--", "--treenode-filter", treeNode];
        return $"dotnet {string.Join(' ', words.OfType<string>().Select(Shell.Quote))}";
    }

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
        // Two seeds of a property can lead to different inputs whose executions have the same hash.
        var seed = schedule.Input is null ? "" : $"-{schedule.Seed:x}";
        return Path.Combine(Folder, $"{FileNameOf(schedule.Test)}{seed}-{schedule.Hash:x16}.{kind}");
    }

    private string PathOfUnshrunk(string test) => Path.Combine(Folder, $"{FileNameOf(test)}-unshrunk.schedule.json");

    private string Write(string path, string text)
    {
        Directory.CreateDirectory(Folder);
        AtomicFile.Write(path, text);
        return path;
    }
}
