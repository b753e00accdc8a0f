using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Mutation.Museum;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Harness.Reports.Explain;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing.Explain;

namespace Vigil.Sim.Cli.Museum;

/// <summary>Runs the searches of a museum sequentially, so that each can be timed.</summary>
/// <param name="seeds">The number of searches per exhibit and strategy.</param>
/// <param name="budget">The maximum number of executions per search.</param>
/// <param name="folder">The directory that stores the results; null for none.</param>
internal sealed class MuseumRun(int seeds, int budget, MuseumFolder? folder)
{
    /// <summary>The maximum number of executions for shrinking. Those of a cluster take fifty times as long.</summary>
    private const int ShrinkExecutionsMax = 10_000;
    private const int ClusterShrinkExecutionsMax = 1_500;

    /// <summary>Executions to run before measuring, so that JIT compilation does not count.</summary>
    private const int WarmUps = 30;

    private bool _isWarm;

    /// <summary>Returns the results of all searches for some exhibits, including earlier ones.</summary>
    /// <param name="exhibits">The exhibits.</param>
    /// <param name="strategies">The strategies. The first failure found by the first one is shrunk.</param>
    /// <param name="onProgress">
    /// Called after each search with the number of searches so far, and of those that found nothing.
    /// </param>
    /// <exception cref="IOException">A result can't be written.</exception>
    /// <exception cref="InvalidDataException">An earlier result can't be read.</exception>
    public IReadOnlyList<MuseumRow> Run(
        IReadOnlyList<Exhibit> exhibits, IReadOnlyList<Strategy> strategies, Action<long, long> onProgress)
    {
        var rows = new List<MuseumRow>();
        var (done, missed) = (0L, 0L);
        foreach (var exhibit in exhibits)
        {
            var before = folder?.Read(exhibit.Key, budget) ?? [];
            foreach (var strategy in strategies)
            {
                var isShrunk = strategy != strategies[0] || before.Any(find => find.Steps > 0);
                var finds = new List<Find>();
                for (var place = 0; place < seeds; place++)
                {
                    var seed = MutantCase.SeedOf(place);
                    var known = before.FirstOrDefault(find => find.Seed == seed && find.Strategy == $"{strategy}");
                    var found = known ?? Search(exhibit, strategy, seed, !isShrunk);
                    isShrunk |= found.Steps > 0;
                    finds.Add(found);
                    missed += found.IsFound ? 0 : 1;
                    onProgress(++done, missed);
                }

                rows.Add(new MuseumRow(exhibit, $"{strategy}", finds));
            }
        }

        return rows;
    }

    private Find Search(Exhibit exhibit, Strategy strategy, ulong seed, bool shrinks)
    {
        WarmUp();
        var begin = Environment.CpuUsage.TotalTime;
        var loop = new SearchLoop(strategy, seed, budget, TimeProvider.System);
        var found = MutantCase.OfSweep(exhibit.Mutant).Find(loop);
        var seconds = (Environment.CpuUsage.TotalTime - begin).TotalSeconds;
        var failure = found?.Execution as ExecutionReport;
        var law = failure?.Violations[0].Law.Name ?? "";
        var find = new Find(exhibit.Key, $"{strategy}", seed, budget, found?.Executions ?? budget, seconds, law);
        if (shrinks && found is not null && failure is not null)
        {
            var smallest = SweepFailures.Shrink(
                failure,
                new Mutants(exhibit.Mutant),
                exhibit.Scope.Members.Count == 0 ? ShrinkExecutionsMax : ClusterShrinkExecutionsMax);
            var schedule = Schedule.Of(smallest, exhibit.Mutant, found.Seed, $"{strategy}");
            find = find with
            {
                Steps = Math.Max(1, smallest.Workload.Size),
                StoryLines = HistoryTrace.Write(smallest).Count,
                Choices = smallest.Choices.Count,
            };
            folder?.Write(exhibit.Key, schedule, Explain(schedule, folder.ScheduleOf(exhibit.Key)));
        }

        folder?.Add(find);
        return find;
    }

    private static string Explain(Schedule schedule, string path) =>
        PageWriter.Write(Explanation.Of(schedule, FailureText.CommandFor(path, ThisProgram.Name), ranksCauses: true));

    private void WarmUp()
    {
        if (_isWarm)
        {
            return;
        }

        _isWarm = true;
        foreach (var mutant in new[] { Mutants.Names[0], Mutants.NamesOfClusters[0] })
        {
            var warmUp = MutantCase.OfSweep(mutant);
            for (var seed = 1UL; seed <= WarmUps; seed++)
            {
                warmUp.Run(new RandomWalk(seed));
            }
        }
    }
}
