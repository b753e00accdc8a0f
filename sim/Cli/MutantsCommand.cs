using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Strategies;
using Vigil.Sim.World;
using Vigil.Sim.World.Failures;
using Vigil.Sim.World.Search;

namespace Vigil.Sim.Cli;

/// <summary>
/// <c>sim mutants</c>: measures how long it takes to detect each mutant, and how small its story becomes.
/// </summary>
internal static class MutantsCommand
{
    private static readonly Option<int> SeedCount = new("--seeds")
    {
        Description = "The number of searches per mutant; the median is shown.",
        DefaultValueFactory = static _ => 10,
    };

    private static readonly Option<int> Budget = new("--executions", "-n")
    {
        Description = "The maximum number of executions per search.",
        DefaultValueFactory = static _ => 1000,
    };

    private static readonly Option<Strategy[]> By = new("--strategy")
    {
        Description = "The search strategy; several get a column each.",
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = static _ => [Strategy.Random],
    };

    private static readonly Option<bool> Shrinks = new("--shrink")
    {
        Description = "Also shrink the failures of the first strategy, and show their sizes.",
    };

    private static readonly Option<int> ShrinkBudget = new("--shrink-executions")
    {
        Description = "The maximum number of executions to shrink a failure.",
        DefaultValueFactory = static _ => new ShrinkLimits().ExecutionsMax,
    };

    private static readonly Option<bool> OfClusters = new("--of-clusters")
    {
        Description = "Only mutants that need a cluster.",
    };

