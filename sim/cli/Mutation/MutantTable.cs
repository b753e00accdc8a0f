using System.Globalization;
using Spectre.Console;
using Vigil.Sim.Cli.Compare;
using Vigil.Sim.Cli.Run;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Cli.Mutation;

/// <summary>Searches for deliberate bugs, and prints how soon each is found and how small its story becomes.</summary>
/// <param name="strategies">The strategies; each gets a column.</param>
/// <param name="searches">The number of searches for each bug and strategy.</param>
internal sealed class MutantTable(IReadOnlyList<Strategy> strategies, int searches)
{
    private static readonly ProgressLabels Labels = new("mutants", "not found by every search", "all found so far");

    /// <summary>The first seed of the first search.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The maximum number of executions of a search; null for the one that its case names.</summary>
    public int? Executions { get; init; }

    /// <summary>The time limit of a search; null for none.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>The maximum number of executions to shrink a failure of a sweep; 0 not to shrink.</summary>
    public int ShrinkExecutions { get; init; }

    /// <summary>The folder for the first shrunk schedule of each bug; null for none.</summary>
    public string? Keep { get; init; }

    /// <summary>Searches and prints.</summary>
    /// <returns>The exit code.</returns>
    public int Print(IReadOnlyList<MutantCase> cases)
    {
        var cells = new Cell[cases.Count * strategies.Count];
        var (done, missed) = (0, 0);
        Progress.Show(cells.Length, Labels, onProgress => Parallel.For(0, cells.Length, i =>
        {
            cells[i] = Search(cases[i / strategies.Count], i % strategies.Count);
            lock (cells)
            {
                missed += cells[i].IsMissed ? 1 : 0;
                onProgress(++done, missed);
            }
        }));
        var table = CompareCommand.Wide("mutant", "search", "law");
        table.AddColumns([.. strategies.Select(strategy => strategy.ToString())]);
        table.AddColumns(strategies.Count == 1 ? ["found", "most"] : []);
        table.AddColumns(ShrinkExecutions > 0 ? ["steps", "story", "choices", "runs"] : []);
        foreach (var (mutant, row) in cases.Zip(cells.Chunk(strategies.Count)))
        {
            table.AddRow([mutant.Name, $"{mutant.Setup}", mutant.Law, .. Describe(row)]);
        }

        AnsiConsole.Write(table);
        if (cells.SelectMany(cell => cell.Sizes).ToList() is [_, ..] all)
        {
            Console.WriteLine(
                $"Median of {all.Count} shrunk failures: {Median(all, size => size.Steps)} steps, "
                + $"{Median(all, size => size.Story)} lines of story, {Median(all, size => size.Runs)} executions.");
        }

        return missed > 0 ? ExitCodes.Broken : ExitCodes.Held;
    }

    private static string Median(List<Size> sizes, Func<Size, int> of) =>
        sizes.Count == 0 ? "" : Show(sizes.Select(of).Order().ElementAt(sizes.Count / 2));

    private static string Show(int count) =>
        count == int.MaxValue ? "not found" : count.ToString("n0", CultureInfo.InvariantCulture);

    private List<string> Describe(Cell[] row)
    {
        var (counts, sizes) = row[0];
        List<string> texts = [.. row.Select(cell => Show(cell.Counts[searches / 2]))];
        if (strategies.Count == 1)
        {
            texts.AddRange($"{counts.Count(count => count < int.MaxValue)}/{searches}", Show(counts[^1]));
        }

        if (ShrinkExecutions > 0)
        {
            texts.AddRange(
                Median(sizes, size => size.Steps),
                Median(sizes, size => size.Story),
                Median(sizes, size => size.Choices),
                Median(sizes, size => size.Runs));
        }

        return texts;
    }

    private Cell Search(MutantCase mutant, int column)
    {
        var (strategy, cell) = (strategies[column], new Cell([], []));
        for (var i = 0; i < searches; i++)
        {
            var loop = new SearchLoop(
                strategy, MutantCase.SeedOf(i, Seed), Executions ?? mutant.ExecutionsMax, TimeProvider.System);
            var find = mutant.Find(loop with { Time = Time });
            cell.Counts.Add(find?.Executions ?? int.MaxValue);
            if (find is null)
            {
                continue;
            }

            mutant.CheckReplay(find);
            if (ShrinkExecutions == 0 || column > 0 || find.Execution is not ExecutionReport failure)
            {
                continue;
            }

            var runs = 0;
            var limits = new ShrinkLimits { ExecutionsMax = ShrinkExecutions, OnExecution = () => runs++ };
            var (smallest, _) = SweepFailures.Shrink(failure, new Mutants(mutant.Name), limits);
            if (Keep is not null && cell.Sizes.Count == 0)
            {
                Directory.CreateDirectory(Keep);
                FailureFiles.SaveNew(
                    Path.Combine(Keep, $"{mutant.Name}.schedule.json"),
                    Schedule.Of(smallest, mutant.Name, find.Seed, $"{strategy}"));
            }

            cell.Sizes.Add(
                new Size(smallest.Workload.Size, HistoryTrace.Write(smallest).Count, smallest.Choices.Count, runs));
        }

        cell.Counts.Sort();
        return cell;
    }

    /// <summary>The searches of one strategy for one bug: the executions of each, in ascending order.</summary>
    private sealed record Cell(List<int> Counts, List<Size> Sizes)
    {
        public bool IsMissed => Counts[^1] == int.MaxValue;
    }

    /// <summary>The size of a failing execution after shrinking, and the number of executions that took.</summary>
    private readonly record struct Size(int Steps, int Story, int Choices, int Runs);
}
