using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Vigil.Sim.Cli.Mutation;
using Vigil.Sim.Cli.Sweeps;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Suites.Raft;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Cli.Run;

/// <summary><c>sim raft</c>: sweeps the Raft implementation alone, without the store, services or clients.</summary>
internal static class RaftCommand
{
    private static readonly Option<int> Members = new("--members")
    {
        Description = "The initial number of nodes; two more may join.",
        DefaultValueFactory = static _ => 3,
    };

    private static readonly Option<string> Mutant = new("--mutant")
    {
        Description = "The deliberate bug to switch on; --mutants lists them.",
        DefaultValueFactory = static _ => "",
    };

    private static readonly Option<Strategy> By = new("--strategy")
    {
        HelpName = "strategy",
        Description = "The search strategy; any but Coyote's.",
    };

    private static readonly Option<bool> Mutants = new("--mutants")
    {
        Description = "Show after how many executions each deliberate bug is found: the median of ten searches.",
    };

    public static Command Create()
    {
        var command = new Command(
            "raft", "Searches clusters with only Raft, without the store and the server")
        {
            SearchOptions.Executions, SearchOptions.Seconds, SearchOptions.Seed, Members, Mutant, By, Mutants,
            SearchOptions.Workers,
        };
        command.Excludes(Mutants, "has no effect with --mutants.", SearchOptions.Workers);
        command.SetAction(parsed =>
        {
            if (SearchOptions.ReadSeed(parsed) is not { } seed || SearchOptions.ReadWorkers(parsed) is not { } workers)
            {
                return ExitCodes.Unusable;
            }

            var name = parsed.GetValue(Mutant) ?? "";
            var mutant = RaftMutantCase.Find(name);
            if (name.Length > 0 && mutant is null)
            {
                var names = string.Join(", ", RaftMutantCase.All.Select(one => one.Name));
                return SearchOptions.ReportError($"--mutant: there is no '{name}'. Choose one of: {names}.");
            }

            var members = parsed.GetValue(Members);
            var (executions, seconds) =
                (parsed.GetValue(SearchOptions.Executions), parsed.GetValue(SearchOptions.Seconds));
            if (executions < 1 || seconds < 0 || members is < 1 or > 7)
            {
                return SearchOptions.ReportError(
                    "--executions must be at least 1, --seconds at least 0, --members 1 to 7.");
            }

            if (!Searches.All.Contains(parsed.GetValue(By)))
            {
                return SearchOptions.ReportError(
                    "--strategy: `raft` does not support Coyote's strategies. Choose one of: "
                    + $"{string.Join(", ", Searches.All)}.");
            }

            var options = new RaftSweepOptions
            {
                Executions = executions,
                Time = seconds > 0 ? TimeSpan.FromSeconds(seconds) : null,
                Seed = seed,
                Strategy = parsed.GetValue(By),
                Scope = mutant?.Scope(members) ?? new RaftScope { Members = members },
                Law = mutant?.Law,
            };
            if (!parsed.GetValue(Mutants))
            {
                return Run(options, name, workers);
            }

            var cases = (mutant is null ? RaftMutantCase.All : [mutant])
                .Select(one => one.Case with { RaftMembers = members });
            return new MutantRunner([options.Strategy], searches: 10)
            {
                Seed = seed,
                Executions = executions,
                Time = options.Time,
            }.Print([.. cases]);
        });
        return command;
    }

    private static int Run(RaftSweepOptions options, string mutant, IWorkers workers)
    {
        var result = Progress.Show(
            options.Executions,
            onProgress => RaftSweep.Run(options, TimeProvider.System, done => onProgress(done, 0), workers));
        if (result.Failure is not { } failure)
        {
            Print(result);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"All laws held in {result.Executions:n0} executions of {options.Scope.Members} nodes "
                + $"({options.Strategy}, from seed 0x{options.Seed:x}), {result.Elapsed.TotalSeconds:n1} s."));
            return ExitCodes.Held;
        }

        Console.Write(string.Create(
            CultureInfo.InvariantCulture,
            $"A law broke in execution {result.Executions}.\n"
            + $"{RaftFailure.WriteFound(failure, options, result.FailureSeed, mutant, ThisProgram.Anywhere)}"
            + $"Shrinking it …\n\n"));
        Console.Write(RaftFailure.Write(failure, options, result.FailureSeed, mutant, ThisProgram.Anywhere));
        return ExitCodes.Broken;
    }

    private static void Print(RaftSweepResult result)
    {
        var seconds = Math.Max(result.Elapsed.TotalSeconds, 1e-9);
        var work = new Table().Border(TableBorder.Rounded).AddColumns("swept", "count", "per second");
        work.AddRow("executions", $"{result.Executions:n0}", $"{result.Executions / seconds:n0}");
        work.AddRow("steps", $"{result.Steps:n0}", $"{result.Steps / seconds:n0}");
        work.AddRow("elections", $"{result.Elections:n0}", $"{result.Elections / seconds:n0}");
        work.AddRow("longest healing", $"{result.MaxHealingTicks:n0} ticks", "");
        AnsiConsole.Write(work);

        var reached = new Table().Border(TableBorder.Rounded).AddColumns("reached", "times");
        foreach (var point in Enum.GetValues<RaftCoveragePoint>())
        {
            var times = result.Coverage[(int)point];
            reached.AddRow(SweepTables.Words(point.ToString()), times == 0 ? "[yellow]never[/]" : $"{times:n0}");
        }

        AnsiConsole.Write(reached);

        var laws = new Table().Border(TableBorder.Rounded).AddColumns("law", "held");
        foreach (var law in RaftLaw.All)
        {
            laws.AddRow(Markup.Escape(SweepTables.Words(law.Name)), "[green]yes[/]");
        }

        AnsiConsole.Write(laws);
    }
}