    private static readonly Option<string[]> Only = new("--mutant")
    {
        Description = "Only these mutants; all by default.",
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<string> Keep = new("--keep")
    {
        Description =
            "A folder for the first shrunk schedule of each mutant. Existing files are not overwritten.",
    };

    public static Command Create()
    {
        var command = new Command(
            "mutants", "Shows after how many executions each deliberate bug is found")
        {
            SeedCount, Budget, By, Shrinks, ShrinkBudget, OfClusters, Only, Keep,
        };
        command.Needs(Shrinks, "only has an effect with --shrink.", ShrinkBudget, Keep);
        command.Excludes(Only, "has no effect with --mutant.", OfClusters);
        command.SetAction(parsed =>
        {
            var only = parsed.GetValue(Only) ?? [];
            if (Array.Find(only, name => Mutants.Find(name) is null) is { } unknown)
            {
                Console.Error.WriteLine(
                    $"--mutant: there is no '{unknown}'. Choose one of: {string.Join(", ", Mutants.AllNames)}.");
                return ExitCodes.Unusable;
            }

            if (parsed.GetValue(SeedCount) < 1 || parsed.GetValue(Budget) < 1 || parsed.GetValue(ShrinkBudget) < 1)
            {
                Console.Error.WriteLine("--seeds, --executions and --shrink-executions must be at least 1.");
                return ExitCodes.Unusable;
            }

            return Run(
                only.Length > 0 ? only
                    : [.. parsed.GetValue(OfClusters) ? Mutants.NamesOfClusters : Mutants.AllNames],
                parsed.GetValue(SeedCount),
                parsed.GetValue(Budget),
                parsed.GetValue(By) ?? [],
                parsed.GetValue(Shrinks) ? parsed.GetValue(ShrinkBudget) : 0,
                parsed.GetValue(Keep));
        });
        return command;
    }

    private static int Run(
        string[] mutants, int seeds, int budget, Strategy[] strategies, int shrinkBudget, string? keep)
    {
        var shrinks = shrinkBudget > 0;
        var table = CompareCommand.Wide("mutant", "law");
        table.AddColumns([.. strategies.Select(strategy => strategy.ToString())]);
        table.AddColumns(strategies.Length == 1 ? ["found", "most"] : []);
        table.AddColumns(shrinks ? ["steps", "story", "choices", "runs"] : []);
        var hunts = new (int[] Counts, MutantSize[] Sizes, Schedule? First)[mutants.Length * strategies.Length];
        var done = 0;
        Progress.Show(hunts.Length, onProgress =>
        {
            Parallel.For(0, hunts.Length, i =>
            {
                var (mutant, strategy) = (mutants[i / strategies.Length], strategies[i % strategies.Length]);
                hunts[i] = Hunt(mutant, seeds, budget, strategy, strategy == strategies[0] ? shrinkBudget : 0);
                lock (hunts)
                {
                    onProgress(++done, 0);
                }
            });
            return done;
        });
        var isMissed = false;
        for (var i = 0; i < mutants.Length; i++)
        {
            var row = hunts.AsSpan(i * strategies.Length, strategies.Length);
            var cells = new List<string> { mutants[i], Mutants.LawFor(mutants[i]).Name };
            foreach (var (counts, _, _) in row)
            {
                isMissed |= counts[^1] == int.MaxValue;
                cells.Add(Show(counts[counts.Length / 2]));
            }

            if (strategies.Length == 1)
            {
                cells.Add($"{row[0].Counts.Count(count => count < int.MaxValue)}/{seeds}");
                cells.Add(Show(row[0].Counts[^1]));
            }

            cells.AddRange(shrinks ? Sizes(row[0].Sizes) : []);
            table.AddRow([.. cells]);
        }

        if (keep is not null)
        {
            Directory.CreateDirectory(keep);
            foreach (var first in hunts.Select(hunt => hunt.First).OfType<Schedule>())
            {
                FailureFiles.SaveNew(Path.Combine(keep, $"{first.Mutant}.schedule.json"), first);
            }
        }

        AnsiConsole.Write(table);
        var all = hunts.SelectMany(hunt => hunt.Sizes).ToArray();
        if (all.Length > 0)
        {
            Console.WriteLine(
                $"Median of {all.Length} shrunk failures: {Median(all, size => size.Steps)} steps, "
                + $"{Median(all, size => size.Story)} lines of story, {Median(all, size => size.Runs)} executions.");
        }

        return isMissed ? ExitCodes.Broken : ExitCodes.Held;
    }

    private static (int[] Counts, MutantSize[] Sizes, Schedule? First) Hunt(
        string mutant, int seeds, int budget, Strategy strategy, int shrinkBudget)
    {
        var counts = new List<int>();
        var sizes = new List<MutantSize>();
        Schedule? first = null;
        for (var i = 0; i < seeds; i++)
        {
            var result = Sweep.Run(
                new SweepOptions
                {
                    Mutant = mutant,
                    Executions = budget,
                    Seed = 1 + ((ulong)i * 1_000_003),
                    Strategy = strategy,
                    Laws = [.. Mutants.LawsFor(mutant).Select(law => law.Name)],
                    Scope = Mutants.ScopeFor(mutant),
                },
                TimeProvider.System);
            counts.Add(result.Failure is null ? int.MaxValue : result.Executions);
            if (shrinkBudget > 0 && result.Failure is { } failure)
            {
                var runs = 0;
                var (smallest, _) = SweepFailures.Shrink(
                    failure,
                    Mutants.Find(mutant) ?? default,
                    new ShrinkLimits { ExecutionsMax = shrinkBudget, OnExecution = () => runs++ });
                first ??= Schedule.Of(smallest, mutant, result.FailureSeed, strategy.ToString());
                sizes.Add(new MutantSize(
                    smallest.Workload.Size, Story.Write(smallest).Count, smallest.Choices.Count, runs));
            }
        }

        counts.Sort();
        return ([.. counts], [.. sizes], first);
    }

    private static IEnumerable<string> Sizes(MutantSize[] sizes) => sizes.Length == 0
        ? ["", "", "", ""]
        :
        [
            Median(sizes, size => size.Steps),
            Median(sizes, size => size.Story),
            Median(sizes, size => size.Choices),
            Median(sizes, size => size.Runs),
        ];

    private static string Median(MutantSize[] sizes, Func<MutantSize, int> of) =>
        Show(sizes.Select(of).Order().ElementAt(sizes.Length / 2));

    private static string Show(int count) =>
        count == int.MaxValue ? "not found" : count.ToString("n0", CultureInfo.InvariantCulture);

    /// <summary>The size of a failing execution after shrinking, and the number of executions that took.</summary>
    private readonly record struct MutantSize(int Steps, int Story, int Choices, int Runs);
}
