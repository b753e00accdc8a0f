using System.CommandLine;
using Vigil.Sim.Control;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Cli;

/// <summary>Searches the chosen tests of some assemblies, and reports the results in all forms.</summary>
/// <param name="parsed">The command line, with the number of workers and the forms of the results.</param>
/// <param name="options">The options of each search.</param>
internal sealed class TestRun(ParseResult parsed, ScheduleOptions options)
{
    private TimeShares? _shares;

    /// <summary>The failures that are known.</summary>
    public Baseline Baseline { get; init; } = new([], []);

    /// <summary>Whether a test that is not searched or incomplete fails the run.</summary>
    public bool IsStrict { get; init; }

    /// <summary>The time for all searches; null for no limit.</summary>
    public TimeSpan? Time { get; init; }

    private int Workers => parsed.GetValue(SearchOptions.Workers);

    /// <summary>Searches the tests, or does what <c>--schedule</c> or <c>--determinism</c> asks for.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(
        IReadOnlyList<(ControlledTests Tests, List<string> Names)> suites, CancellationToken stop)
    {
        foreach (var (tests, _) in suites)
        {
            tests.RacesIn = parsed.GetValue(RunTests.RacesIn) ?? [];
        }

        if (parsed.GetValue(RunTests.Schedule) is { Length: > 0 } file)
        {
            return await ReplayAsync(suites.Select(static suite => suite.Tests), file, stop);
        }

        if (!parsed.GetValue(RunTests.Determinism))
        {
            return await SearchAllAsync(suites, stop);
        }

        var worst = ExitCodes.Held;
        foreach (var (tests, names) in suites.Where(static suite => suite.Names.Count > 0))
        {
            var exitCode = await DeterminismTable.PrintAsync(names, name => tests.CompareAsync(name, options, stop));
            worst = Math.Max(worst, exitCode);
        }

        return worst;
    }

    private async Task<int> SearchAllAsync(
        IReadOnlyList<(ControlledTests Tests, List<string> Names)> suites, CancellationToken stop)
    {
        // The file is created first, so that a path that can't be written is refused before the search.
        await using var junit = parsed.GetValue(RunTests.JUnit) is { } path ? File.Create(path) : null;
        var isJson = parsed.GetValue(RunTests.Output) == TestsFormat.Json;
        Func<TestVerdict, string> format = isJson ? TestsText.AsJson : TestsText.AsText;
        var count = suites.Sum(static suite => suite.Names.Count);
        _shares = Time is { } total ? new TimeShares(total, count, Workers, TimeProvider.System) : null;
        List<(string Name, IReadOnlyList<TestVerdict> Verdicts)> results = [];
        foreach (var (tests, names) in suites)
        {
            var verdicts = await TestQueue.RunAsync(
                InOrder(names),
                Workers,
                async (name, onProgress) =>
                    await tests.RunUnsearchedAsync(await SearchAsync(tests, name, onProgress, stop), stop),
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

    /// <summary>With a time limit, the seed selects the first test, so that other seeds reach other tests.</summary>
    private List<string> InOrder(List<string> names)
    {
        var first = Time is null || names.Count == 0 ? 0 : (int)(unchecked(options.Seed - 1) % (ulong)names.Count);
        return [.. names[first..], .. names[..first]];
    }

    private async Task<ControlledResult> SearchAsync(
        ControlledTests tests, string name, Action<WorkerProgress> onProgress, CancellationToken stop)
    {
        if (parsed.GetValue(RunTests.Exhaust))
        {
            return await tests.ExhaustAsync(name, options, onProgress, stop);
        }

        if (_shares is null)
        {
            return await tests.SearchAsync(name, options, onProgress, stop);
        }

        if (_shares.Take() is not { } share)
        {
            return new ControlledResult(name, 0, 0) { Untried = "the test had not started" };
        }

        var begin = TimeProvider.System.GetTimestamp();
        var shrinkTime = share < options.ShrinkTime ? share : options.ShrinkTime;
        var limited = options with { TimeLeft = share, ShrinkTime = shrinkTime };
        var result = await tests.SearchAsync(name, limited, onProgress, stop);
        _shares.Report(share, TimeProvider.System.GetElapsedTime(begin));
        return result;
    }

    private static async Task<int> ReplayAsync(
        IEnumerable<ControlledTests> assemblies, string file, CancellationToken stop)
    {
        var schedule = SimulationSchedule.Read(await File.ReadAllTextAsync(file, stop));
        var method = schedule.Place?.Name.Split('(')[0];
        var tests = assemblies.FirstOrDefault(tests => tests.Names.Any(name => name.Split('(')[0] == method));
        return schedule.Place is { } place && tests is not null
            ? await RecordedTest.RunAsync(tests, place, schedule, ReplayMode.Plain, RecordedTest.Print, stop)
            : SearchOptions.ReportError($"{file} is from the test '{schedule.Test}', which is not in that assembly.");
    }
}
