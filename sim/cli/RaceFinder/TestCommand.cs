using System.CommandLine;
using System.Globalization;
using Vigil.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Cli;

/// <summary><c>sim test</c>: builds a project or a solution and searches its tests, as a team does in CI.</summary>
internal static class TestCommand
{
    private static readonly Option<int?> Executions = SearchOptions.ExecutionsOrDefault;

    private static readonly Argument<string?> Target = new("project")
    {
        Description = "A project, a solution, a folder that contains a project or solution, or a built test assembly. "
            + "The default is the current folder.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> Configuration = new("--configuration", "-c")
    {
        Description = "The build configuration, such as Release.",
    };

    private static readonly Option<string> Framework = new("--framework", "-f")
    {
        Description = "The target framework. The default is the latest framework of each project that the installed "
            + ".NET can run.",
    };

    private static readonly Option<bool> NoBuild = new("--no-build")
    {
        Description = "Use the existing build output instead of building.",
    };

    private static readonly Option<string> Filter = new("--filter")
    {
        Description = "Select tests with the filter syntax of dotnet test, such as 'Name~Cache&Category!=Slow'.",
        HelpName = "expression",
    };

    private static readonly Option<string> Shard = new("--shard")
    {
        Description = "Run one part of the tests, to divide them among parallel jobs. For example, 2/4 runs every "
            + "fourth test, starting with the second.",
        HelpName = "i/n",
    };

    private static readonly Option<int> TotalSeconds = new("--total-seconds")
    {
        Description = "The time budget that all tests share, in seconds. The default, 0, means no limit.",
    };

    private static readonly Option<string> KnownFailures = new("--baseline")
    {
        Description = "A file that lists tests that are known to fail, one name per line. Their failures do not fail "
            + "the run.",
        HelpName = "file",
    };

    private static readonly Option<bool> Strict = new("--strict")
    {
        Description = "Also fail the run if a test is 'not searched', or 'incomplete' at a limit that you set.",
    };

    private static readonly Option<Strategy> By = new("--strategy")
    {
        Description = $"The search strategy, which decides the order of threads: {string.Join(", ", Searches.All)}. "
            + "The default is Random.",
        HelpName = "strategy",
    };

    public static Command Create()
    {
        var command = new Command(
            "test",
            "Builds a project or solution, and searches its tests for race conditions. Each test runs unmodified under "
            + "many schedules.")
        {
            Target,
        };
        Add("Tests", Configuration, Framework, NoBuild, RunTests.Settings, Filter, Shard);
        Add(
            "Search",
            [
                Executions, SearchOptions.Seconds, TotalSeconds, SearchOptions.Seed, By, SearchOptions.Workers,
                .. RunTests.OfSearch,
            ]);
        Add("Results", KnownFailures, Strict, RunTests.Output, RunTests.JUnit);
        RunTests.AddRules(command, Executions, SearchOptions.Seed, By);
        command.Excludes(
            RunTests.Schedule, "has no effect with --schedule.", Filter, Shard, TotalSeconds, KnownFailures, Strict);
        command.Excludes(
            RunTests.Determinism, "has no effect with --determinism.", TotalSeconds, KnownFailures, Strict);
        command.Excludes(RunTests.Exhaust, "can't be combined with --exhaust.", TotalSeconds);
        command.SetAction((parsed, stop) => RunTests.ReportErrorsAsync(() => RunAsync(parsed, stop)));
        return command;

        void Add(string heading, params Option[] options)
        {
            Array.ForEach(options, command.Options.Add);
            HelpPage.Group(command, heading, [.. options.Select(static option => option.Name)]);
        }
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        if (SearchOptions.ReadSeed(parsed) is not { } seed || SearchOptions.ReadWorkers(parsed) is null
            || RunTests.ReadOptions(parsed, seed, parsed.GetValue(Executions), parsed.GetValue(By)) is not { } options)
        {
            return ExitCodes.Unusable;
        }

        if (ReadShard(parsed.GetValue(Shard) ?? "1/1") is not var (shard, shards) || parsed.GetValue(TotalSeconds) < 0)
        {
            return SearchOptions.ReportError(
                "--shard must have the form 1/4, where the first shard is 1. --total-seconds must be at least 0.");
        }

        Func<ListedTest, bool> selects;
        try
        {
            selects = TestFilter.Parse(parsed.GetValue(Filter) ?? "");
        }
        catch (FormatException failure)
        {
            return SearchOptions.ReportError(failure.Message);
        }

        var knownFailures = parsed.GetValue(KnownFailures) is { } file ? ListFile.Read(file).ToList() : [];
        var projects = new TestProjects(parsed.GetValue(Configuration), parsed.GetValue(Framework));
        List<(ControlledTests Tests, List<string> Names)> suites = [];
        var (listed, selected) = (0, 0);
        foreach (var built in await projects.FindAsync(parsed.GetValue(Target) ?? ".", !parsed.GetValue(NoBuild), stop))
        {
            var settings = parsed.GetValue(RunTests.Settings) ?? built.Settings;
            var tests = await RunTests.OpenAsync(built.Path, settings, stop);
            listed += tests.Tests.Count;
            var mine = RunTests.SelectBySettings(tests).Where(selects).Where(_ => selected++ % shards == shard - 1);
            suites.Add((tests, [.. mine.Select(static test => test.Name)]));
        }

        if (selected == 0)
        {
            return SearchOptions.ReportError(listed == 0
                ? $"there are no {TestFrameworks.Names} tests that are not skipped."
                : suites.Exists(static suite => RunSettings.Read(suite.Tests.Settings).Filter.Length > 0)
                ? $"--filter and the TestCaseFilter of the run settings select none of the {listed} tests."
                : $"--filter selects none of the {listed} tests.");
        }

        var baseline = new Baseline(knownFailures, suites.SelectMany(static suite => suite.Tests.Names));
        foreach (var warning in baseline.Warnings)
        {
            RunTests.Warn(warning);
        }

        var run = new TestRun(parsed, options)
        {
            Baseline = baseline,
            IsStrict = parsed.GetValue(Strict),
            Time = parsed.GetValue(TotalSeconds) is var seconds and > 0 ? TimeSpan.FromSeconds(seconds) : null,
        };
        return await run.RunAsync(suites, stop);
    }

    private static (int Shard, int Of)? ReadShard(string text) =>
        text.Split('/') is [var first, var second] && int.TryParse(first, CultureInfo.InvariantCulture, out var shard)
        && int.TryParse(second, CultureInfo.InvariantCulture, out var count) && shard >= 1 && shard <= count
            ? (shard, count)
            : null;
}
