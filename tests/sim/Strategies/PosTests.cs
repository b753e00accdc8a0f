using Vigil.Sim.Cli;
using Vigil.Sim.Engine;
using Xunit;

namespace Vigil.Tests.Sim.Strategies;

/// <summary>
/// Partial-order sampling: a thread's own steps before a race hardly matter, whereas each of them halves the chance
/// of a random walk.
/// </summary>
public sealed class PosTests
{
    private const int Executions = 3000;
    private const int Before = 8;

    [Fact]
    public void POS_finds_a_race_after_many_steps_that_a_random_walk_misses()
    {
        // The reader must have the lowest priority among its own steps and those on the other thread's way, including
        // its start; or it starts late anyway.
        var least = 1.0 / (Before + 3);
        var noise = 3 * Math.Sqrt(Executions * least * (1 - least));
        var byPriorities = Planted.Failures(Late, seed => new PosChooser(seed), Executions);
        Assert.True(byPriorities >= (Executions * least) - noise, $"{byPriorities} of {Executions}");

        // A random walk has to pass over the reader again and again: the bound assumes that both start together and
        // one of them waits half of the time.
        var most = (Before + 2) * Math.Pow(0.5, Before);
        var byChance = Planted.Failures(Late, seed => new RandomWalk(seed), Executions);
        Assert.True(
            byChance <= (Executions * most) + (3 * Math.Sqrt(Executions * most)), $"{byChance} of {Executions}");
        Assert.True(byPriorities > 2 * byChance, $"{byPriorities} and {byChance}");
    }

    private static async Task Late(Threads t)
    {
        var shared = t.NewCell(0);
        await t.RunAll([("way", Way), ("read", async () => t.Assert(await shared.Read() == 0, "it came late"))]);

        async Task Way()
        {
            var own = t.NewCell(0);
            for (var i = 0; i < Before; i++)
            {
                await own.Write(i);
            }

            await shared.Write(1);
        }
    }
}
