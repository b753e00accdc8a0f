using System.CommandLine;
using Vigil.Sim.Control;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Framework;
using Vigil.Sim.RaceFinder;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Cli;

/// <summary><c>sim run MyTests.dll</c>: runs a user's unmodified tests, each under many schedules.</summary>
internal static class RunTests
{
    /// <summary>The time after a signal to kill the processes of tests, and to print the results so far.</summary>
    public static readonly TimeSpan StopTime = TimeSpan.FromSeconds(2);

    public static readonly Argument<string?> Assembly = new("tests")
    {
        Description = "A built test assembly that uses xunit, NUnit, MSTest or TUnit, such as "
            + "bin/Release/net10.0/MyTests.dll.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static readonly Option<string> Filter = new("--filter")
    {
        Description = "Run only the tests whose name contains this text, ignoring case.",
        DefaultValueFactory = static _ => "",
        HelpName = "text",
    };

    public static readonly Option<string> Settings = new("--settings")
    {
        Description = "A .runsettings file. Only its test filter, environment variables and test parameters are used.",
        HelpName = "file",
    };

    public static readonly Option<TestsFormat> Output = new("--output")
    {
        Description = "The output format: text (the default), or json for one line of JSON per test.",
        HelpName = "format",
    };

    public static readonly Option<string> JUnit = new("--junit")
    {
        Description = "Also write the results to this file as JUnit XML.",
        HelpName = "file",
    };

    public static readonly Option<int> ShrinkSeconds = new("--shrink-seconds")
    {
        Description = "The time limit for shrinking a failure, in seconds.",
        DefaultValueFactory = static _ => (int)new ScheduleOptions().ShrinkTime.TotalSeconds,
    };

    public static readonly Option<bool> NoEscalation = new("--no-escalation")
    {
        Description = "Switch threads only where they wait. By default, the search escalates: it also preempts threads "
            + "at locks and at shared-memory accesses in your code and in packages, and it injects short stalls. "
            + "With --locks, --races, --races-in, --strategy or --faults, run only the search that they add.",
    };

    public static readonly Option<bool> Locks = new("--locks")
    {
        Description = "Add a search that switches threads where they wait and before they enter any free lock.",
    };

    public static readonly Option<bool> Races = new("--races")
    {
        Description = "Add a search that switches threads at locks and at every field access in your own projects. Any "
            + "data race in that search fails the test.",
    };

    public static readonly Option<string[]> RacesIn = new("--races-in")
    {
        Description = "Like --races, but also in this assembly of a package. Give the name without .dll. Repeat the "
            + "option for several assemblies.",
        DefaultValueFactory = static _ => [],
        HelpName = "assembly",
    };

    public static readonly Option<string> Faults = new("--faults")
    {
        Description = "The faults to inject into the tests, as a comma-separated list of pause, clock, http, socket, "
            + "cancel and dispose.",
        DefaultValueFactory = static _ => "",
        HelpName = "list",
    };

    public static readonly Option<bool> ResetStatics = new("--reset-statics")
    {
        Description = "Reload the test assembly for each execution, which resets its static fields. This finds races "
            + "in static initialization, but is much slower.",
    };

    public static readonly Option<bool> Exhaust = new("--exhaust")
    {
        Description = "Explore all interleavings of each test, skipping equivalent ones. Threads switch at the same "
            + "points as with --races. --executions limits the search.",
    };

    public static readonly Option<string> Schedule = new("--schedule")
    {
        Description = "Replay the failure in this schedule file instead of searching. Only the test that failed runs.",
        DefaultValueFactory = static _ => "",
        HelpName = "file",
    };

    public static readonly Option<bool> Determinism = new("--determinism")
    {
        Description = "Check determinism instead of searching for bugs: run the same seeds in several processes, and "
            + "report how many executions of each test were identical.",
    };

    /// <summary>The options that say how tests are searched. The commands run and test accept all of them.</summary>
    public static IReadOnlyList<Option> OfSearch { get; } =
        [ShrinkSeconds, NoEscalation, Locks, Races, RacesIn, Faults, ResetStatics, Exhaust, Schedule, Determinism];

    /// <summary>Refuses options that have no effect together.</summary>
    /// <param name="command">The command.</param>
    /// <param name="executions">The option for the number of executions.</param>
    /// <param name="seed">The option for the first seed.</param>
    /// <param name="strategy">The option for the search strategy.</param>
    public static void AddRules(Command command, Option executions, Option seed, Option strategy)
    {
        Option[] ofSearch = [SearchOptions.Seconds, SearchOptions.Workers, ShrinkSeconds, Output, JUnit];
        command.Excludes(
            Schedule, "has no effect with --schedule, which replays one failure.",
            [
                executions, seed, strategy, Filter, NoEscalation, Races, RacesIn, Locks, Faults, ResetStatics, Exhaust,
                Determinism, .. ofSearch,
            ]);
        command.Excludes(
            Determinism, "can't be combined with --determinism.",
            [Races, RacesIn, Faults, ResetStatics, Exhaust, .. ofSearch]);
        command.Excludes(
            Exhaust, "can't be combined with --exhaust, which runs all schedules.", seed, strategy, Faults,
            SearchOptions.Seconds);
    }

    public static async Task<int> RunAsync(
        string assembly, ParseResult parsed, int? count, Strategy strategy, CancellationToken stop)
    {
        if (SearchOptions.ReadSeed(parsed) is not { } seed
            || ReadOptions(parsed, seed, count, strategy) is not { } options)
        {
            return ExitCodes.Unusable;
        }

        return await OpenAsync(
            assembly, parsed, (tests, chosen) => new TestRun(parsed, options).RunAsync([(tests, chosen)], stop), stop);
    }

    /// <summary>Repeats some executions of the one test that the filter names.</summary>
    /// <param name="assembly">The path of the assembly.</param>
    /// <param name="parsed">The command line.</param>
    /// <param name="first">The first seed.</param>
    /// <param name="count">The number of executions.</param>
    /// <param name="strategy">The strategy of their search.</param>
    /// <param name="stop">Cancels the search.</param>
    /// <returns>The exit code.</returns>
    public static async Task<int> RepeatAsync(
        string assembly, ParseResult parsed, ulong first, int count, Strategy strategy, CancellationToken stop)
    {
        if (ReadOptions(parsed, first, count, strategy) is not { } options)
        {
            return ExitCodes.Unusable;
        }

        return await ReportErrorsAsync(async () =>
        {
            var tests = await OpenAsync(assembly, parsed.GetValue(Settings), stop);

            // The whole name of a test may be a part of another's.
            var filter = parsed.GetValue(Filter) ?? "";
            var named = tests.Names.Where(name => TestSeeds.WordFor(name) == filter).Take(1).ToList();
            var chosen = named.Count > 0 ? named : Select(tests, filter);
            if (chosen.Count != 1)
            {
                return SearchOptions.ReportError(
                    $"--filter must name one test, but {chosen.Count} of the {tests.Names.Count} tests in {assembly} "
                    + $"have '{filter}' in their name.");
            }

            tests.RacesIn = parsed.GetValue(RacesIn) ?? [];
            var verdicts = await TestQueue.RunAsync(
                chosen,
                workers: 1,
                (name, onProgress) => tests.SearchAsync(name, options, onProgress, stop),
                TestsText.AsText,
                new TestSeeds(tests, options),
                stop);
            return TestVerdict.ExitCodeOf(verdicts, chosen.Count);
        });
    }

    /// <summary>Opens an assembly and selects its tests; reports what prevents that, or what fails later.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> OpenAsync(
        string assembly,
        ParseResult parsed,
        Func<ControlledTests, List<string>, Task<int>> then,
        CancellationToken stop)
    {
        if (SearchOptions.ReadWorkers(parsed) is null)
        {
            return ExitCodes.Unusable;
        }

        return await ReportErrorsAsync(async () =>
        {
            var tests = await OpenAsync(assembly, parsed.GetValue(Settings), stop);
            var filter = parsed.GetValue(Filter) ?? "";
            var chosen = Select(tests, filter);
            return chosen.Count > 0 ? await then(tests, chosen) : SearchOptions.ReportError(tests.Names.Count == 0
                ? $"{assembly} has no {TestFrameworks.Names} tests that are not skipped."
                : $"none of the {tests.Names.Count} tests in {assembly} has '{filter}' in its name"
                    + (tests.Settings is null ? "." : " and is selected by the run settings."));
        });
    }

