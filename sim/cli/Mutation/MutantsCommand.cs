using System.CommandLine;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// <c>sim bugs</c>: measures how long it takes to detect each mutant, and how small its story becomes.
/// </summary>
internal static class MutantsCommand
{
    private static readonly Option<int> SeedCount = new("--seeds")
    {
        Description = "The number of searches per seeded bug and strategy, each with its own seed. The table shows the "
            + "median.",
        DefaultValueFactory = static _ => 10,
        HelpName = "count",
    };

    private static readonly Option<int?> Budget = new("--executions", "-n")
    {
        Description = "The maximum number of executions per search. The default is 1000 for the suites Server, "
            + "Clusters and Raft, and 3000 for the other suites.",
        HelpName = "count",
    };

    private static readonly Option<Strategy[]> By = new("--strategy")
    {
        Description = "The search strategies to measure. Each strategy gets its own row.",
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = static _ => [Strategy.Random],
    };

    private static readonly Option<bool> Shrinks = new("--shrink")
    {
        Description = "Also shrink the failures that the first strategy finds, and report their sizes.",
    };

    private static readonly Option<int> ShrinkBudget = new("--shrink-executions")
    {
        Description = "With --shrink: the maximum number of executions for shrinking a failure.",
        DefaultValueFactory = static _ => new ShrinkLimits().MaxExecutions,
        HelpName = "count",
    };

    private static readonly Option<bool> OfClusters = new("--of-clusters")
    {
        Description = "Measure only the seeded bugs of the suite Clusters.",
    };

    private static readonly Option<string[]> Only = new("--mutant", "--bug")
    {
        Description = "Measure only these seeded bugs. The default is all seeded bugs.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "name",
    };

    private static readonly Option<string> Keep = new("--keep")
    {
        Description = "With --shrink: save the first shrunk schedule of each seeded bug in this folder. Existing files "
            + "are not overwritten.",
        HelpName = "folder",
    };

    private static readonly Option<string> Refresh = new("--refresh")
    {
        HelpName = "folder",
        Description = "Instead of measuring, update the schedule files in this folder that do not replay exactly in "
            + "this build.",
    };

    public static Command Create()
    {
        var command = new Command(
            "bugs",
            "Reports how many executions it takes to find each seeded bug.")
        {
            SeedCount, Budget, By, Shrinks, ShrinkBudget, OfClusters, Only, Keep, Refresh,
        };
        command.Needs(Shrinks, "only has an effect with --shrink.", ShrinkBudget, Keep);
        command.Excludes(Only, "has no effect with --mutant.", OfClusters);
        command.Excludes(Refresh, "has no effect with --refresh.", SeedCount, Budget, By, Shrinks, OfClusters, Only);
        command.SetAction(parsed =>
        {
            if (parsed.GetValue(Refresh) is { } folder)
            {
                return ScheduleRefresh.Run(folder);
            }

            var only = parsed.GetValue(Only) ?? [];
            string[] names = [.. DeliberateBugs.Cases.Select(static mutant => mutant.Name).Distinct()];
            if (only.Except(names).FirstOrDefault() is { } unknown)
            {
                Console.Error.WriteLine(
                    $"--mutant: there is no '{unknown}'. Choose one of: {string.Join(", ", names)}.");
                return ExitCodes.Unusable;
            }

            if (parsed.GetValue(SeedCount) < 1 || parsed.GetValue(Budget) < 1 || parsed.GetValue(ShrinkBudget) < 1)
            {
                Console.Error.WriteLine("--seeds, --executions and --shrink-executions must be at least 1.");
                return ExitCodes.Unusable;
            }

            var runner = new MutantRunner(parsed.GetValue(By) ?? [], parsed.GetValue(SeedCount))
            {
                Executions = parsed.GetValue(Budget),
                ShrinkExecutions = parsed.GetValue(Shrinks) ? parsed.GetValue(ShrinkBudget) : 0,
                Keep = parsed.GetValue(Keep),
            };
            return runner.Print([.. DeliberateBugs.Cases.Where(mutant => only.Length > 0
                ? only.Contains(mutant.Name)
                : mutant.Suite == SuiteCatalog.Clusters || !parsed.GetValue(OfClusters))]);
        });
        return command;
    }
}
