using System.Diagnostics;
using System.Reflection;

namespace Vigil.Sim.Sweeps;

/// <summary>A clone of Vigil's repository, in which a program can build and test other projects.</summary>
/// <param name="Root">The folder that contains Sim.sln.</param>
/// <param name="Configuration">The build configuration, as the output folders name it.</param>
internal sealed record Clone(string Root, string Configuration)
{
    /// <summary>The clone whose build output contains this program; null for an installed program.</summary>
    public static Clone? OfThisProgram { get; } = Find(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));

    /// <summary>Starts a child process. The result is disposed when the process has ended.</summary>
    public Func<Process, IDisposable?> Start { get; init; } = static process =>
    {
        process.Start();
        return null;
    };

    /// <summary>
    /// The configuration as it was spelled for this build. It is an input of the compiler, so the folder's name in
    /// lowercase would recompile every project.
    /// </summary>
    private string BuiltAs =>
        typeof(Clone).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration ?? Configuration;

    /// <summary>Returns the output folder of a project.</summary>
    public string OutputOf(string project) => Path.Combine(Root, "artifacts", "bin", project, Configuration);

    /// <summary>Runs <c>dotnet build</c> or <c>dotnet test</c> in the root folder.</summary>
    /// <returns>The exit code and the standard output.</returns>
    public (int ExitCode, string Output) Run(params IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo("dotnet", [.. arguments, "-c", BuiltAs, "--nologo", "-v", "q"])
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
        };

        // Such variables change what a test runs.
        foreach (var name in start.Environment.Keys.Where(IsOfVigil).ToList())
        {
            start.Environment.Remove(name);
        }

        using var process = new Process { StartInfo = start };
        using var started = Start(process);
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output);
    }

    private static bool IsOfVigil(string variable) => variable.StartsWith("VIGIL_", StringComparison.Ordinal);

    private static Clone? Find(string program)
    {
        var clone = new Clone(Path.GetFullPath("../../../..", program), Path.GetFileName(program));
        var project = Path.GetFileName(Path.GetFullPath("..", program));
        return program == clone.OutputOf(project) && File.Exists(Path.Combine(clone.Root, "Sim.sln")) ? clone : null;
    }
}
