using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Searches for deliberate bugs, and measures how soon each is found and how small its story gets.</summary>
/// <param name="strategies">The strategies. Only failures that the first one finds are shrunk.</param>
/// <param name="searches">The number of searches for each bug and strategy.</param>
internal sealed class MutantRunner(IReadOnlyList<Strategy> strategies, int searches)
{
    private static readonly ProgressLabels Labels = new("searches", "found nothing", "all found so far");

    /// <summary>The maximum number of executions of a search; null for the one that its case names.</summary>
    public int? Executions { get; init; }

    /// <summary>The maximum number of executions to shrink a failure of a bug; 0 not to shrink.</summary>
    public int ShrinkExecutions { get; init; }

    /// <summary>The folder for the first shrunk schedule of each case; null for none.</summary>
    public string? Keep { get; init; }

    /// <summary>Searches and prints the table.</summary>
    /// <returns>The exit code. Every search must have found its bug.</returns>
    public int Print(IReadOnlyList<MutantCase> cases)
    {
        var rows = Run(cases);
        Console.Write(MutantTable.Write(rows));
        return rows.All(static row => row.Found == row.Finds.Count) ? ExitCodes.Held : ExitCodes.Broken;
    }

    /// <summary>Returns a row for each case and strategy.</summary>
    private MutantRow[] Run(IReadOnlyList<MutantCase> cases)
    {
        var rows = new MutantRow[cases.Count * strategies.Count];
        var (done, missed) = (0L, 0L);
        return Progress.Show((long)rows.Length * searches, Labels, onProgress =>
        {
            Parallel.For(0, rows.Length, new() { MaxDegreeOfParallelism = Environment.ProcessorCount }, Fill);
            return rows;

            void Fill(int i) => rows[i] = RowOf(cases[i / strategies.Count], i % strategies.Count, find =>
            {
                lock (rows)
                {
                    missed += find.IsFound ? 0 : 1;
                    onProgress(++done, missed);
                }
            });
        });
    }

    private MutantRow RowOf(MutantCase mutant, int column, Action<Find> onFind)
    {
        var (strategy, budget) = (strategies[column], Executions ?? mutant.MaxExecutions);
        var isFirst = true;
        var finds = new List<Find>();
        for (var place = 0; place < searches; place++)
        {
            finds.Add(Search(MutantCase.SeedOf(place)));
            onFind(finds[^1]);
        }

        return new MutantRow(mutant, $"{strategy}", finds);

        Find Search(ulong seed)
        {
            var loop = new SearchLoop(strategy, seed, budget, TimeProvider.System);
            var result = new SuiteSearch(mutant.Setup, loop) { CheckEvery = 0 }.Run();
            var find = new Find(budget, Law: "");
            if (result.Failure is { } failure)
            {
                var found = Schedule.Of(failure, result.Seed, $"{strategy}");
                find = find with { Executions = result.Executions, Law = found.Law };
                if (column == 0 && ShrinkExecutions > 0 && !failure.IsRunaway)
                {
                    find = Shrink(mutant, found, find, isKept: isFirst);
                    isFirst = false;
                }
            }

            return find;
        }
    }

    private Find Shrink(MutantCase mutant, Schedule found, Find find, bool isKept)
    {
        var runs = 0;
        var maxExecutions = mutant.IsOfSweep
            ? ShrinkExecutions
            : Math.Min(ShrinkExecutions, mutant.Suite.ShrinkExecutions);
        var limits = new ShrinkLimits { MaxExecutions = maxExecutions, OnExecution = () => runs++ };
        var shrinker = new FailureShrinker { Limits = limits, NeedsMutant = Keep is not null };
        var schedule = found.As(shrinker.Shrink(found.Run()).Smallest);
        if (Keep is not null && isKept)
        {
            Directory.CreateDirectory(Keep);
            FailureFiles.SaveNew(Path.Combine(Keep, mutant.FileName), StoredSchedule.Write(schedule));
        }

        var traced = schedule.Run(keepsTrace: true);
        return find with
        {
            Steps = Math.Max(1, traced.Steps),
            StoryLines = traced.Trace.Count,
            Choices = traced.Choices.Count,
            ShrinkExecutions = runs,
        };
    }
}
