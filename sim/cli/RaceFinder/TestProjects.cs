using System.ComponentModel;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using CliWrap;
using CliWrap.Buffered;
using Vigil.Sim.Control;

namespace Vigil.Sim.Cli;

/// <summary>A built assembly of tests.</summary>
/// <param name="Path">Its path.</param>
/// <param name="Settings">The path of the .runsettings file that its project names; null for none.</param>
internal sealed record BuiltTests(string Path, string? Settings);

/// <summary>Builds a project or a solution, and asks MSBuild for its assemblies of tests.</summary>
/// <param name="configuration">The configuration; null for the project's own.</param>
/// <param name="framework">The target framework; null for the latest that this .NET runs.</param>
internal sealed partial class TestProjects(string? configuration, string? framework)
{
    /// <summary>The project files and solutions in a folder.</summary>
    public static List<string> In(string folder) =>
        [.. Directory.GetFiles(folder).Where(static file => IsSolution(file) || IsProject(file)).Order()];

    /// <summary>Finds the assemblies.</summary>
    /// <param name="path">An assembly, a project, a solution, or a folder with one of the last two.</param>
    /// <param name="builds">False if they are built already.</param>
    /// <param name="stop">Ends the build.</param>
    /// <exception cref="ControlledTestException">There are none, or the build has failed.</exception>
    public async Task<List<BuiltTests>> FindAsync(string path, bool builds, CancellationToken stop)
    {
        if (Directory.Exists(path))
        {
            var files = In(path);
            path = (files.Exists(IsSolution) ? files.FindAll(IsSolution) : files) is [var only] ? only
                : throw new ControlledTestException($"{Path.GetFullPath(path)} has "
                    + $"{(files.Count == 0 ? "no project or solution" : "several projects or solutions")}. "
                    + $"Specify a project or solution file.");
        }

        if (!File.Exists(path) || !(IsSolution(path) || IsProject(path)))
        {
            return File.Exists(path)
                ? [new BuiltTests(path, Settings: null)]
                : throw new ControlledTestException(
                    $"{path} does not exist. Specify a project, a solution or a folder.");
        }

        path = Path.GetFullPath(path);
        if (builds)
        {
            await Console.Error.WriteLineAsync($"building {Path.GetFileName(path)} …");
            await DotnetAsync(["build", path, "--verbosity", "quiet", .. Properties(framework)], stop);
        }

        var projects = IsProject(path) ? [path] : (await DotnetAsync(["sln", path, "list"], stop))
            .Split('\n', StringSplitOptions.TrimEntries).Where(IsProject)
            .Select(project => Path.Combine(Path.GetDirectoryName(path) ?? "", project)).ToList();
        List<BuiltTests> found = [];
        foreach (var project in projects)
        {
            found.AddRange(await ReadAsync(project, framework, isNamed: project == path, stop) is { } one ? [one] : []);
        }

        return found.Count > 0 ? found
            : throw new ControlledTestException(
                $"{path} has no test project for .NET {Environment.Version.Major} or earlier.");
    }

    private static bool IsSolution(string path) => Path.GetExtension(path) is ".sln" or ".slnx" or ".slnf";

    private static bool IsProject(string path) => Path.GetExtension(path) is ".csproj" or ".fsproj" or ".vbproj";

    private static async Task<string> DotnetAsync(string[] arguments, CancellationToken stop)
    {
        var dotnet = new Command("dotnet").WithArguments(arguments).WithValidation(CommandResultValidation.None)
            .WithEnvironmentVariables(static variables => variables.Set("DOTNET_NOLOGO", "1"));
        try
        {
            var (exitCode, output, errors) = await dotnet.ExecuteBufferedAsync(Encoding.UTF8, stop);
            return exitCode == 0 ? output
                : throw new ControlledTestException($"dotnet {arguments[0]} failed:\n{(output + errors).Trim()}");
        }
        catch (Win32Exception failure)
        {
            throw new ControlledTestException($"dotnet can't be started: {failure.Message} Install the .NET SDK.");
        }
    }

    [GeneratedRegex(@"^net(\d{1,3})\.\d+$")]
    private static partial Regex OfAnySystem();

    private string[] Properties(string? target) =>
    [
        .. configuration is null ? [] : new[] { $"-p:Configuration={configuration}" },
        .. target is null ? [] : new[] { $"-p:TargetFramework={target}" },
    ];

    /// <summary>Null for a project of a solution that has no tests.</summary>
    private async Task<BuiltTests?> ReadAsync(string project, string? target, bool isNamed, CancellationToken stop)
    {
        const string Asked =
            "TargetPath,TargetFrameworks,IsTestProject,IsTestingPlatformApplication,RunSettingsFilePath";
        var properties = JsonElement
            .Parse(await DotnetAsync(["msbuild", project, $"-getProperty:{Asked}", .. Properties(target)], stop))
            .GetProperty("Properties");
        if (target is null && Get("TargetPath").Length == 0)
        {
            var latest = Get("TargetFrameworks").Split(';', StringSplitOptions.TrimEntries)
                .Select(static name => (Name: name, Major: MajorOf(name)))
                .Where(static one => one.Major <= Environment.Version.Major).OrderBy(static one => one.Major)
                .LastOrDefault().Name;
            return latest is null ? null : await ReadAsync(project, latest, isNamed, stop);
        }

        var settings = Get("RunSettingsFilePath").Replace('\\', '/');
        return isNamed || IsTrue("IsTestProject") || IsTrue("IsTestingPlatformApplication")
            ? new BuiltTests(
                Get("TargetPath"),
                settings.Length == 0 ? null : Path.Combine(Path.GetDirectoryName(project) ?? "", settings))
            : null;

        string Get(string name) => properties.GetProperty(name).GetString() ?? "";

        bool IsTrue(string name) => Get(name).Equals("true", StringComparison.OrdinalIgnoreCase);

        static int? MajorOf(string name) =>
            int.TryParse(OfAnySystem().Match(name).Groups[1].Value, out var major) ? major : null;
    }
}
