using System.Text.RegularExpressions;
using Vigil.Sim.Harness.Mutation;

namespace Vigil.Sim.Cli.Mutation;

/// <summary>
/// Runs this program with the assemblies that have the deliberate bugs. What ships has none.
/// </summary>
internal static partial class BuildWithBugs
{
    private static readonly string[] Commands = ["mutants", "museum"];

    /// <summary>
    /// Whether a command line switches bugs on, by itself or by a schedule that was recorded with one, and this is the
    /// shipped build.
    /// </summary>
    public static bool IsNeededFor(IReadOnlyList<string> words) => MutantSwitch.Find() is null
        && !words.Intersect(["--help", "-h", "-?"]).Any()
        && (words.Take(1).Intersect(Commands).Any()
            || words.Any(static word => word.StartsWith("--mutant", StringComparison.Ordinal) || IsOfMutant(word)));

    /// <summary>Runs a command line.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(string[] words)
    {
        if (Termination.Handle(BugsFolder.Get) is not { } folder)
        {
            return ExitCodes.Unusable;
        }

        var program = new BugsLoadContext(folder).LoadFromAssemblyPath(typeof(BuildWithBugs).Assembly.Location);
        return (int?)program.EntryPoint?.Invoke(null, [words]) ?? ExitCodes.Unusable;
    }

    /// <summary>Whether a word is the path of a schedule that names a bug, which its first lines do.</summary>
    private static bool IsOfMutant(string path)
    {
        if (!File.Exists(path))
        {
            return false;
        }

        try
        {
            var start = new char[4096];
            using var reader = File.OpenText(path);
            return NamedMutant().IsMatch(start.AsSpan(0, reader.ReadBlock(start)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // The command reads the file too, and says why it can't.
        }
    }

    [GeneratedRegex("\"mutant\"\\s*:\\s*\"[^\"]", RegexOptions.IgnoreCase)]
    private static partial Regex NamedMutant();
}
