using System.CommandLine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>
/// <c>sim etcd-bugs</c>: measures how quickly bugs that etcd once had are found when they are reintroduced here.
/// </summary>
internal static class EtcdBugsCommand
{
    /// <summary>The maximum number of executions for shrinking. Those of a cluster take fifty times as long.</summary>
    private const int ShrinkExecutionsMax = 10_000;
    private const int MaxClusterShrinkExecutions = 1_500;

    private static readonly Option<int> SeedCount = new("--seeds")
    {
        Description = "The number of searches per bug and strategy, each with its own seed.",
        DefaultValueFactory = static _ => 30,
        HelpName = "count",
    };

    private static readonly Option<int> Budget = new("--executions", "-n")
    {
        Description = "The maximum number of executions per search.",
        DefaultValueFactory = static _ => 1000,
        HelpName = "count",
    };

    private static readonly Option<string[]> Only = new("--exhibit")
    {
        Description = "Measure only these bugs. Give the number of the etcd issue, or the name that --list shows. The "
            + "default is all bugs.",
        AllowMultipleArgumentsPerToken = true,
        HelpName = "bug",
    };

    private static readonly Option<Strategy[]> By = new("--strategy")
    {
        Description = "The search strategies to measure. Each strategy gets its own row.",
        AllowMultipleArgumentsPerToken = true,
        DefaultValueFactory = static _ => [Strategy.Random],
    };

    private static readonly Option<string> Out = new("--out", "-o")
    {
        Description = "A folder for the results and HTML reports. Existing results from the same build are reused. "
            + "Several processes can share the folder if they measure different bugs.",
        HelpName = "folder",
    };

    private static readonly Option<bool> List = new("--list")
    {
        Description = "List the bugs instead of measuring: what happened in etcd, the seeded bug that imitates it, and "
            + "the property that it violates.",
    };

    private static readonly Option<string> Format = new("--write-out", "-w")
    {
        Description = "The output format: simple or json.",
        DefaultValueFactory = static _ => "simple",
        HelpName = "format",
    };

    public static Command Create()
    {
        var command = new Command(
            "etcd-bugs",
            "Reports how many executions it takes to find known etcd bugs. Each bug is imitated by a seeded bug in "
            + "Vigil, so the results measure Vigil's simulation, not etcd's own tests.")
        {
            SeedCount, Budget, Only, By, Out, List, Format,
        };
        command.Excludes(List, "has no effect with --list.", SeedCount, Budget, By, Out);
        command.SetAction(Run);
        return command;
    }

    private static int Run(ParseResult parsed)
    {
        var isJson = parsed.GetValue(Format) == "json";
        var (seeds, budget) = (parsed.GetValue(SeedCount), parsed.GetValue(Budget));
        var strategies = parsed.GetValue(By) ?? [];
        var keys = parsed.GetValue(Only) ?? [];
        if (WhyNot(parsed.GetValue(Format), seeds, budget, keys) is { } reason)
        {
            return SearchOptions.ReportError(reason);
        }

        KnownBug[] exhibits =
            [.. keys.Length == 0 ? KnownEtcdBugs.All : keys.Select(KnownEtcdBugs.Find).OfType<KnownBug>().Distinct()];
        if (parsed.GetValue(List))
        {
            Console.Write(isJson ? EtcdBugsJson.Of(exhibits) : EtcdBugsList.Write());
            return ExitCodes.Held;
        }

        try
        {
            return Run(exhibits, strategies, seeds, budget, parsed.GetValue(Out), isJson);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return SearchOptions.ReportError($"--out: {failure.Message}");
        }
    }

    private static int Run(
        KnownBug[] exhibits, Strategy[] strategies, int seeds, int budget, string? path, bool isJson)
    {
        var folder = path is null ? null : new ResultFolder(path);
        folder?.Create();
        Termination.Kept = path is null ? "" : $"The results so far are in {path}. Run the same command to continue.";
        var runner = new MutantRunner(strategies, seeds)
        {
            Executions = budget,
            ShrinkExecutions = static mutant =>
                mutant.Suite == SuiteCatalog.Server ? ShrinkExecutionsMax : MaxClusterShrinkExecutions,
            IsOfEtcd = true,
            Folder = folder,
        };
        var rows = runner.Run([.. exhibits.Select(static bug => bug.Mutant)]);
        Console.Write(isJson ? EtcdBugsJson.Of(rows) : $"{MutantTable.Write(rows)}\n{MutantTable.Sum(rows)}\n");
        if (folder is not null)
        {
            Termination.WriteFile(folder.Index, EtcdBugsPage.Write(rows, seeds, budget, folder));
            if (!isJson)
            {
                Console.WriteLine($"report    {folder.Index}");
            }
        }

        return MutantRunner.ExitCodeOf(rows);
    }

    private static string? WhyNot(string? format, int seeds, int budget, string[] keys) =>
        format is not ("simple" or "json") ? $"--write-out: '{format}' is neither simple nor json."
        : seeds < 1 || budget < 1 ? "--seeds and --executions must be at least 1."
        : Array.Find(keys, key => KnownEtcdBugs.Find(key) is null) is { } unknown
            ? $"--exhibit: there is no '{unknown}'. Choose one of: "
                + $"{string.Join(", ", KnownEtcdBugs.All.Select(exhibit => exhibit.Key))}."
        : null;
}
