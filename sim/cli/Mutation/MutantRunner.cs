using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;

namespace Vigil.Sim.Cli;

/// <summary>Searches for deliberate bugs, and measures how soon each is found and how small its story gets.</summary>
/// <param name="strategies">The strategies. Only failures that the first one finds are shrunk.</param>
/// <param name="searches">The number of searches for each bug and strategy.</param>
internal sealed class MutantRunner(IReadOnlyList<Strategy> strategies, int searches)
{
    /// <summary>Executions to run before measuring time, so that JIT compilation does not count.</summary>
    private const int WarmUps = 30;

    private static readonly ProgressLabels Labels = new("searches", "found nothing", "all found so far");

    private readonly HashSet<Suite> _warm = [];

    /// <summary>The first seed of the first search.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The maximum number of executions of a search; null for the one that its case names.</summary>
    public int? Executions { get; init; }

    /// <summary>The time limit of a search; null for none.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>The maximum number of executions to shrink a failure of a bug; 0 not to shrink.</summary>
    public Func<MutantCase, int> ShrinkExecutions { get; init; } = static _ => 0;

    /// <summary>The folder for the first shrunk schedule of each case; null for none.</summary>
    public string? Keep { get; init; }

    /// <summary>
    /// Whether the bugs are etcd's: results then have its keys, only the first failure of each is shrunk, and searches
    /// run one at a time, so that the CPU time of the process is theirs.
    /// </summary>
    public bool IsOfEtcd { get; init; }

    /// <summary>Stores the results, and has those of earlier runs; null for none.</summary>
    public ResultFolder? Folder { get; init; }

    /// <summary>The exit code for results: every search must have found its bug.</summary>
    public static int ExitCodeOf(IReadOnlyList<MutantRow> rows) =>
        rows.All(static row => row.Found == row.Finds.Count) ? ExitCodes.Held : ExitCodes.Broken;

    /// <summary>Searches and prints the table.</summary>
    /// <returns>The exit code.</returns>
    public int Print(IReadOnlyList<MutantCase> cases)
    {
        var rows = Run(cases);
        Console.Write(MutantTable.Write(rows));
        return ExitCodeOf(rows);
    }

    /// <summary>Returns a row for each case and strategy.</summary>
    /// <exception cref="IOException">A result can't be written to <see cref="Folder"/>.</exception>
    /// <exception cref="InvalidDataException">An earlier result can't be read.</exception>
    public IReadOnlyList<MutantRow> Run(IReadOnlyList<MutantCase> cases)
    {
        var rows = new MutantRow[cases.Count * strategies.Count];
        var (done, missed) = (0L, 0L);
        return Progress.Show((long)rows.Length * searches, Labels, onProgress =>
        {
            if (IsOfEtcd)
            {
                Enumerable.Range(0, rows.Length).ToList().ForEach(Fill);
            }
            else
            {
                Parallel.For(0, rows.Length, new() { MaxDegreeOfParallelism = Environment.ProcessorCount }, Fill);
            }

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
        var key = IsOfEtcd ? KnownEtcdBugs.All.First(bug => bug.Mutant == mutant).Key : mutant.Name;
        var (strategy, budget) = (strategies[column], Executions ?? mutant.MaxExecutions);
        var before = Folder?.Read(key, budget) ?? [];
        var isFirst = !before.Any(static find => find.Steps > 0);
        var finds = new List<Find>();
        for (var place = 0; place < searches; place++)
        {
            var seed = MutantCase.SeedOf(place, Seed);
            finds.Add(before.FirstOrDefault(find => find.Seed == seed && find.Strategy == $"{strategy}")
                ?? Search(seed));
            onFind(finds[^1]);
        }

        return new MutantRow(mutant, $"{strategy}", finds);

        Find Search(ulong seed)
        {
            WarmUp(mutant.Suite);
            var begin = Environment.CpuUsage.TotalTime;
            var loop = new SearchLoop(strategy, seed, budget, TimeProvider.System) { Time = Time };
            var result = new SuiteSearch(mutant.Setup, loop) { CheckEvery = 0 }.Run();
            var seconds = IsOfEtcd ? (Environment.CpuUsage.TotalTime - begin).TotalSeconds : 0;
            var find = new Find(key, $"{strategy}", seed, budget, budget, seconds, Law: "");
            if (result.Failure is { } failure)
            {
                var found = Schedule.Of(failure, result.Seed, find.Strategy);
                find = find with { Executions = result.Executions, Law = found.Law };
                if (column == 0 && ShrinkExecutions(mutant) > 0 && (isFirst || !IsOfEtcd) && !failure.IsRunaway)
                {
                    find = Shrink(mutant, found, find, isKept: isFirst);
                    isFirst = false;
                }
            }

            Folder?.Add(find);
            return find;
        }
    }

    private Find Shrink(MutantCase mutant, Schedule found, Find find, bool isKept)
    {
        var runs = 0;
        var maxExecutions = mutant.IsOfSweep
            ? ShrinkExecutions(mutant)
            : Math.Min(ShrinkExecutions(mutant), mutant.Suite.ShrinkExecutions);
        var limits = new ShrinkLimits { MaxExecutions = maxExecutions, OnExecution = () => runs++ };
        var shrinker = new FailureShrinker { Limits = limits, NeedsMutant = Keep is not null };
        var schedule = found.As(shrinker.Shrink(found.Run()).Smallest);
        if (Keep is not null && isKept)
        {
            Directory.CreateDirectory(Keep);
            FailureFiles.SaveNew(Path.Combine(Keep, mutant.FileName), StoredSchedule.Write(schedule));
        }

        Folder?.Write(find.Key, schedule);
        var traced = schedule.Run(keepsTrace: true);
        return find with
        {
            Steps = Math.Max(1, traced.Steps),
            StoryLines = traced.Trace.Count,
            Choices = traced.Choices.Count,
            ShrinkExecutions = runs,
        };
    }

    private void WarmUp(Suite suite)
    {
        if (IsOfEtcd && _warm.Add(suite))
        {
            for (var seed = 1UL; seed <= WarmUps; seed++)
            {
                new Setup(suite).Run(new RandomWalk(seed));
            }
        }
    }
}
