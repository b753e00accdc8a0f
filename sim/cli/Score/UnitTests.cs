using System.Diagnostics;
using System.Globalization;
using System.Xml.Linq;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Runs the unit tests of a mutant's project against the mutated build.</summary>
internal sealed class UnitTests(string root, ScoreFolder folder, ScoreLimits limits, Action<string> onStep)
{
    /// <summary>The maximum number of tests of a suite for one mutant.</summary>
    private const int MaxTests = 50;

    /// <summary>A whole suite may take this many times as long as an execution before it counts as hung.</summary>
    private const int SuiteTimeouts = 30;

    private static readonly Suite[] Suites =
    [
        new("core", "tests/impl", "Vigil.Tests.Impl", "Core"),
        new("core", "properties", "Vigil.Properties", "Store"),
        new("raft", "tests/impl", "Vigil.Tests.Impl", "Raft"),
        new("storage", "tests/impl", "Vigil.Tests.Impl", "Storage"),
        new("server", "tests/impl", "Vigil.Tests.Impl", "Server", "Node", "Migration", "Timing", "Users"),
        new("embedded", "tests/impl", "Vigil.Tests.Impl", "Embedded"),
        new("client", "tests/impl", "Vigil.Tests.Impl", "Client"),
    ];

    /// <summary>Tests mutants.</summary>
    /// <param name="mutants">The mutants.</param>
    /// <param name="onResult">Called with each and the test that killed it, or empty; one call at a time.</param>
    /// <exception cref="InvalidOperationException">The tests can't be built or run.</exception>
    public void Try(IReadOnlyList<SourceMutant> mutants, Action<SourceMutant, string> onResult)
    {
        var suites = Array.FindAll(Suites, suite => mutants.Any(mutant => mutant.ShortProject == suite.Mutated));
        foreach (var suite in suites.DistinctBy(static suite => suite.Assembly))
        {
            onStep($"{suite.Folder} is built");
            ScoreBuild.Build(root, Path.Combine(suite.Folder, $"{suite.Assembly}.csproj"));
            ScoreBuild.CopyWithMutants(root, suite.Assembly, folder, folder.Sources);
        }

        var tests = suites.ToDictionary(static suite => suite, Explore);
        onStep($"running the unit tests on {mutants.Count:n0} remaining mutants");
        var options = new ParallelOptions { MaxDegreeOfParallelism = limits.Workers };
        Parallel.ForEach(mutants, options, mutant =>
        {
            var killer = suites.Where(suite => suite.Mutated == mutant.ShortProject)
                .Select(suite => KillerOf(mutant, suite, tests[suite])).FirstOrDefault(static test => test is not null);
            lock (tests)
            {
                onResult(mutant, killer ?? "");
            }
        });
    }

    private static string FilterOf(IEnumerable<string> tests) =>
        string.Join('|', tests.Select(static test => $"FullyQualifiedName={test}"));

    /// <summary>The tests that pass without a mutant; first those that reach the fewest, which are quick.</summary>
    private List<Test> Explore(Suite suite)
    {
        onStep($"finding which tests of {suite.Folder} reach which mutant of {suite.Mutated}");
        var log = Path.Combine(folder.Build, "reached.txt");
        File.WriteAllText(log, "");
        var namespaces = suite.Namespaces.Select(name => $"FullyQualifiedName~{suite.Assembly}.{name}.");
        var run = Run(
            suite,
            $"({string.Join('|', namespaces)})&Category!=Slow&Category!=Tools&Category!=Long",
            mutant: 0,
            SuiteTimeouts * limits.Timeout,
            ("VIGIL_SCORE_REACH", log),
            ("VIGIL_SCORE_LAST", $"{folder.ReadCatalog().Max(static mutant => mutant.Id)}"));
        var reached = File.ReadLines(log).Select(static line => line.TrimEnd().Split(' '))
            .ToLookup(static words => words[0], static words => words[1..]);
        return run.Passed.Count == 0
            ? throw new InvalidOperationException($"No test of {suite.Folder} passed without a mutant: {run.Output}")
            : [.. run.Passed.Except(run.Failed).Select(ToTest)
                .OrderBy(static test => test.Reached?.Count ?? 0)
                .ThenBy(static test => test.Name, StringComparer.Ordinal)];

        Test ToTest(string name) => new(name, reached.Contains(name)
            ? [.. reached[name].SelectMany(static ids => ids).Select(id => int.Parse(id, CultureInfo.InvariantCulture))]
            : null);
    }

    private string? KillerOf(SourceMutant mutant, Suite suite, List<Test> tests)
    {
        var names = tests.Where(test => test.Reached?.Contains(mutant.Id) ?? true)
            .Take(MaxTests).Select(static test => test.Name).ToList();
        var timeout = 2 * limits.Timeout;
        if (names.Count == 0 || Run(suite, FilterOf(names), mutant.Id, timeout) is not { ExitCode: not 0 } run)
        {
            return null;
        }

        // A busy machine can fail a test too, so the same tests must pass without the mutant.
        return Run(suite, FilterOf(run.Failed.Count > 0 ? run.Failed : names), mutant: 0, timeout).ExitCode != 0 ? null
            : run.Failed.Min(StringComparer.Ordinal)
                ?? (run.ExitCode is null ? TrialResult.Watchdog : TrialResult.Crash);
    }

    private Outcome Run(
        Suite suite, string filter, int mutant, TimeSpan timeout, params (string Name, string Value)[] variables)
    {
        var report = Path.Combine(folder.Build, $"tests-{Environment.CurrentManagedThreadId}.trx");
        File.Delete(report);
        var start = new ProcessStartInfo(
            "dotnet",
            [
                "test", folder.AssemblyOf(suite.Assembly), "--filter", filter, "--results-directory", folder.Build,
                "--logger", $"trx;LogFileName={report}", "--settings", Path.Combine(root, "build", "tests.runsettings"),
                "--", "xUnit.ParallelizeTestCollections=false", $"xUnit.StopOnFail={mutant > 0}",
            ]);
        start.Environment["VIGIL_SCORE_MUTANT"] = $"{mutant}";
        start.Environment["DOTNET_GCHeapHardLimit"] = ScoreWorker.MaxHeapBytes;
        Array.ForEach(variables, variable => start.Environment[variable.Name] = variable.Value);
        var (exitCode, output) = ScoreBuild.Run(start, timeout);
        var outcomes = (exitCode is not null && File.Exists(report) ? XDocument.Load(report).Descendants() : [])
            .Where(static element => element.Name.LocalName == "UnitTestResult")
            .ToLookup(
                static result => (string?)result.Attribute("outcome"),
                static result => ((string?)result.Attribute("testName") ?? "").Split('(')[0]);
        return new Outcome(exitCode, output, [.. outcomes["Passed"]], [.. outcomes["Failed"]]);
    }

    /// <summary>The tests of a mutated project: some namespaces of a project of tests.</summary>
    private sealed record Suite(string Mutated, string Folder, string Assembly, params string[] Namespaces);

    /// <summary>A test and the mutants that it reaches; null for one whose runner does not report them.</summary>
    private sealed record Test(string Name, HashSet<int>? Reached);

    private sealed record Outcome(int? ExitCode, string Output, List<string> Passed, List<string> Failed);
}
