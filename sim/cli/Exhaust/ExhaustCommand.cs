using System.CommandLine;
using System.Globalization;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Cli;

/// <summary><c>sim exhaust</c>: explores every state or every interleaving of small scopes.</summary>
internal static class ExhaustCommand
{
    private static readonly Option<string> Only = new("--scope")
    {
        Description = "The scope to explore. The default is all scopes except the scopes whose names end with "
            + "'-large'. A name that starts with 'stream-', 'watch-' or 'raft-' selects a state search.",
        HelpName = "name",
    };

    private static readonly Option<string> Mutant = new("--mutant", "--bug")
    {
        Description = "The name of a seeded bug to enable.",
        DefaultValueFactory = static _ => "",
        HelpName = "name",
    };

    private static readonly Option<int> Budget = new("--executions", "-n")
    {
        Description = "The maximum number of executions per scope. A state search ignores this option.",
        DefaultValueFactory = static _ => 100_000,
        HelpName = "count",
    };

    private static readonly Option<int?> States = new("--states")
    {
        Description = "The maximum number of states of a state search. By default, a Raft scope stops after 3,000,000 "
            + "states for each of its scripts, and other scopes have no limit.",
        HelpName = "count",
    };

    private static readonly Option<int?> Seconds = new("--seconds")
    {
        Description = "The time limit of each state search. At the limit, the result shows the depth that is complete.",
        HelpName = "seconds",
    };

    private static readonly Option<int> Workers = new("--workers")
    {
        Description = "The number of threads of a state search. The default is one per core. The number does not "
            + "change the result. The scopes that start with 'watch-' use one thread.",
        DefaultValueFactory = static _ => new StateSearchOptions().Workers,
        HelpName = "count",
    };

    private static readonly Option<int> More = new("--more")
    {
        Description = "The number of additional proposals in a Raft scope.",
        HelpName = "count",
    };

    private static readonly Option<bool> AllMutants = new("--mutants", "--bugs")
    {
        Description = "Report which seeded bugs each scope finds, and how many executions or states that takes.",
    };

    private static readonly Option<Strategy[]> Estimates = new("--estimate")
    {
        Description = "Also sample the scope with these strategies, and compare their estimates of the unexplored "
            + "behavior with the exact numbers. Not available for a state search.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "strategy",
    };

    private static readonly Option<int> Sample = new("--sample")
    {
        Description = "With --estimate: the number of executions to sample, at least 200.",
        DefaultValueFactory = static _ => 100_000,
        HelpName = "count",
    };

