using System.CommandLine;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary><c>sim raft</c>: an alias of <c>run --suite Raft</c>, and of <c>bugs</c> for that suite.</summary>
internal static class RaftCommand
{
    private static readonly Option<int> Members = new("--members")
    {
        Description = "The initial number of Raft nodes. Up to two more nodes can join during an execution.",
        DefaultValueFactory = static _ => 3,
        HelpName = "count",
    };

    private static readonly Option<string> Mutant = new("--mutant", "--bug")
    {
        Description = "The name of a seeded Raft bug to enable. The output of --mutants lists the names.",
        DefaultValueFactory = static _ => "",
        HelpName = "name",
    };

    private static readonly Option<Strategy> By = new("--strategy")
    {
        HelpName = "strategy",
        Description = "The search strategy, as for the run command. The default is Random. Coyote's strategies are not "
            + "supported.",
    };

    private static readonly Option<bool> Mutants = new("--mutants", "--bugs")
    {
        Description = "Report how many executions it takes to find each seeded Raft bug, as the median of ten "
            + "searches.",
    };

    public static Command Create()
    {
        var command = new Command(
            "raft",
            "Simulates clusters of Raft nodes, without the store and the server.")
        {
            SearchOptions.Executions, SearchOptions.Seconds, SearchOptions.Seed, Members, Mutant, By, Mutants,
            SearchOptions.Workers, HangReport.StepSeconds,
        };
        command.Excludes(Mutants, "has no effect with --mutants.", SearchOptions.Workers);
        command.SetAction(Run);
        return command;
    }

    private static int Run(ParseResult parsed)
    {
        if (SearchOptions.ReadSeed(parsed) is not { } seed || SearchOptions.ReadWorkers(parsed) is not { } workers)
        {
            return ExitCodes.Unusable;
        }

        var name = parsed.GetValue(Mutant) ?? "";
        var all = name.Length > 0 || parsed.GetValue(Mutants) ? DeliberateBugs.In(SuiteCatalog.Raft).ToList() : [];
        var mutant = all.Find(known => known.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        if (name.Length > 0 && mutant is null)
        {
            var names = string.Join(", ", all.Select(static known => known.Name));
            return SearchOptions.ReportError($"--mutant: there is no '{name}'. Choose one of: {names}.");
        }

        var executions = parsed.GetValue(SearchOptions.Executions);
        var seconds = parsed.GetValue(SearchOptions.Seconds);
        if (executions < 1 || seconds < 0)
        {
            return SearchOptions.ReportError("--executions must be at least 1. --seconds must be at least 0.");
        }

        var strategy = parsed.GetValue(By);
        var setup = DeliberateBugs.SetupFor(mutant?.Name ?? "", [parsed.GetValue(Members)], SuiteCatalog.Raft);
        if (SetupOptions.FindError(setup, strategy) is { } error)
        {
            return SearchOptions.ReportError(error);
        }

        TimeSpan? time = seconds > 0 ? TimeSpan.FromSeconds(seconds) : null;
        if (parsed.GetValue(Mutants))
        {
            var cases = (mutant is null ? all : [mutant]).ConvertAll(known => known with { Members = setup.Members });
            return new MutantRunner([strategy], searches: 10) { Seed = seed, Executions = executions, Time = time }
                .Print(cases);
        }

        var loop = new SearchLoop(strategy, seed, executions, TimeProvider.System) { Time = time, Workers = workers };
        return new SearchRun(parsed, [new SuiteSearch(setup, loop)], isVerbose: false).Run();
    }
}
