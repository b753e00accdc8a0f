using Vigil.Samples.Locks;
using Vigil.Sim.Coyote;
using Vigil.Sim.Engine;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>
/// Searches of a service that isn't part of Vigil: the bug of the sample is found and replayed, and the fixed version
/// passes.
/// </summary>
[Trait("Category", "Slow")]
public sealed class SearchLaws
{
    private static readonly LockTest Broken = new(checksAgain: false);
    private static readonly LockTest Fixed = new(checksAgain: true);

    /// <summary>All strategies of both engines.</summary>
    public static TheoryData<Strategy> Strategies => [.. Enum.GetValues<Strategy>()];

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Every_strategy_finds_the_bug_and_its_schedule_replays(Strategy strategy)
    {
        var options = new SimulationOptions { Strategy = strategy, Executions = 500, ShrinkExecutionsMax = 200 };
        var failure = Search(options, Broken).Failure;
        Assert.NotNull(failure);
        Assert.True(failure.IsDeterministic);
        var replay = Simulation.Replay(SimulationSchedule.Read(failure.Schedule.Write()), Broken.RunAsync);
        Assert.True(replay.IsExact, replay.Divergence);
        Assert.Equal("Two workers hold the lock at once.", replay.Failure?.Message);
        Assert.Equal(failure.Story, replay.Failure?.Story);
    }

    [Theory]
    [InlineData(Strategy.Random)]
    [InlineData(Strategy.Portfolio)]
    [InlineData(Strategy.CoyoteRandom)]
    [Trait("Category", "Long")]
    public void The_fixed_service_passes(Strategy strategy)
    {
        var result = Search(new SimulationOptions { Strategy = strategy, Executions = 1000 }, Fixed);
        Assert.Null(result.Failure);
        Assert.Equal(1000, result.Executions);
    }

    [Theory]
    [MemberData(nameof(Strategies))]
    [Trait("Category", "Long")]
    public void A_seed_determines_all_executions(Strategy strategy)
    {
        var options = new SimulationOptions { Strategy = strategy, Executions = 60, Seed = 7 };
        var first = Search(options, Fixed);
        Assert.Equal(first, Search(options, Fixed));
        Assert.NotEqual(first.Hash, Search(options with { Seed = 8 }, Fixed).Hash);
    }

    [Fact]
    public void A_failure_can_be_reproduced_from_its_seed()
    {
        var options = new SimulationOptions { Seed = 100 };
        var failure = Simulation.Search(options, Broken.RunAsync).Failure;
        Assert.NotNull(failure);
        var again = Simulation.Run(failure.Seed, options, Broken.RunAsync).Failure;
        Assert.Equal(failure.Hash, again?.Hash);
        Assert.Equal(failure.ChoicesFound, again?.Schedule.Choices.Count);
    }

    [Fact]
    public void Running_a_single_seed_is_refused_for_learning_strategies() => Assert.Throws<ArgumentException>(
        () => Simulation.Run(1, new SimulationOptions { Strategy = Strategy.QLearning }, Broken.RunAsync));

    [Fact]
    public void A_search_refuses_strategies_of_the_other_engine()
    {
        Assert.Throws<ArgumentException>(
            () => Simulation.Search(new SimulationOptions { Strategy = Strategy.CoyoteRandom }, Broken.RunAsync));
        Assert.Throws<ArgumentException>(
            () => CoyoteSimulation.Search(new SimulationOptions { Strategy = Strategy.Pct3 }, Broken.RunAsync));
    }

    [Fact]
    public void Shrinking_leaves_a_short_story()
    {
        var failure = Simulation.Search(new SimulationOptions(), Broken.RunAsync).Failure;
        Assert.NotNull(failure);
        Assert.InRange(failure.Schedule.Choices.Count(choice => choice.Value > 0), 1, 8);
        Assert.InRange(failure.Story.Count, 5, 20);
        Assert.EndsWith("BROKEN: Two workers hold the lock at once.", failure.Story[^1], StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_fixed_service_passes_the_schedule_of_the_failure()
    {
        var failure = Simulation.Search(new SimulationOptions(), Broken.RunAsync).Failure;
        Assert.NotNull(failure);
        var replay = Simulation.Replay(failure.Schedule, Fixed.RunAsync);
        Assert.False(replay.IsExact);
        Assert.Null(replay.Failure);
    }

    [Fact]
    public void ThrowIfFailed_throws_with_the_story()
    {
        var result = Simulation.Search(new SimulationOptions(), Broken.RunAsync);
        var failed = Assert.Throws<SimulationFailedException>(result.ThrowIfFailed);
        Assert.Contains("takes the lock for its own", failed.Message, StringComparison.Ordinal);
        Simulation.Search(new SimulationOptions { Executions = 1 }, Fixed.RunAsync).ThrowIfFailed();
    }

    [Theory]
    [InlineData(Strategy.Random, true)]
    [InlineData(Strategy.Pct2, false)]
    public void A_failure_says_how_to_reproduce_it(Strategy strategy, bool isBySeed)
    {
        var options = new SimulationOptions { Strategy = strategy, ShrinkExecutionsMax = 0 };
        var text = $"{Simulation.Search(options, Broken.RunAsync).Failure}";
        Assert.Equal(isBySeed, text.Contains("Simulation.Run(0x", StringComparison.Ordinal));
        Assert.Contains("Simulation.Replay(failure.Schedule, test)", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_search_can_be_canceled()
    {
        using var stop = new CancellationTokenSource();
        var options =
            new SimulationOptions { Stop = stop.Token, OnProgress = done => { if (done == 5) { stop.Cancel(); } } };
        Assert.Equal(5, Simulation.Search(options, Fixed.RunAsync).Executions);
    }

    [Theory]
    [InlineData("", "JSON")]
    [InlineData("[]", "vigil-simulation")]
    [InlineData("{\"kind\": \"vigil-sweep\"}", "vigil-simulation")]
    [InlineData("{\"kind\": \"vigil-schedule\", \"format\": 2, \"workload\": {}}", "Use vigil-sim replay")]
    [InlineData("{\"kind\": \"vigil-simulation\", \"format\": 3, \"format\": 3}", "Duplicate")]
    [InlineData("{\"kind\": \"vigil-simulation\", \"format\": 1}", "a required value is missing")]
    public void An_invalid_schedule_is_refused_with_the_reason(string text, string reason) => Assert.Contains(
        reason, Assert.Throws<ScheduleFormatException>(() => SimulationSchedule.Read(text)).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_schedule_of_a_later_format_is_refused()
    {
        var failure = Simulation.Search(new SimulationOptions { ShrinkExecutionsMax = 0 }, Broken.RunAsync).Failure;
        Assert.NotNull(failure);
        var later = failure.Schedule.Write().Replace("\"format\": 4", "\"format\": 9", StringComparison.Ordinal);
        var refused = Assert.Throws<ScheduleFormatException>(() => SimulationSchedule.Read(later));
        Assert.Contains("format is 9", refused.Message, StringComparison.Ordinal);
    }

    private static SimulationResult Search(SimulationOptions options, LockTest test) =>
        Searches.OfCoyote.Contains(options.Strategy)
            ? CoyoteSimulation.Search(options, test.RunAsync)
            : Simulation.Search(options, test.RunAsync);
}
