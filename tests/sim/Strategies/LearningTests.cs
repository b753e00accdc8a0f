using Vigil.Sim.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Xunit;

namespace Vigil.Tests.Sim.Strategies;

/// <summary>
/// Learning strategies: if each step towards a bug produces something new, they find it sooner than a random walk.
/// </summary>
[Trait("Category", "Slow")]
public sealed class LearningTests
{
    private const int Budget = 4000;
    private const int Searches = 12;

    /// <summary>Ordered turns, each of which has a visible effect.</summary>
    private static readonly Func<Threads, Task> Stairs = Planted.Staircase(turns: 20);

    /// <summary>
    /// Ordered turns without a visible effect; a random walk succeeds once in two thousand executions.
    /// </summary>
    private static readonly Func<Threads, Task> Deep = Planted.Alternation(depth: 11, threads: 2, padding: 0);

    [Fact]
    public void Mutating_novel_executions_finds_a_deep_bug_sooner_than_a_random_walk() =>
        Compare(Stairs, Strategy.Mutation, atMost: 0.25);

    [Fact]
    public void Q_learning_finds_a_deep_bug_sooner_than_a_random_walk() =>
        Compare(Deep, Strategy.QLearning, atMost: 0.67);

    [Fact]
    public void A_portfolio_prefers_productive_strategies_but_runs_all_of_them()
    {
        var portfolio = new PortfolioSearch([("same", new Same()), ("walk", new Walk())]);
        for (var seed = 0UL; seed < 600; seed++)
        {
            var chooser = portfolio.Begin(seed);
            var choices = new ChoiceStream(chooser);
            Threads.Run(Planted.Crossing(threads: 8), choices);
            portfolio.End(chooser, choices.Made);
        }

        var shares = portfolio.Shares.ToDictionary(share => share.Name, share => share.Executions);
        Assert.Equal(600, shares.Values.Sum());
        Assert.True(shares["walk"] > 3 * shares["same"], $"{shares["walk"]} and {shares["same"]}");
        Assert.True(shares["same"] >= 15, $"{shares["same"]} of 600 for who shows nothing new");
    }

    private static void Compare(Func<Threads, Task> program, Strategy strategy, double atMost)
    {
        var (learnt, walked) = (Median(program, strategy), Median(program, Strategy.Random));
        Assert.True(learnt < walked * atMost, $"{learnt} executions against {walked}");
    }

    private static int Median(Func<Threads, Task> program, Strategy strategy) => Enumerable.Range(1, Searches)
        .Select(seed =>
            ProgramSearch.Find(program, Vigil.Sim.Engine.Searches.Create(strategy), (ulong)seed, Budget) ?? Budget)
        .Order().ElementAt(Searches / 2);

    private sealed class Same : ISearch
    {
        public IChooser Begin(ulong seed) => new ReplayChooser([], isStrict: false);
    }

    private sealed class Walk : ISearch
    {
        public IChooser Begin(ulong seed) => new RandomWalk(seed);
    }
}