    /// <summary>Opens an assembly, and lists its tests.</summary>
    public static Task<ControlledTests> OpenAsync(string assembly, string? settings, CancellationToken stop) =>
        ControlledTests.OpenAsync(
            assembly, static step => Console.Error.WriteLine(step + " …"), settings: settings, stop: stop);

    /// <summary>Runs a command for tests, and reports what makes its files or its tests unusable.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> ReportErrorsAsync(Func<Task<int>> command)
    {
        Termination.Defer(StopTime);
        try
        {
            return await command();
        }
        catch (Exception failure) when (failure is FrameworkException or ControlledTestException or IOException
            or UnauthorizedAccessException or ScheduleFormatException)
        {
            return SearchOptions.ReportError(failure.Message);
        }
    }

    /// <summary>Returns the tests that the run settings select, and warns of settings without an effect.</summary>
    /// <exception cref="ControlledTestException">The filter of the settings is invalid.</exception>
    public static IEnumerable<ListedTest> SelectBySettings(ControlledTests tests)
    {
        KnownRaces.Read(tests.AssemblyPath, Warn);
        var settings = RunSettings.Read(tests.Settings);
        if (settings.Ignored.Count > 0)
        {
            Warn($"{tests.Settings}: the search ignores {string.Join(", ", settings.Ignored)}.");
        }

        try
        {
            return tests.Tests.Where(TestFilter.Parse(settings.Filter, $"{tests.Settings}: TestCaseFilter"));
        }
        catch (FormatException failure)
        {
            throw new ControlledTestException(failure.Message);
        }
    }

