using System.Runtime.Loader;
using System.Text.RegularExpressions;
using Vigil.Sim.Harness;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// Runs this program with the assemblies that have the deliberate bugs, or that record their branches. What ships
/// does neither.
/// </summary>
internal static partial class BuildWithBugs
{
    private static readonly string[] Commands = ["bugs", "etcd-bugs"];
    private static readonly string[] OptionPrefixes = ["--mutant", "--bug"];

    /// <summary>Whether this is the shipped build, and a command line needs another.</summary>
    public static bool IsNeededFor(IReadOnlyList<string> words) =>
        AssemblyLoadContext.GetLoadContext(typeof(BuildWithBugs).Assembly) == AssemblyLoadContext.Default
        && !words.Intersect(["--help", "-h", "-?"]).Any()
        && (NeedsBugs(words) || IsGuided(words));

    /// <summary>Runs a command line.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(string[] words)
    {
        string folder;
        try
        {
            folder = NeedsBugs(words)
                ? Termination.Handle(static () => BugsFolder.Get(ThisProgram.Clone))
                : AppContext.BaseDirectory;
        }
        catch (IOException missing)
        {
            return SearchOptions.ReportError(missing.Message);
        }

        var program = new BugsLoadContext(folder, IsGuided(words))
            .LoadFromAssemblyPath(typeof(BuildWithBugs).Assembly.Location);
        return (int?)program.EntryPoint?.Invoke(null, [words]) ?? ExitCodes.Unusable;
    }

    private static bool IsGuided(IReadOnlyList<string> words) =>
        words.Any(static word => word.StartsWith("--guided", StringComparison.Ordinal));

    /// <summary>Whether a command line switches bugs on, by itself or by the schedule of one.</summary>
    private static bool NeedsBugs(IReadOnlyList<string> words) => MutantSwitch.Find() is null
        && words is not ["score", ..] // Its --mutant option takes the key of a generated mutant.
        && (words.Take(1).Intersect(Commands).Any() || words.Any(static word => IsBugOption(word) || IsOfMutant(word)));

    private static bool IsBugOption(string word) =>
        Array.Exists(OptionPrefixes, prefix => word.StartsWith(prefix, StringComparison.Ordinal));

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
