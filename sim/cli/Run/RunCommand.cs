using System.CommandLine;
using System.Globalization;
using Vigil.Cli;
using Vigil.Seams;
using Vigil.Sim.Cli.Sweeps;
using Vigil.Sim.Cli.Tests;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Cli.Run;

/// <summary><c>sim run</c>: sweeps the whole system and prints a summary or the story of a failure.</summary>
internal static class RunCommand
{
    private const string ForTests = "is for tests of your own: name their assembly, as in `run MyTests.dll`.";
    private const string ForVigil = "is for Vigil's own simulation, and has no effect on an assembly of tests.";

    private static readonly Option<int?> Executions = new("--executions", "-n")
    {
        Description = "The number of executions; 5000 by default. For each test of an assembly, 1000 to 10000 within "
            + "20 seconds, unless --seconds is given.",
    };

    private static readonly Option<Strategy> By = new("--strategy")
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

    private static readonly Option<bool> Slowly = new("--slowly")
    {
        Description = "With --members: long executions. A tick of Raft takes 1 s, clients wait for up to a minute "
            + "after each step, and faults are as rare.",
    };

    private static readonly Option<int> StepSeconds = new("--step-seconds")
    {
        Description = "The real time after which a step counts as hung, in seconds. The command then names it, and "
            + "exits with 5. 0 for no limit. Not for Coyote's strategies.",
        DefaultValueFactory = static _ => 60,
    };

    private static readonly Option<bool> Verbose = new("--verbose")
    {
        Description = "Also print what was reached, each law, and how much is still unseen.",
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
            RunTests.Exhaust, RunTests.Schedule, RunTests.Determinism,
        ];
        Option[] ofVigil =
            [SearchOptions.Members, Slowly, SearchOptions.Mutant, CheckEvery, StepSeconds, HashOnly, Verbose];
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
        RunTests.AddRules(command, Executions, SearchOptions.Seed, By);
        command.SetAction(async (parsed, stop) => parsed.GetValue(RunTests.Assembly) is { } assembly
            ? await RunTests.RunAsync(assembly, parsed, parsed.GetValue(Executions), parsed.GetValue(By), stop)
            : Sweep(parsed));
        return command;

        static int Sweep(ParseResult parsed)
        {
            if (SearchOptions.ReadSeed(parsed) is not { } seed
                || SearchOptions.ReadMutant(parsed) is not { } mutant
                || SearchOptions.ReadMembers(parsed) is not { } members
                || SearchOptions.ReadWorkers(parsed) is not { } workers)
            {
                return ExitCodes.Unusable;
            }

            var isSlow = parsed.GetValue(Slowly);
            if (isSlow && members.Length == 0)
            {
                return SearchOptions.ReportError("--slowly is for clusters: also give --members.");
            }

            var scope = members.Length > 0 ? WorkloadScope.OfCluster(members) : DeliberateBugs.ScopeFor(mutant);
            var (executions, seconds, checkEvery, stepSeconds) = (
                parsed.GetValue(Executions) ?? 5000, parsed.GetValue(SearchOptions.Seconds),
                parsed.GetValue(CheckEvery), parsed.GetValue(StepSeconds));
            if (executions < 1 || seconds < 0 || checkEvery < 0 || stepSeconds < 0)
            {
                return SearchOptions.ReportError(
                    "--executions must be at least 1; --seconds, --check-every and --step-seconds at least 0.");
            }

            var strategy = parsed.GetValue(By);
            if (parsed.GetValue(HashOnly) && !Searches.All.Contains(strategy))
            {
                return SearchOptions.ReportError(
                    $"--hash does not support Coyote's strategies. Choose one of: {string.Join(", ", Searches.All)}.");
            }

            var options = new SweepOptions
            {
                Executions = executions,
                Time = seconds > 0 ? TimeSpan.FromSeconds(seconds) : null,
                Seed = seed,
                Mutant = mutant,
                Strategy = strategy,
                CheckEvery = checkEvery,
                Scope = isSlow ? scope.Slowly() : scope,
            };
            var mutants = ActiveMutant.Find(mutant) ?? throw Invariant.Unreachable("The mutant is unknown.");
            var exitCode = ExitCodes.Held;
            try
            {
                var hung = Watchdog.Run(TimeSpan.FromSeconds(stepSeconds), () => exitCode = parsed.GetValue(HashOnly)
                    ? PrintHashes(options, mutants, workers)
                    : Run(options, mutants, workers, parsed.GetValue(Verbose)));
                return hung is null ? exitCode : Report(hung);
            }
            catch (ExecutionFailedException failure)
            {
                Console.Error.WriteLine(
                    $"{failure.Message}\n`--seed 0x{failure.Seed:x} -n 1` with the same options runs it again, unless "
                    + $"the strategy learns.\n{failure.InnerException}");
                return ExitCodes.Broken;
            }
        }
    }

    private static int PrintHashes(SweepOptions options, ActiveMutant mutants, IWorkers workers)
    {
        var once = options with { CheckEvery = 0 };
        (Sweep.LoopOf(options, TimeProvider.System) with { Workers = workers }).Run(
            (chooser, seed, place) => Sweep.Execute(chooser, once, mutants, seed, place),
            static (report, seed) =>
            {
                Console.WriteLine($"0x{seed:x} 0x{report.Hash:x16}");
                return true;
            });
        return ExitCodes.Held;
    }

    private static int Report(HungStep hung)
    {
        var step = hung.Scheduler;
        var where = hung.Seed is { } seed
            ? $"in the execution of seed 0x{seed:x}. `--seed 0x{seed:x} -n 1` with the same options runs it again, "
                + "unless the strategy learns"
            : "while a failure was shrunk. The same command runs it again";
        Console.Error.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"A step did not end in {hung.Limit.TotalSeconds} s of real time: step {step.Steps}, "
            + $"{step.DescribeStep()}, {where}; with --step-seconds 0 it stays for a debugger. Look for a call that "
            + $"blocks, and for a loop that awaits nothing."));
        return ExitCodes.Hung;
    }

    private static int Run(SweepOptions options, ActiveMutant mutants, IWorkers workers, bool isVerbose)
    {
        var cpu = Environment.CpuUsage.TotalTime;
        var result = Progress.Show(
            options.Executions,
            onProgress => Sweep.Run(options, TimeProvider.System, done => onProgress(done, 0), workers));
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

            var twice = options.CheckEvery == 0 ? 0 : 1 + ((result.Executions - 1) / options.CheckEvery);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"All laws held in {result.Executions:n0} executions ({options.Strategy}, from seed "
                + $"0x{options.Seed:x}), {result.Elapsed.TotalSeconds:n1} s. {twice:n0} were run twice, with the "
                + $"same result."));
            return ExitCodes.Held;
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"A law broke in execution {result.Executions}. Shrinking it …"));
        var smallest = SweepFailures.Shrink(failure, mutants, maxExecutions: 20_000);
        var schedule = Schedule.Of(smallest, options.Mutant, result.FailureSeed, options.Strategy.ToString());
        var path = FailureFiles.Save(schedule);
        Console.WriteLine();
        Console.Write(FailureText.Write(smallest, schedule, failure.Workload.Size, path, ThisProgram.Name));
        return ExitCodes.Broken;
    }
}
