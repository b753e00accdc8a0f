using Vigil.Samples.Locks;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>Workers, the time limit, marks, named laws and the estimate of a search.</summary>
[Trait("Category", "Slow")]
public sealed class SearchOptionTests
{
    private static readonly SimulationOptions Few = new() { Executions = 100, ShrinkExecutionsMax = 50 };

    [Theory]
    [InlineData(Strategy.Random, true)]
    [InlineData(Strategy.Random, false)]
    [InlineData(Strategy.Pct3, true)]
    public void The_result_does_not_depend_on_the_number_of_workers(Strategy strategy, bool isFixed)
    {
        var test = new LockTest(isFixed);
        var one = Simulation.Search(Few with { Strategy = strategy }, test.RunAsync);
        var three = Simulation.Search(Few with { Strategy = strategy, Workers = 3 }, test.RunAsync);
        Assert.Equal(isFixed, one.Failure is null);
        Assert.Equal(one with { Failure = null }, three with { Failure = null });
        Assert.Equal($"{one.Failure}", $"{three.Failure}");
    }

    [Fact]
    public void Workers_run_at_the_same_time()
    {
        using var meeting = new Barrier(2);
        Search(
            Few with { Executions = 2, Workers = 2, StepTimeMax = TimeSpan.Zero },
            _ => Assert.True(meeting.SignalAndWait(Hang.Timeout))).ThrowIfFailed();
    }

    [Fact]
    public void A_step_that_hangs_on_a_worker_ends_the_search()
    {
        var released = new ManualResetEventSlim();
        var options = Few with { Executions = 1, Seed = 9, Workers = 2, StepTimeMax = Hang.StepTime };
        var failure = Search(options, _ => released.Wait()).Failure;
        released.Set();
        Assert.Contains(" does not end: ", failure?.Message, StringComparison.Ordinal);
        Assert.Equal(9UL, failure?.Seed);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(513)]
    public void An_impossible_number_of_workers_is_refused(int workers) =>
        Assert.Throws<ArgumentOutOfRangeException>(() => Search(Few with { Workers = workers }, static _ => { }));

    [Theory]
    [InlineData(0, 1)]
    [InlineData(24, 100)]
    public void A_search_ends_when_its_time_is_over(int hours, int executions) =>
        Assert.Equal(executions, Search(Few with { Time = TimeSpan.FromHours(hours) }, static _ => { }).Executions);

    [Fact]
    public void Marks_are_counted_in_the_search_and_not_while_its_failure_is_shrunk()
    {
        var result = Search(Few, static world =>
        {
            world.Reach("begun");
            world.Check(world.Choose("die", 6) < 5, "A six.");
        });
        Assert.NotNull(result.Failure);
        Assert.Equal(result.Executions, result.Reached("begun"));
        Assert.Equal(0, result.Reached("other"));
    }

    [Fact]
    public void A_shrunk_failure_breaks_the_same_law()
    {
        var result = Search(Few with { ShrinkExecutionsMax = 1000 }, static world =>
        {
            var number = world.Choose("number", 100);
            world.Fail(number < 3 ? "Small" : "Large", $"{number}");
        });
        Assert.Equal("Large: 3", result.Failure?.Message);
    }

    [Fact]
    public void A_large_number_is_shrunk_within_the_limit_of_executions()
    {
        var executions = 0;
        var result = Search(Few with { ShrinkExecutionsMax = 200 }, world =>
        {
            executions++;
            var number = world.Choose("number", 100_000);
            if (number >= 12_345)
            {
                world.Fail("Large", $"{number}");
            }
        });
        Assert.Equal("Large: 12345", result.Failure?.Message);
        Assert.InRange(executions, 1, 220);
    }

    [Fact]
    public void The_chance_of_a_new_behavior_is_zero_only_when_there_are_few()
    {
        Assert.Equal(0, Search(Few, static _ => { }).NewBehaviorChance);
        Assert.InRange(Simulation.Search(Few, new LockTest(checksAgain: true).RunAsync).NewBehaviorChance, 0.9, 1);
    }

    [Fact]
    public void A_long_story_keeps_its_beginning_and_its_end()
    {
        var text = Search(Few, static world =>
        {
            for (var i = 1; i < 500; i++)
            {
                world.Note($"note {i}.");
            }

            world.Fail("Short", "too many notes");
        }).Failure?.ToString();
        Assert.Matches(@"(?s)note 1\..*note 20\.\s+… 380 more lines\s+401 .*> 500 .*BROKEN: Short", text);
    }

    private static SimulationResult Search(SimulationOptions options, Action<SimWorld> test) =>
        Simulation.Search(options, world =>
        {
            test(world);
            return Task.CompletedTask;
        });
}
