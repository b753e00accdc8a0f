using Vigil.Sim.Harness.Workloads;

namespace Vigil.Sim.Harness.Mutation;

/// <summary>The deliberate bugs, as the headers in <c>sim/mutants/patches</c> describe them.</summary>
/// <remarks>Every member throws a <see cref="FormatException"/> if a header is invalid.</remarks>
internal static class DeliberateBugs
{
    private const string Folder = "sim/mutants/patches/";

    private static readonly Lazy<IReadOnlyList<BugHeader>> Headers = new(ReadAll);

    private static readonly Lazy<Dictionary<string, MutantCase>> OfSweeps = new(static () =>
        Cases.Where(static one => one.IsOfSweep).ToDictionary(static one => one.Name, StringComparer.Ordinal));

    /// <summary>All headers, by name.</summary>
    public static IReadOnlyList<BugHeader> All => Headers.Value;

    /// <summary>All cases, by search and name. A bug that several searches must find has one for each.</summary>
    public static IEnumerable<MutantCase> Cases =>
        All.SelectMany(static bug => bug.Cases).OrderBy(static one => one.Setup);

    /// <summary>The names that <c>--mutant</c> accepts for a sweep.</summary>
    public static IEnumerable<string> SweepNames => NamesOf(Setup.Server).Concat(NamesOf(Setup.Clusters));

    /// <summary>The names of the bugs that a search must find.</summary>
    public static IEnumerable<string> NamesOf(Setup setup) =>
        Cases.Where(one => one.Setup == setup).Select(static one => one.Name);

    /// <summary>The case of a bug that a sweep of servers or clusters finds; null when there is none.</summary>
    public static MutantCase? OfSweep(string? name) =>
        name is null or "" ? null : OfSweeps.Value.GetValueOrDefault(name);

    /// <summary>The scope in which a sweep finds a bug; the default one for any other name.</summary>
    public static WorkloadScope ScopeFor(string name) => OfSweep(name)?.SweepScope ?? new WorkloadScope();

    private static List<BugHeader> ReadAll()
    {
        var assembly = typeof(DeliberateBugs).Assembly;
        var headers = new List<BugHeader>();
        foreach (var path in assembly.GetManifestResourceNames().Order(StringComparer.Ordinal)
            .Where(static name => name.StartsWith(Folder, StringComparison.Ordinal)))
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(path) ?? Stream.Null);
            headers.Add(BugHeader.Parse(path, reader.ReadToEnd()));
        }

        return headers;
    }
}