    /// <summary>Prints a warning.</summary>
    public static void Warn(string message) => Console.Error.WriteLine($"warning: {message}");

    private static List<string> Select(ControlledTests tests, string filter) =>
    [
        .. SelectBySettings(tests).Select(static test => test.Name)
            .Where(name => name.Contains(LoadedTests.OnOneLine(filter), StringComparison.OrdinalIgnoreCase)),
    ];

    /// <summary>Reads the options of the search; null, after an error message, when one is invalid.</summary>
    public static ScheduleOptions? ReadOptions(ParseResult parsed, ulong seed, int? count, Strategy strategy)
    {
        if (ReadFaults(parsed) is not { } faults)
        {
            return null;
        }

        var (seconds, shrinkSeconds) = (parsed.GetValue(SearchOptions.Seconds), parsed.GetValue(ShrinkSeconds));
        if (count < 1 || seconds < 0 || shrinkSeconds < 0 || !Searches.All.Contains(strategy))
        {
            SearchOptions.ReportError(
                "--executions must be at least 1. --seconds and --shrink-seconds must be at least 0. "
                + $"--strategy must be one of {string.Join(", ", Searches.All)}.");
            return null;
        }

        return new ScheduleOptions
        {
            GivenExecutions = count,
            Time = seconds > 0 ? TimeSpan.FromSeconds(seconds) : null,
            ShrinkTime = TimeSpan.FromSeconds(shrinkSeconds),
            Seed = seed,
            Strategy = strategy,
            Escalates = !parsed.GetValue(NoEscalation),
            SwitchesAtLocks = parsed.GetValue(Locks),
            FindsRaces = parsed.GetValue(Races) || parsed.GetValue(RacesIn) is [_, ..],
            Faults = faults,
            ResetsStatics = parsed.GetValue(ResetStatics),
        };
    }

    /// <summary>Reads the faults to inject; null, after an error message, for an unknown one.</summary>
    private static Faults? ReadFaults(ParseResult parsed)
    {
        var text = parsed.GetValue(Faults) ?? "";
        if (text.Length == 0)
        {
            return Control.Faults.None;
        }

        if (!text.Any(char.IsDigit) && Enum.TryParse(text, ignoreCase: true, out Faults faults))
        {
            return faults;
        }

        SearchOptions.ReportError(
            $"--faults: '{text}' must be a comma-separated list of pause, clock, http, socket, cancel and dispose.");
        return null;
    }
}
