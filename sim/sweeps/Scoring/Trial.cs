using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>The limits for testing a mutant.</summary>
/// <param name="Executions">The maximum number of executions; at least 1.</param>
/// <param name="Shrinking">The CPU time for shrinking the story; zero for no story.</param>
internal readonly record struct TrialBudget(int Executions, TimeSpan Shrinking);

/// <summary>Runs executions with a mutant until a law is broken or the budget is spent.</summary>
/// <remarks>
/// The first half of the budget goes to random walks, starting with the seeds that reach the mutant. The second half
/// goes to the corpus of the coverage-guided search, and then to the portfolio. The next turn goes to the suite that
/// has used the least of the budget, so that expensive suites don't keep cheap ones from running.
/// </remarks>
internal sealed class Trial(MutantSwitch mutants, ReachMap reach, TrialBudget budget, Func<TimeSpan> cpu)
{
    /// <summary>Seeds from here on were not used to build the reach map.</summary>
    private const ulong FreshSeeds = 1_000_000;

    /// <summary>Tests a mutant.</summary>
    /// <param name="id">The number of the mutant.</param>
    /// <param name="key">The key of the mutant.</param>
    /// <param name="onRun">Called before each execution.</param>
    /// <param name="onResult">
    /// Called with the result, and again with the story if the mutant was detected. The story comes last, because the
    /// mutant may end the process during shrinking.
    /// </param>
    public void Run(int id, string key, Action onRun, Action<TrialResult> onResult)
    {
        var (result, run) = Try(id, key, onRun);
        onResult(result);
        if (run is null || budget.Shrinking == TimeSpan.Zero)
        {
            return;
        }

        var begin = cpu();
        mutants.Active = id;
        try
        {
            onResult(result with { Story = ShrunkStory.Of(run, IsOver) });
        }
        finally
        {
            mutants.Active = 0;
        }

        bool IsOver()
        {
            onRun();
            return cpu() - begin >= budget.Shrinking;
        }
    }

    private (TrialResult Result, SuiteRun? Run) Try(int id, string key, Action onRun)
    {
        var suites = SuiteCatalog.All.Where(suite => reach.Of(suite, id).Count > 0).ToList();
        if (suites.Count == 0)
        {
            return (new TrialResult(id, key, TrialVerdict.NotReached, [], null, null, null, 0, 0, 0), null);
        }

        var begin = cpu();
        var executions = 0;
        mutants.Active = id;
        try
        {
            foreach (var (suite, strategy, chooser, seed, search) in Attempts(id, suites))
            {
                onRun();
                executions++;
                var run = Setup.Widest(suite).Run(chooser);
                if (run.Failure is { } failure)
                {
                    string[] laws = [.. run.Findings.Select(static finding => finding.Law).Distinct()];
                    var result = new TrialResult(
                        id, key, TrialVerdict.Killed, laws, $"{failure}", suite.Name, strategy, seed, executions,
                        (cpu() - begin).TotalSeconds);
                    return (result, run);
                }

                search?.End(chooser, run.Choices);
            }
        }
        finally
        {
            mutants.Active = 0;
        }

        var survived = new TrialResult(
            id, key, TrialVerdict.Survived, [], null, null, null, 0, executions, (cpu() - begin).TotalSeconds);
        return (survived, null);
    }

    private IEnumerable<(Suite Suite, string Strategy, IChooser Chooser, ulong Seed, ISearch? Search)> Attempts(
        int id, List<Suite> suites)
    {
        var next = suites.ToDictionary(suite => suite, _ => 0);
        var searches = suites.ToDictionary(suite => suite, _ => Searches.Create(Strategy.Portfolio));
        var corpus = new Queue<Input>(GuidedSweep.StoredCorpus().Where(input => suites.Contains(input.Suite)));
        for (var spent = 0L; ;)
        {
            var share = (double)spent / budget.Executions;
            if (share >= 1)
            {
                yield break;
            }

            if (share >= 0.5 && corpus.TryDequeue(out var input))
            {
                spent += input.Suite.Cost;
                yield return (input.Suite, "Corpus", new InputChooser(input), input.Seed, null);
                continue;
            }

            var suite = suites.OrderBy(candidate => (long)next[candidate] * candidate.Cost).First();
            var (seeds, place) = (reach.Of(suite, id), next[suite]++);
            var seed = place < seeds.Count ? seeds[place] : FreshSeeds + (ulong)place;
            spent += suite.Cost;
            yield return share < 0.5
                ? (suite, nameof(Strategy.Random), new RandomWalk(seed), seed, null)
                : (suite, nameof(Strategy.Portfolio), searches[suite].Begin(seed), seed, searches[suite]);
        }
    }
}
