using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>The deliberate bugs, as the headers in <c>sim/mutants/patches</c> describe them.</summary>
/// <remarks>Every member throws a <see cref="FormatException"/> if a header is invalid.</remarks>
internal static class DeliberateBugs
{
    private const string Folder = "sim/mutants/patches/";

    private static readonly Lazy<IReadOnlyList<BugHeader>> Headers = new(ReadAll);

    private static readonly Lazy<ILookup<string, MutantCase>> ByName =
        new(static () => Cases.ToLookup(static mutant => mutant.Name, StringComparer.Ordinal));

    /// <summary>All headers, by name.</summary>
    public static IReadOnlyList<BugHeader> All => Headers.Value;

    /// <summary>All cases, by search and name. A bug that several searches must find has one for each.</summary>
    public static IEnumerable<MutantCase> Cases => SuiteCatalog.All.SelectMany(In);

    /// <summary>The names that <c>--mutant</c> accepts for a sweep.</summary>
    public static IEnumerable<string> SweepNames =>
        Cases.Where(static mutant => mutant.IsOfSweep).Select(static mutant => mutant.Name);

    /// <summary>The cases that a suite must find.</summary>
    public static IEnumerable<MutantCase> In(Suite suite) =>
        All.SelectMany(static bug => bug.Cases).Where(mutant => mutant.Suite.Name == suite.Name);

    /// <summary>The cases of a bug, in the order of the suites; empty for any other name.</summary>
    public static IEnumerable<MutantCase> CasesOf(string? name) => name is null or "" ? [] : ByName.Value[name];

    /// <summary>The case of a bug in a suite; null if there is none.</summary>
    public static MutantCase? CaseOf(string? name, Suite suite) =>
        CasesOf(name).FirstOrDefault(mutant => mutant.Suite == suite);

    /// <summary>The case of a bug that a sweep of servers or clusters finds; null when there is none.</summary>
    public static MutantCase? OfSweep(string? name) => CasesOf(name).FirstOrDefault(static mutant => mutant.IsOfSweep);

    /// <summary>Whether a name is empty, or names a bug that needs no other suite than servers or clusters.</summary>
    public static bool CanSweep(string name) => OfSweep(name) is not null || (Exists(name) && !CasesOf(name).Any());

    /// <summary>Whether a name is empty or the name of a bug.</summary>
    public static bool Exists(string name) => name.Length == 0 || All.Any(bug => bug.Name == name);

    /// <summary>Decides whether a bug is a patch or a setting in a suite.</summary>
    /// <param name="name">The name of the bug; empty for none.</param>
    /// <param name="suite">The suite.</param>
    public static ActiveMutant Activate(string name, Suite suite)
    {
        var isPatch = MutantSwitch.Find()?.Names.Contains(name) == true;
        var mutant = CaseOf(name, suite) ?? (isPatch ? null : CasesOf(name).FirstOrDefault());
        return new ActiveMutant(name, mutant?.Option ?? BugOption.None);
    }

    /// <summary>The setup that a command line selects. The header of the bug supplies what is not given.</summary>
    /// <param name="mutant">The name of the bug; empty for none.</param>
    /// <param name="members">The candidate cluster sizes; empty if not given.</param>
    /// <param name="suite">The suite; null if not given.</param>
    public static Setup SetupFor(string mutant, IReadOnlyList<int> members, Suite? suite = null)
    {
        suite ??= members.Count > 0 ? SuiteCatalog.Clusters : CasesOf(mutant).FirstOrDefault()?.Suite;
        suite ??= SuiteCatalog.Server;
        var membersReplaceScope = members.Count > 0 && suite is WorkloadSuite;
        return new Setup(suite)
        {
            Scope = membersReplaceScope ? "" : CaseOf(mutant, suite)?.Scope ?? "",
            Members = members,
            Mutant = Activate(mutant, suite),
        };
    }

    /// <summary>The scope in which a sweep finds a bug; the default one for any other name.</summary>
    public static WorkloadProfile ScopeFor(string name) => OfSweep(name)?.SweepScope ?? new WorkloadProfile();

    /// <summary>The names of the patches that change a file whose path starts with a prefix.</summary>
    public static IEnumerable<string> Patching(string prefix) => ReadFiles()
        .Where(file => file.Text.Contains($"+++ b/{prefix}", StringComparison.Ordinal))
        .Select(static file => Path.GetFileNameWithoutExtension(file.Path));

    private static List<BugHeader> ReadAll() =>
        [.. ReadFiles().Select(static file => BugHeader.Parse(file.Path, file.Text))];

    private static IEnumerable<(string Path, string Text)> ReadFiles()
    {
        var assembly = typeof(DeliberateBugs).Assembly;
        foreach (var path in assembly.GetManifestResourceNames().Order(StringComparer.Ordinal)
            .Where(static name => name.StartsWith(Folder, StringComparison.Ordinal)))
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(path) ?? Stream.Null);
            yield return (path, reader.ReadToEnd());
        }
    }
}
