using Vigil.Sim.Coyote;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Tests.Sim.Strategies;
using Xunit;

namespace Vigil.Tests.Sim.Coyote;

/// <summary>Coyote's strategies keep their guarantees for the tasks of one process. Q-learning has none.</summary>
[Trait("Category", "Slow")]
public sealed class CoyoteGuaranteeTests
{
    /// <summary>The number of values from which Coyote draws the count of priority changes or delays.</summary>
    private const int Bounds = 10;

    private const int Executions = 2_000;

    /// <summary>A random walk finds this bug of depth 1 once in 2^30 executions.</summary>
    [Theory]
    [InlineData(Strategy.CoyotePct, true)]
    [InlineData(Strategy.CoyoteFairPct, true)]
    [InlineData(Strategy.CoyoteDelayBounding, true)]
    [InlineData(Strategy.CoyoteRandom, false)]
    public void A_task_can_wait_until_another_has_taken_many_steps(Strategy strategy, bool isFound)
    {
        var result = CoyoteSimulation.Search(
            new() { Strategy = strategy, Executions = 300, ShrinkExecutionsMax = 0 },
            world => world.Start("server", process =>
            {
                var written = 0;
                return Task.WhenAll(process.Spawn("writer", WriteAsync), process.Spawn("reader", ReadAsync));

                async Task WriteAsync()
                {
                    for (; written < 30; written++)
                    {
                        await Task.Yield();
                    }
                }

                async Task ReadAsync()
                {
                    await Task.Yield();
                    world.Check(written < 30, "The reader came last.");
                }
            }).Completion);
        Assert.Equal(isFound, result.Failure is not null);
    }

    /// <summary>The bound of Burckhardt et al., for the executions that have the right number of changes.</summary>
    [Theory]
    [InlineData(Strategy.CoyotePct, 1, 12)]
    [InlineData(Strategy.CoyotePct, 2, 6)]
    [InlineData(Strategy.CoyotePct, 3, 2)]
    [InlineData(Strategy.CoyoteFairPct, 2, 6)]
    public void PCT_finds_bugs_of_a_given_depth_with_the_guaranteed_probability(
        Strategy strategy, int depth, int padding)
    {
        var program = Planted.Alternation(depth, threads: 2, padding);
        var (choices, lanes) = Planted.Measure(program);

        var failures = Planted.Failures(program, seed => new CoyoteSearch(strategy, choices).Begin(seed), Executions);

        Assert.InRange(failures, Math.Max(1, Executions * PctBound.OfOne(lanes, choices, depth) / Bounds), Executions);
    }

    [Theory]
    [InlineData(Strategy.CoyotePct)]
    [InlineData(Strategy.CoyoteDelayBounding)]
    public void Tasks_are_preempted_a_bounded_number_of_times(Strategy strategy)
    {
        var program = Planted.Writers(40, 40);
        var (choices, _) = Planted.Measure(program);

        var switches = Enumerable.Range(0, 200).Select(seed =>
        {
            var order = Planted.OrderOf(program, new CoyoteSearch(strategy, choices).Begin((ulong)seed)).Split(',');
            var writers = Array.FindAll(order, static lane => lane.StartsWith("writer", StringComparison.Ordinal));
            return writers.Zip(writers.Skip(1)).Count(static pair => pair.First != pair.Second);
        });

        // One switch follows the end of the first writer.
        Assert.InRange(switches.Max(), Bounds / 2, Bounds + 1);
    }

    [Theory]
    [InlineData(Strategy.CoyoteRandom)]
    [InlineData(Strategy.CoyoteDelayBounding)]
    public void Every_order_of_a_few_steps_occurs(Strategy strategy)
    {
        var orders = new HashSet<string>();
        CoyoteSimulation.Search(new() { Strategy = strategy, Executions = 500 }, async world =>
        {
            var order = "";
            await world.Start("server", process =>
                Task.WhenAll("ab".Select(name => process.Spawn($"{name}", () => StepTwiceAsync(name))))).Completion;
            orders.Add(order);

            async Task StepTwiceAsync(char name)
            {
                order += name;
                await Task.Yield();
                order += name;
            }
        }).ThrowIfFailed();
        Assert.Equal(["aabb", "abab", "abba", "baab", "baba", "bbaa"], orders.Order());
    }
}
