using Vigil.Sim.Engine;

namespace Vigil.Sim.Sweeps;

/// <summary>
/// The folder of the assemblies with the deliberate bugs. An installed program has it; in a clone, it is built when it
/// is first needed, and again after a change of its sources.
/// </summary>
internal static class BugsFolder
{
    private const string Compiler = "sim/mutants/compiler";

    /// <summary>Finds the folder, and builds it if necessary.</summary>
    /// <param name="clone">The clone of this program; null if it is installed.</param>
    /// <exception cref="IOException">The folder is missing, or its build failed.</exception>
    public static string Get(Clone? clone)
    {
        if (clone is null)
        {
            var installed = Path.Combine(AppContext.BaseDirectory, "bugs");
            return Directory.Exists(installed) ? installed : throw new IOException(
                $"{installed} is missing, so seeded bugs can't be enabled. Run this program in its repository, "
                + "or use the output of `dotnet publish sim`.");
        }

        var folder = Path.Combine(clone.OutputOf("Vigil.Sim.Mutation"), "bugs");
        if (!IsCurrent(clone.Root, folder))
        {
            BuildAlone(clone, folder);
        }

        return folder;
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

    /// <summary>Parallel tests can need the folder at the same time. The first one builds it.</summary>
    private static void BuildAlone(Clone clone, string folder)
    {
        var name = $"vigil-bugs-{folder.Aggregate(0UL, static (hash, letter) => StepId.Mix(hash, letter)):x}";
        using var building = new Mutex(name, new NamedWaitHandleOptions { CurrentSessionOnly = false });
        try
        {
            building.WaitOne();
        }
        catch (AbandonedMutexException)
        {
            Console.Error.WriteLine("Another process ended while it compiled the seeded bugs.");
        }

        try
        {
            if (!IsCurrent(clone.Root, folder))
            {
                Build(clone);
            }
        }
        finally
        {
            building.ReleaseMutex();
        }
    }

    private static void Build(Clone clone)
    {
        Console.Error.WriteLine("compiling the seeded bugs (first use only, about 30 seconds) …");
        if (clone.Run("build", Compiler, "-t:BuildBugs") is (not 0, var output))
        {
            throw new IOException($"`dotnet build {Compiler} -t:BuildBugs` failed:\n{output}");
        }
    }
}
