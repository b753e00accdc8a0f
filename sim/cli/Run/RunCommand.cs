using System.CommandLine;
using System.Globalization;
using Vigil.Cli;
using Vigil.Sim.Cli.Sweeps;
using Vigil.Sim.Cli.Tests;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Cli.Run;

/// <summary><c>sim run</c>: sweeps the whole system and prints a summary or the story of a failure.</summary>
internal static class RunCommand
{
    private const string ForTests = "is for tests of your own: name their assembly, as in `run MyTests.dll`.";
    public const string ForVigil = "is for Vigil's own simulation, and has no effect on an assembly of tests.";

    public static readonly Option<int?> Executions = new("--executions", "-n")
    {
        Description = "The number of executions. By default, 1000 to 10000 for each test within 20 seconds, unless "
            + "--seconds is given; 5000 for Vigil's own store.",
    };

    public static readonly Option<Strategy> By = new("--strategy")
    {
        HelpName = "strategy",
        Description = SearchOptions.Strategies,
    };

    private static readonly Option<int> CheckEvery = new("--check-every")
    {
        Description = "Run every n-th execution twice to check that it is deterministic; 0 for none.",
        DefaultValueFactory = static _ => 50,
    };

    private static readonly Option<bool> HashOnly = new("--hash")
    {
        Description = "Only print the hash of each execution, to compare processes.",
    };

    public static readonly Option<bool> Slowly = new("--slowly")
    {
        Description = "With --members: long executions. A tick of Raft takes 1 s, clients wait for up to a minute "
            + "after each step, and faults are as rare.",
    };

    public static readonly Option<int> StepSeconds = new("--step-seconds")
    {
        Description = "The real time after which a step counts as hung, in seconds. The command then names it, and "
            + "exits with 5. 0 for no limit.",
        DefaultValueFactory = static _ => 60,
    };

    private static readonly Option<bool> Verbose = new("--verbose")
    {
        Description = "Also print what was reached, each law, and how much is still unseen; with --guided, the lines "
            + "that were not reached.",
    };

    public static Command Create()
    {
        var command = new Command(
            "run",
            "Searches your tests for races: runs each under many schedules, unmodified. Without an assembly, it "
            + "searches the whole system of Vigil in the same way.")
        {
            RunTests.Assembly, Executions, SearchOptions.Seconds, SearchOptions.Seed, By, SearchOptions.Workers,
        };
        Option[] ofTests =
        [
            RunTests.Filter, RunTests.Output, RunTests.JUnit, RunTests.ShrinkSeconds, RunTests.NoEscalation,
            RunTests.Locks, RunTests.Races, RunTests.RacesIn, RunTests.Faults, RunTests.ResetStatics,
            RunTests.Exhaust, RunTests.Schedule, RunTests.Determinism, RunTests.Settings,
        ];
        Option[] ofVigil =
        [
            SearchOptions.Members, Slowly, SearchOptions.Mutant, GuidedRun.Guided, GuidedRun.Corpus, GuidedRun.Keep,
            CheckEvery, StepSeconds, HashOnly, Verbose,
        ];
        foreach (var option in ofTests.Concat(ofVigil))
        {
            command.Options.Add(option);
        }

        HelpPage.Group(
            command, "Search", Executions.Name, SearchOptions.Seconds.Name, SearchOptions.Seed.Name, By.Name,
            SearchOptions.Workers.Name);
        HelpPage.Group(command, "With an assembly of tests", [.. ofTests.Select(option => option.Name)]);
        HelpPage.Group(command, "Without an assembly", [.. ofVigil.Select(option => option.Name)]);
        command.Needs(RunTests.Assembly, ForTests, ofTests);
        command.Excludes(RunTests.Assembly, ForVigil, ofVigil);
        command.Excludes(HashOnly, "has no effect with --hash.", CheckEvery);
        command.Needs(GuidedRun.Guided, "only has an effect with --guided.", GuidedRun.Corpus, GuidedRun.Keep);
        command.Excludes(
            GuidedRun.Guided, "has no effect with --guided.", By, SearchOptions.Members, Slowly, CheckEvery, HashOnly);
        RunTests.AddRules(command, Executions, SearchOptions.Seed, By);
        command.SetAction(async (parsed, stop) => parsed.GetValue(RunTests.Assembly) is { } assembly
            ? await RunTests.RunAsync(assembly, parsed, parsed.GetValue(Executions), parsed.GetValue(By), stop)
            : Sweep(parsed));
        return command;

        static int Sweep(ParseResult parsed)
        {
            var isGuided = parsed.GetValue(GuidedRun.Guided);
            if (SearchOptions.ReadSeed(parsed) is not { } seed
                || (isGuided ? new(new(default, "", []), seed) : SeededSweep.Read(parsed, seed, parsed.GetValue(By)))
                    is not { } sweep
                || SearchOptions.ReadWorkers(parsed) is not { } workers)
            {
                return ExitCodes.Unusable;
            }

            var (executions, seconds, checkEvery, stepSeconds) = (
                parsed.GetValue(Executions) ?? 5000, parsed.GetValue(SearchOptions.Seconds),
                parsed.GetValue(CheckEvery), parsed.GetValue(StepSeconds));
            if (executions < 1 || seconds < 0 || checkEvery < 0 || stepSeconds < 0)
            {
                return SearchOptions.ReportError(
                    "--executions must be at least 1; --seconds, --check-every and --step-seconds at least 0.");
            }

            var options = sweep.Options with
            {
                Executions = executions,
                Time = seconds > 0 ? TimeSpan.FromSeconds(seconds) : null,
                CheckEvery = checkEvery,
            };
            if (!parsed.GetValue(HashOnly))
            {
                Console.Error.WriteLine(FirstLine());
            }

            var loop = Harness.Search.Sweep.LoopOf(options, TimeProvider.System) with { Workers = workers };
            return sweep.Watch(stepSeconds, () => isGuided ? GuidedRun.Run(parsed, loop, parsed.GetValue(Verbose))
                : parsed.GetValue(HashOnly) ? PrintHashes(options, sweep.Mutants, loop)
                : Run(options, sweep, workers, parsed.GetValue(Verbose)));
        }
    }

