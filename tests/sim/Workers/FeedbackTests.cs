using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Xunit;

namespace Vigil.Tests.Sim.Workers;

/// <summary>
/// The feedback that chooses an execution depends on the execution's position, not on which others happen to have
/// ended.
/// </summary>
public sealed class FeedbackTests
{
    private const int Executions = 150;

    public static TheoryData<Strategy> Strategies => [.. Searches.All];

    [Theory]
    [MemberData(nameof(Strategies))]
    [Trait("Category", "Long")]
    public void Executions_do_not_depend_on_the_number_of_workers(Strategy strategy)
    {
        var alone = Hashes(strategy, OneWorker.Instance);
        Assert.Equal(Executions, alone.Length);
        Assert.InRange(alone.Distinct().Count(), Executions / 2, Executions);
        Assert.Equal(alone, Hashes(strategy, ThreadWorkers.Of(2)));
        Assert.Equal(alone, Hashes(strategy, ThreadWorkers.Of(3)));
        Assert.Equal(alone, Hashes(strategy, new EagerWorkers()));
    }

    [Theory]
    [InlineData(Strategy.Pct2)]
    [InlineData(Strategy.Pct3)]
    [InlineData(Strategy.FairPct3)]
    [InlineData(Strategy.Urw)]
    [InlineData(Strategy.Surw)]
    [InlineData(Strategy.Delay2)]
    public void The_feedback_delay_limits_the_number_of_open_executions(Strategy strategy)
    {
        var eager = new EagerWorkers();
        var places = eager.InOrder(
            Searches.Create(strategy),
            4 * Profiled.MaxDelay,
            static place => (ulong)place,
            static (place, _) => place,
            static _ => []);
        Assert.Equal(Enumerable.Range(0, 4 * Profiled.MaxDelay), places);
        Assert.Equal(Profiled.MaxDelay + 1, eager.OpenMost);
    }

    [Fact]
    public void Feedback_depends_only_on_the_position_of_an_execution()
    {
        var expected = new List<int>();
        for (var place = 1; place < Executions; place++)
        {
            // The first execution has no choices.
            var known = 0;
            for (var before = 1; before < place - Math.Min(place / 2, 64); before++)
            {
                known = ((known * 3) + LengthOf(before)) / 4;
            }

            expected.Add(Math.Max(1, known));
        }

        Assert.Equal(expected, Estimates(OneWorker.Instance));
        Assert.Equal(expected, Estimates(ThreadWorkers.Of(3)));
        Assert.Equal(expected, Estimates(new EagerWorkers()));

        static int LengthOf(int place) => place * 37 % 101;

        static int[] Estimates(IWorkers workers)
        {
            var estimates = new List<int>();
            var search = new Profiled((seed, profile) =>
            {
                estimates.Add(profile.Choices);
                return new RandomWalk(seed);
            });
            var places = workers.InOrder(
                search,
                Executions,
                static place => (ulong)place,
                static (place, _) => place,
                static place => [.. Enumerable.Repeat(new Choice(ChoiceKind.Step, "", 2, 0), LengthOf(place))]);
            Assert.Equal(Executions, places.Count());
            return [.. estimates];
        }
    }

    /// <summary>Without the delay, the choices would depend on which executions have ended.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public void Without_the_feedback_delay_results_would_depend_on_the_workers() => Assert.NotEqual(
        Hashes(new Hasty(), OneWorker.Instance),
        Hashes(new Hasty(), new EagerWorkers()));

    [Theory]
    [MemberData(nameof(Strategies))]
    public void The_required_feedback_never_decreases_and_never_exceeds_the_position(Strategy strategy)
    {
        var search = Searches.Create(strategy);
        var before = Enumerable.Range(0, 1000).Select(search.EndedBefore).ToArray();
        Assert.Equal(before.Order(), before);
        Assert.All(before, (count, place) => Assert.InRange(count, 0, place));
    }

    private static ulong[] Hashes(Strategy strategy, IWorkers workers) =>
        Hashes(Searches.Create(strategy), workers);

    private static ulong[] Hashes(ISearch search, IWorkers workers) =>
    [
        .. workers.InOrder(
            search,
            Executions,
            static place => 5 + (ulong)place,
            static (_, chooser) => new Setup(SuiteCatalog.Server).Run(chooser),
            static report => report.Choices).Select(static report => report.Hash),
    ];

    /// <summary>PCT that uses the feedback of an execution as soon as it is reported.</summary>
    private sealed class Hasty : ISearch
    {
        private readonly ISearch _delayed = Searches.Create(Strategy.Pct3);
        private Profile _profile = new(100, [], new Dictionary<string, LaneWork>());

        public int EndedBefore(int place) => _delayed.EndedBefore(place);

        public IChooser Begin(ulong seed) => new PctChooser(seed, depth: 3, _profile.Choices, isFair: false);

        public void End(IChooser chooser, IReadOnlyList<Choice> choices) =>
            _profile = _profile.Follow(choices.Count(static choice => choice.Kind == ChoiceKind.Step));
    }
}
