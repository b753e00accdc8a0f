using System.CommandLine;
using Vigil.Sim.Control;
using Vigil.Sim.Control.Workers;

namespace Vigil.Sim.Cli.Tests;

/// <summary>Searches the chosen tests of some assemblies, and reports the results in all forms.</summary>
/// <param name="parsed">The command line, with the number of workers and the forms of the results.</param>
/// <param name="options">The options of each search.</param>
internal sealed class TestRun(ParseResult parsed, ScheduleOptions options)
{
    private long _begin;
    private int _left;

    /// <summary>The failures that are known.</summary>
    public Baseline Baseline { get; init; } = Baseline.Read(path: null);

    /// <summary>Whether a test that is not searched or incomplete fails the run.</summary>
    public bool IsStrict { get; init; }

    /// <summary>Whether all schedules of each test are run.</summary>
    public bool Exhausts { get; init; }

    /// <summary>The time for all searches; null for no limit.</summary>
    public TimeSpan? Time { get; init; }

    private int Workers => parsed.GetValue(SearchOptions.Workers);

    /// <summary>Searches one assembly after the other.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(
        IReadOnlyList<(ControlledTests Tests, List<string> Names)> suites, CancellationToken stop)
    {
        // The file is created first, so that a path that can't be written is refused before the search.
        await using var junit = parsed.GetValue(RunTests.JUnit) is { } path ? File.Create(path) : null;
        var isJson = parsed.GetValue(RunTests.Output) == TestsFormat.Json;
        Func<TestVerdict, string> format = isJson ? TestsText.AsJson : TestsText.AsText;
        var count = _left = suites.Sum(static suite => suite.Names.Count);
        _begin = TimeProvider.System.GetTimestamp();
        List<(string Name, IReadOnlyList<TestVerdict> Verdicts)> results = [];
        foreach (var (tests, names) in suites)
        {
            var verdicts = await TestQueue.RunAsync(
                names,
                Workers,
                (name, onProgress) => SearchAsync(tests, name, onProgress, stop),
                verdict => format(Baseline.Apply(verdict)),
                new TestSeeds(tests, options),
                stop);
            results.Add((Path.GetFileNameWithoutExtension(tests.AssemblyPath), [.. verdicts.Select(Baseline.Apply)]));
        }

        if (junit is not null)
        {
            Termination.Shield(() => JUnitFile.Write(junit, results));
        }

        var all = results.SelectMany(static suite => suite.Verdicts).ToList();
        var output = isJson ? Console.Error : Console.Out;
        if (Environment.GetEnvironmentVariable("GITHUB_ACTIONS") == "true")
        {
            var root = Environment.GetEnvironmentVariable("GITHUB_WORKSPACE") ?? ".";
            all.ForEach(verdict => output.Write(Annotations.Of(verdict, root)));
        }

        await output.WriteAsync(TestsText.Summary(all, count));
        return TestVerdict.ExitCodeOf(all, count, IsStrict);
    }

    /// <summary>A test gets an equal share of the time that is left: what one does not use goes to others.</summary>
    private Task<ControlledResult> SearchAsync(
        ControlledTests tests, string name, Action<WorkerProgress> onProgress, CancellationToken stop)
    {
        var rounds = 1 + (Interlocked.Decrement(ref _left) / Workers);
        var share = (Time - TimeProvider.System.GetElapsedTime(_begin)) / rounds;
        return share <= TimeSpan.Zero
            ? Task.FromResult(new ControlledResult(name, 0, 0) { Untried = "it had not begun" })
            : Exhausts ? tests.ExhaustAsync(name, options, onProgress, stop)
            : tests.SearchAsync(name, options with { TimeLeft = share }, onProgress, stop);
    }
}