    /// <summary>Says what is simulated, since one who stands in a project may expect its tests.</summary>
    private static string FirstLine() => "Simulating Vigil's own store, with its servers and clients."
        + (TestProjects.In(".").Count > 0 && !File.Exists("sim/Vigil.Sim.csproj")
            ? $" To search the tests in this folder: {ThisProgram.Name} test"
            : "");

    private static int PrintHashes(SweepOptions options, ActiveMutant mutants, SearchLoop loop)
    {
        var once = options with { CheckEvery = 0 };
        loop.Run(
            (chooser, seed, place) => Sweep.Execute(chooser, once, mutants, seed, place),
            static (report, seed) =>
            {
                Console.WriteLine($"0x{seed:x} 0x{report.Hash:x16}");
                return true;
            });
        return ExitCodes.Held;
    }

    private static int Run(SweepOptions options, SeededSweep sweep, IWorkers workers, bool isVerbose)
    {
        var cpu = Environment.CpuUsage.TotalTime;
        var result = Progress.Show(
            options.Executions,
            onProgress => Sweep.Run(options, TimeProvider.System, done => onProgress(done, 0), workers));
        var coyote = string.Concat(result.Coyote?.Lines.Select(static line => $"Coyote: {line}\n") ?? []);
        if (result.Failure is not { } failure)
        {
            Console.Write(WorkSummary.Write(result));
            var stop = result.ToStop(options.Strategy);
            if (isVerbose)
            {
                SweepTables.Print(
                    result.Counts, result.Coverage, result.Elapsed, Environment.CpuUsage.TotalTime - cpu,
                    SweepTables.NothingBroken);
                StopTable.Print(stop, result.Elapsed, options.Strategy);
            }
            else
            {
                StopTable.PrintChance(stop);
            }

            Console.Write(coyote);
            var twice = options.CheckEvery == 0 ? 0 : 1 + ((result.Executions - 1) / options.CheckEvery);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"All laws held in {result.Executions:n0} executions ({options.Strategy}, from seed "
                + $"0x{options.Seed:x}), {result.Elapsed.TotalSeconds:n1} s. {twice:n0} were run twice, with the "
                + $"same result."));
            return ExitCodes.Held;
        }

        Console.Write(coyote);
        return sweep.Report(failure, result.FailureSeed, result.Executions);
    }
}
