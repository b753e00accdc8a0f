using System.Diagnostics;

namespace Vigil.Sim.Cli;

/// <summary>
/// The folder of the assemblies with the deliberate bugs. An installed program has it; in a clone, it is built when it
/// is first needed, and again after a change of its sources.
/// </summary>
internal static class BugsFolder
{
    private const string Compiler = "sim/mutants/compiler";

    /// <summary>Finds the folder, and builds it if necessary.</summary>
    /// <returns>Its path; null if it can't be had, for a reason that was written to standard error.</returns>
    public static string? Get()
    {
        var program = Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);
        var (root, configuration) = (Path.GetFullPath("../../../..", program), Path.GetFileName(program));
        var builds = Path.Combine(root, "artifacts", "bin");
        var isInClone = program == Path.Combine(builds, "Vigil.Sim", configuration)
            && Directory.Exists(Path.Combine(root, Compiler));
        if (isInClone)
        {
            var built = Path.Combine(builds, "Vigil.Sim.Mutation", configuration, "bugs");
            return IsCurrent(root, built) || Build(root, configuration) ? built : null;
        }

        var installed = Path.Combine(program, "bugs");
        if (Directory.Exists(installed))
        {
            return installed;
        }

        Console.Error.WriteLine(
            $"{installed} is missing, so seeded bugs can't be enabled. Run this program in its repository, "
            + "or use the output of `dotnet publish sim`.");
        return null;
    }

    /// <summary>Whether the folder is newer than the sources that the compiler's project file lists for it.</summary>
    private static bool IsCurrent(string root, string folder)
    {
        // A file that is missing has the earliest time.
        var built = File.GetLastWriteTimeUtc(Path.Combine(folder, "complete"));
        var program = Path.Combine(root, "impl", "cli");
        return Below("sim/mutants/patches", "*.patch").Concat(Below(Compiler, "*.cs")).Concat(Below("impl", "*.cs"))
            .Where(file => !file.StartsWith(program + Path.DirectorySeparatorChar, StringComparison.Ordinal))
            .All(file => File.GetLastWriteTimeUtc(file) <= built);

        IEnumerable<string> Below(string from, string pattern) =>
            Directory.EnumerateFiles(Path.Combine(root, from), pattern, SearchOption.AllDirectories);
    }

    private static bool Build(string root, string configuration)
    {
        Console.Error.WriteLine("compiling the seeded bugs (first use only, about 30 seconds) …");
        var start = new ProcessStartInfo("dotnet", ["build", Compiler, "-c", configuration, "--nologo", "-v", "q"])
        {
            WorkingDirectory = root,
            RedirectStandardOutput = true,
        };
        using var build = new Process { StartInfo = start };
        string printed;
        using (Termination.Start(build))
        {
            printed = build.StandardOutput.ReadToEnd();
            build.WaitForExit();
        }

        if (build.ExitCode != 0)
        {
            Console.Error.Write($"`dotnet build {Compiler}` failed:\n{printed}");
        }

        return build.ExitCode == 0;
    }
}
