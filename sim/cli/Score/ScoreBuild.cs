using System.Diagnostics;

namespace Vigil.Sim.Cli;

/// <summary>Generates the mutants and builds the program that contains them all.</summary>
internal static class ScoreBuild
{
    private const string Generator = "sim/mutants/compiler/Vigil.Sim.Mutation.csproj";

    /// <summary>Finds the repository that contains a directory; null when there is none.</summary>
    public static string? FindRoot(string from)
    {
        for (var folder = new DirectoryInfo(from); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, Generator)))
            {
                return folder.FullName;
            }
        }

        return null;
    }

    /// <summary>Generates and builds the mutants.</summary>
    /// <exception cref="InvalidOperationException">A step failed; the message has its output.</exception>
    public static void Make(string root, ScoreFolder folder, Action<string> onStep)
    {
        onStep("building the mutant generator and the simulator");
        Build(root, Generator);
        Build(root, "sim/Vigil.Sim.csproj");
        onStep("generating and compiling mutants");
        Directory.CreateDirectory(folder.Sources);
        Run(
            root,
            Path.Combine(OutputOf(root, "Vigil.Sim.Mutation"), "Vigil.Sim.Mutation.dll"),
            root,
            OutputOf(root, "Vigil.Sim"),
            folder.Sources);
        CopyWithMutants(root, "Vigil.Sim", folder, folder.Sources);
    }

    /// <summary>Builds a project without mutants.</summary>
    /// <exception cref="InvalidOperationException">The build failed; the message has its output.</exception>
    public static void Build(string root, string project) =>
        Run(root, "build", project, "-c", "Release", "--nologo", "-v", "q");

    /// <summary>Copies a built program to the folder, with the mutated assemblies in place of its own.</summary>
    public static void CopyWithMutants(string root, string name, ScoreFolder folder, string sources)
    {
        var to = Path.GetDirectoryName(folder.AssemblyOf(name)) ?? folder.Build;
        foreach (var from in new[] { OutputOf(root, name), Path.Combine(sources, "bin") })
        {
            foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
            {
                var copy = new FileInfo(Path.Combine(to, Path.GetRelativePath(from, file)));
                copy.Directory?.Create();
                Termination.Shield(() => File.Copy(file, copy.FullName, overwrite: true));
            }
        }
    }

    /// <summary>Runs <c>dotnet</c> until it ends, or kills it after a time.</summary>
    /// <returns>The exit code, null if it was killed; and what it printed if it failed.</returns>
    public static (int? ExitCode, string Output) Run(ProcessStartInfo start, TimeSpan timeout)
    {
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);
        using var process = new Process { StartInfo = start };
        using var child = Termination.Start(process);
        var (printed, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        if (!process.WaitForExit(timeout))
        {
            process.Kill(entireProcessTree: true);
            return (null, $"The process did not exit within {timeout}.");
        }

        return (process.ExitCode, process.ExitCode == 0 ? "" : printed.Result + errors.Result);
    }

    private static string OutputOf(string root, string name) => Path.Combine(root, "artifacts", "bin", name, "release");

    private static void Run(string root, params IReadOnlyList<string> arguments)
    {
        var start = new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = root };
        if (Run(start, Timeout.InfiniteTimeSpan) is (not 0, var output))
        {
            throw new InvalidOperationException($"`dotnet {string.Join(' ', arguments)}` failed:\n{output}");
        }
    }
}
