using System.CommandLine;
using Vigil.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary><c>sim run</c>: sweeps the whole system and prints a summary or the story of a failure.</summary>
internal static class RunCommand
{
    private const int DefaultExecutions = 5000;

    private const string ForTests = "applies only to your own tests. Specify a test assembly, as in `run MyTests.dll`.";
    public const string ForVigil = "is for Vigil's own simulation, and has no effect on a test assembly.";

    private static readonly Option<int?> Executions = SearchOptions.ExecutionsOrDefault;

    public static readonly Option<Strategy> By = new("--strategy")
    {
        HelpName = "strategy",
        Description = SearchOptions.Strategies,
    };

    private static readonly Option<int> CheckEvery = new("--check-every")
    {
        Description = "Run every n-th execution twice to check that it is deterministic. 0 turns the check off.",
        DefaultValueFactory = static _ => SuiteSearch.DefaultCheckEvery,
        HelpName = "n",
    };

    private static readonly Option<bool> HashOnly = new("--hash")
    {
        Description = "Print only the seed and the hash of each execution, so that you can compare the runs of "
            + "different processes.",
    };

    private static readonly Option<bool> Verbose = new("--verbose")
    {
        Description = "Also print the coverage points, the checked properties, Coyote's statistics, and an "
            + "estimate of the unexplored behavior. With --guided, list the lines that were not covered.",
    };

    public static Command Create()
    {
        var command = new Command(
            "run",
            "Runs Vigil's own simulation, or searches a test assembly for race conditions. With an assembly, each test "
            + "runs unmodified under many schedules. Without an assembly, the command simulates Vigil with generated "
            + "clients and faults. By default, 99% of these executions use one in-memory server, without Raft or a "
            + "disk, and 1% use a cluster of three members. Coyote schedules 60% of each. To simulate other "
            + "parts, use --members, --suite or --guided.")
        {
            RunTests.Assembly, Executions, SearchOptions.Seconds, SearchOptions.Seed, By, SearchOptions.Workers,
        };
        Option[] ofTests = [RunTests.Filter, RunTests.Output, RunTests.JUnit, .. RunTests.OfSearch, RunTests.Settings];
        Option[] ofVigil =
        [
            .. SetupOptions.All, GuidedRun.Guided, GuidedRun.Corpus, GuidedRun.Keep, CheckEvery, HangReport.StepSeconds,
            HashOnly, Verbose,
        ];
        foreach (var option in ofTests.Concat(ofVigil))
        {
            command.Options.Add(option);
        }

        HelpPage.Group(
            command, "Search", Executions.Name, SearchOptions.Seconds.Name, SearchOptions.Seed.Name, By.Name,
            SearchOptions.Workers.Name);
        HelpPage.Group(command, "With a test assembly", [.. ofTests.Select(option => option.Name)]);
        HelpPage.Group(command, "Without an assembly", [.. ofVigil.Select(option => option.Name)]);
        command.Needs(RunTests.Assembly, ForTests, ofTests);
        command.Excludes(RunTests.Assembly, ForVigil, ofVigil);
        command.Excludes(HashOnly, "has no effect with --hash.", CheckEvery);
        command.Needs(GuidedRun.Guided, "only has an effect with --guided.", GuidedRun.Corpus, GuidedRun.Keep);
        command.Excludes(
            GuidedRun.Guided,
            "has no effect with --guided.",
            [By, CheckEvery, HashOnly, .. SetupOptions.All.Except([SearchOptions.Mutant])]);
        RunTests.AddRules(command, Executions, SearchOptions.Seed, By);
        command.SetAction(async (parsed, stop) => parsed.GetValue(RunTests.Assembly) is { } assembly
            ? await RunTests.RunAsync(assembly, parsed, parsed.GetValue(Executions), parsed.GetValue(By), stop)
            : Simulate(parsed));
        return command;
    }

    private static int Simulate(ParseResult parsed)
    {
        if (ReadSearch(parsed) is not { } search)
        {
            return ExitCodes.Unusable;
        }

        if (parsed.GetValue(HashOnly))
        {
            return HangReport.Watch(parsed, () => PrintHashes(search), search);
        }

        Console.Error.WriteLine(FirstLine());
        var isVerbose = parsed.GetValue(Verbose);
        if (parsed.GetValue(GuidedRun.Guided))
        {
            return HangReport.Watch(parsed, () => GuidedRun.Run(parsed, search.Loop, isVerbose));
        }

        var selectsOneKind = SetupOptions.All.Append(By).Any(option => parsed.GetResult(option) is { Implicit: false });
        return new SearchRun(parsed, selectsOneKind ? [search] : DefaultMix.Split(search), isVerbose).Run();
    }

    /// <summary>Reads the options of the search; null, after an error message, if an option is invalid.</summary>
    private static SuiteSearch? ReadSearch(ParseResult parsed)
    {
        var strategy = parsed.GetValue(By);
        if (SearchOptions.ReadSeed(parsed) is not { } seed
            || SetupOptions.Read(parsed, strategy) is not { } setup
            || SearchOptions.ReadWorkers(parsed) is not { } workers)
        {
            return null;
        }

        // A search for a seeded bug usually ends early, so it gets the full budget in every suite.
        var usesSuiteBudget = parsed.GetValue(SetupOptions.Suite) is not null && setup.Mutant.Name is null or "";
        var executions = parsed.GetValue(Executions) ?? (usesSuiteBudget ? setup.Suite.Executions : DefaultExecutions);
        var seconds = parsed.GetValue(SearchOptions.Seconds);
        var checkEvery = parsed.GetValue(CheckEvery);
        if (executions < 1 || seconds < 0 || checkEvery < 0)
        {
            SearchOptions.ReportError(
                "--executions must be at least 1. --seconds and --check-every must be at least 0.");
            return null;
        }

        var loop = new SearchLoop(strategy, seed, executions, TimeProvider.System)
        {
            Time = seconds > 0 ? TimeSpan.FromSeconds(seconds) : null,
            Workers = workers,
        };
        return new SuiteSearch(setup, loop) { CheckEvery = checkEvery };
    }

    /// <summary>Says what is simulated, since one who stands in a project may expect its tests.</summary>
    private static string FirstLine() => "Simulating Vigil's own store, with its servers and clients."
        + (TestProjects.In(".").Count > 0 && !File.Exists("sim/Vigil.Sim.csproj")
            ? $" To search the tests in this folder: {ThisProgram.Name} test"
            : "");

    private static int PrintHashes(SuiteSearch search)
    {
        (search with { CheckEvery = 0 }).RunWhile(static (run, seed) =>
        {
            Console.WriteLine($"0x{seed:x} 0x{run.Hash:x16}");
            return true;
        });
        return ExitCodes.Held;
    }
}
