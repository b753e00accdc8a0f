using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Harness.Mutation.Scoring;

/// <summary>The limits for testing a mutant.</summary>
/// <param name="Executions">The maximum number of executions; at least 1.</param>
/// <param name="Cpu">The maximum CPU time.</param>
/// <param name="Shrinking">The CPU time for shrinking the story; zero for no story.</param>
internal readonly record struct TrialBudget(int Executions, TimeSpan Cpu, TimeSpan Shrinking);

/// <summary>Runs executions with a mutant until a law is broken or the budget is spent.</summary>
/// <remarks>
/// The first half uses random walks, on seeds that reach the mutant as long as there are any; the second half uses
/// the portfolio. The next turn always goes to the setup that has used the least time, so that expensive setups don't
/// keep cheap ones from running thousands of executions.
/// </remarks>
internal sealed class Trial(MutantSwitch mutants, ReachMap reach, TrialBudget budget, Func<TimeSpan> cpu)
{
    /// <summary>Seeds from here on were not used to build the reach map.</summary>
    private const ulong FreshSeeds = 1_000_000;

    /// <summary>The number of executions per turn.</summary>
    private static readonly SortedDictionary<Setup, int> Turns =
        new()
        {
            [Setup.Server] = 8,
            [Setup.Clusters] = 2,
            [Setup.Raft] = 8,
            [Setup.Storage] = 8,
            [Setup.Client] = 16,
            [Setup.Auth] = 2,
            [Setup.Locks] = 4,
            [Setup.Recipes] = 4,
            [Setup.RangeStreams] = 2,
            [Setup.Operators] = 2,
        };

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

    private (TrialResult Result, ScoredRun? Run) Try(int id, string key, Action onRun)
    {
        var setups = Turns.Keys.Where(setup => reach.Of(setup, id).Count > 0).ToList();
        if (setups.Count == 0)
        {
            return (new TrialResult(id, key, Verdict.NotReached, [], null, null, null, 0, 0, 0), null);
        }

        var begin = cpu();
        var executions = 0;
        mutants.Active = id;
        try
        {
            foreach (var (setup, strategy, chooser, seed, search) in Attempts(id, setups, () => Spent()))
            {
                onRun();
                executions++;
                var run = ScoredRun.Of(setup, chooser);
                if (run.Laws.Count > 0)
                {
                    var result = new TrialResult(
                        id, key, Verdict.Killed, run.Laws, run.Message, setup, strategy.ToString(), seed, executions,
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
            id, key, Verdict.Survived, [], null, null, null, 0, executions, (cpu() - begin).TotalSeconds);
        return (survived, null);

        double Spent() => Math.Max((double)executions / budget.Executions, (cpu() - begin) / budget.Cpu);
    }

    private IEnumerable<(Setup Setup, Strategy Strategy, IChooser Chooser, ulong Seed, ISearch? Search)> Attempts(
        int id, List<Setup> setups, Func<double> spent)
    {
        var next = setups.ToDictionary(setup => setup, _ => 0);
        var searches = setups.ToDictionary(setup => setup, _ => Searches.Create(Strategy.Portfolio));
        var taken = setups.ToDictionary(setup => setup, _ => TimeSpan.Zero);
        while (true)
        {
            var (setup, begin) = (setups.MinBy(one => taken[one]), cpu());
            for (var turn = 0; turn < Turns[setup]; turn++)
            {
                var share = spent();
                if (share >= 1)
                {
                    yield break;
                }

                var seeds = reach.Of(setup, id);
                var place = next[setup]++;
                var seed = place < seeds.Count ? seeds[place] : FreshSeeds + (ulong)place;
                if (share < 0.5)
                {
                    yield return (setup, Strategy.Random, new RandomWalk(seed), seed, null);
                }
                else
                {
                    var search = searches[setup];
                    yield return (setup, Strategy.Portfolio, search.Begin(seed), seed, search);
                }
            }

            taken[setup] += cpu() - begin;
        }
    }
}