    public static Command Create()
    {
        var command = new Command(
            "exhaust",
            "Checks every state of the watch and of Raft within small bounds. Each set of bounds is called a scope. "
            + "A violation is saved as a shortest trace. The scopes put, compact, blocked and reconnect instead run "
            + "all interleavings of a fixed workload.")
        {
            Only, Mutant, AllMutants, Estimates, Sample, Budget, States, Seconds, Workers, More,
        };
        BoundOptions.AddTo(command, Only);
        command.Needs(Estimates, "only has an effect with --estimate.", Sample);
        command.Excludes(AllMutants, "has no effect with --mutants.", Mutant, Estimates);
        command.SetAction(parsed =>
        {
            var name = parsed.GetValue(Only);
            var scopes = name is null ? Scope.All : Scope.Find(name) is { } one ? [one] : [];
            var stateScopes = FindStateScopes(name);
            if (scopes.Count + stateScopes.Count == 0)
            {
                var names = Scope.All.Select(scope => scope.Name).Concat(SuiteCatalog.States.Scopes);
                Console.Error.WriteLine($"--scope: there is no '{name}'. Choose one of: {string.Join(", ", names)}.");
                return ExitCodes.Unusable;
            }

            var mutant = parsed.GetValue(Mutant) ?? "";
            ActiveMutant? mutants = DeliberateBugs.CanSweep(mutant) ? DeliberateBugs.SetupFor(mutant, []).Mutant : null;
            var searched = stateScopes
                .Where(scope => mutant.Length == 0 || ScopeBugs.Find(scope, mutant) is not null)
                .ToList();
            if ((mutants is null || scopes.Count == 0) && searched.Count == 0)
            {
                Console.Error.WriteLine(
                    $"--mutant: there is no '{mutant}' here. {SearchOptions.SeededBugsHint} "
                    + $"The seeded bugs for Raft are: {string.Join(", ", ScopeBugs.OfRaft)}.");
                return ExitCodes.Unusable;
            }

            var budget = parsed.GetValue(Budget);
            if (budget < 1 || parsed.GetValue(States) < 1 || parsed.GetValue(Seconds) < 1 || parsed.GetValue(More) < 0)
            {
                Console.Error.WriteLine(
                    "--executions, --states and --seconds must be at least 1. --more must be at least 0.");
                return ExitCodes.Unusable;
            }

            if (parsed.GetValue(Workers) is < 1 or > ThreadWorkers.MaxCount)
            {
                return SearchOptions.ReportError($"--workers must be from 1 to {ThreadWorkers.MaxCount}.");
            }

            var strategies = parsed.GetValue(Estimates) ?? [];
            if (strategies.Except(Searches.All).Any())
            {
                Console.Error.WriteLine(
                    "--estimate does not support Coyote's strategies. Choose one of: "
                        + $"{string.Join(", ", Searches.All)}.");
                return ExitCodes.Unusable;
            }

            if (parsed.GetValue(Sample) < 200)
            {
                Console.Error.WriteLine("--sample must be at least 200.");
                return ExitCodes.Unusable;
            }

            if ((stateScopes.Count == 0 && IsGiven(parsed, States, Seconds, Workers))
                || (!stateScopes.OfType<SmallScope>().Any() && IsGiven(parsed, More))
                || (scopes.Count == 0 && IsGiven(parsed, Estimates)))
            {
                return SearchOptions.ReportError(
                    $"An option doesn't apply to the scope {name}. --states, --seconds and --workers apply only "
                    + "to state searches, --more only to Raft scopes, and --estimate only to the scopes put, compact, "
                    + "blocked and reconnect.");
            }

            if (BoundOptions.FindError(parsed, stateScopes is [var only] ? only : null) is { } error)
            {
                return SearchOptions.ReportError(error);
            }

            var faults = mutants ?? default;
            var code = ExitCodes.Held;
            foreach (var scope in mutants is null ? [] : scopes)
            {
                if (parsed.GetValue(AllMutants))
                {
                    ShowMutants(scope, budget);
                    continue;
                }

                var (exitCode, result) = Run(scope, faults, budget);
                var isAccepted = result.IsComplete || result.Failure is not null || scope.IsTooLarge
                    || IsGiven(parsed, Budget);
                if (!isAccepted)
                {
                    Console.Error.WriteLine($"{scope.Name} has stopped at the default limit. Set --executions.");
                }

                code = Math.Max(code, isAccepted ? exitCode : ExitCodes.Diverged);
                if (strategies.Length > 0 && !result.IsComplete)
                {
                    Console.Error.WriteLine(
                        $"--estimate: not all equivalence classes of {scope.Name} are known, "
                        + "so the estimates can't be checked. Increase --executions.");
                    return ExitCodes.Unusable;
                }

                foreach (var strategy in strategies)
                {
                    EstimateTable.Print(scope, faults, result.Classes, strategy, parsed.GetValue(Sample));
                }
            }

            var time = parsed.GetValue(Seconds) is { } seconds ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null;
            foreach (var scope in searched.TakeWhile(static _ => !Termination.Stop.IsCancellationRequested))
            {
                IStateScope bounded = scope is SmallScope raft
                    ? raft.WithMore(parsed.GetValue(More))
                    : BoundOptions.Apply(parsed, (WatchScope)scope);
                var search = new StateRun(bounded, parsed.GetValue(States), time, parsed.GetValue(Workers));
                var bug = new ActiveMutant(ScopeBugs.Find(scope, mutant));
                code = Math.Max(code, parsed.GetValue(AllMutants) ? search.ShowMutants() : search.Run(bug));
            }

            return code;
        });
        return command;
    }

    private static IReadOnlyList<IStateScope> FindStateScopes(string? name) =>
        name is null ? [.. WatchScopes.Quick, .. SmallScopes.All]
        : StateSuite.FindScope(name) is { } scope ? [scope]
        : [];

    private static bool IsGiven(ParseResult parsed, params Option[] options) =>
        Array.Exists(options, option => parsed.GetResult(option) is { Implicit: false });

    private static (int ExitCode, ExhaustResult Result) Run(Scope scope, ActiveMutant mutants, int budget)
    {
        var started = TimeProvider.System.GetTimestamp();
        var last = started;
        var result = Exhaustion.Run(
            choices =>
            {
                var execution = scope.Run(choices, mutants);
                if (execution.Failure is { } failure && Termination.Kept.Length == 0)
                {
                    Termination.Kept = $"An execution of {scope.Name} violated a property: {failure}";
                }

                return execution;
            },
            budget,
            done =>
            {
                if (TimeProvider.System.GetElapsedTime(last).TotalSeconds >= 5)
                {
                    last = TimeProvider.System.GetTimestamp();
                    Console.Error.WriteLine(string.Create(
                        CultureInfo.InvariantCulture, $"{scope.Name}: {done:n0} …"));
                }

                return true;
            });
        var seconds = TimeProvider.System.GetElapsedTime(started).TotalSeconds;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{scope.Name,-10} {(result.IsComplete ? "exhaustive" : "partial")}: {result.Classes.Count:n0} classes in "
            + $"{result.Executions:n0} executions, {result.Redundant:n0} pruned, {seconds:n1} s; "
            + $"{(result.Failure is null
                ? "all properties passed"
                : $"{result.Failures:n0} violated a property: {result.Failure}")}"));
        return (result.Failure is not null ? ExitCodes.Broken : ExitCodes.Held, result);
    }

    private static void ShowMutants(Scope scope, int budget)
    {
        var found = DeliberateBugs.In(SuiteCatalog.Server).Select(mutant => (name: mutant.Name, Result: Exhaustion.Run(
                choices => scope.Run(choices, mutant.Setup.Mutant), budget, stopsAtFailure: true)))
            .Where(one => one.Result.Failure is not null)
            .Select(one => string.Create(CultureInfo.InvariantCulture, $"{one.name} ({one.Result.Executions:n0})"));
        Console.WriteLine($"{scope.Name,-10} {string.Join(", ", found)}");
    }
}
