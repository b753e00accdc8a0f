using Vigil.Sim.Cli.Run;
using Vigil.Sim.Harness.Checks;
using Vigil.Sim.Harness.Search;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Strategies;
using Xunit;

namespace Vigil.Tests.Sim.Cli;

/// <summary>Without options, <c>run</c> exercises Coyote, clusters and reconnects.</summary>
[Trait("Category", "Slow")]
public sealed class DefaultMixTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(99)]
    [InlineData(int.MaxValue)]
    public void The_parts_have_the_requested_executions_and_consecutive_seeds(int executions)
    {
        var next = 7UL;
        foreach (var part in Split(executions, seed: next))
        {
            Assert.Equal(next, part.Loop.Seed);
            next += (ulong)part.Loop.Executions;
        }

        Assert.Equal(7UL + (ulong)executions, next);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_fiftieth_of_the_default_has_Coyote_a_cluster_and_many_reconnects()
    {
        var totals = new SweepResult();
        var results = Split(100, seed: 1).Select(part => part.Run(totals.Add)).ToList();
        Assert.All(results, static result => Assert.Null(result.Failure));
        Assert.Contains(results, static result => result.Coyote is { Operations: > 0 });
        Assert.Equal(99 + 3, totals.Work.Servers);
        Assert.InRange(50 * totals.Coverage[CoveragePoint.EventsAfterResume], 3_000, long.MaxValue);
    }

    [Fact]
    public void The_seed_command_of_each_part_selects_that_part() => Assert.Equal(
        [
            "sim replay --seed 0x9",
            "sim replay --seed 0x9 --scope Reconnects",
            "sim replay --seed 0x9 --strategy CoyoteRandom --scope Reconnects",
            "sim replay --seed 0x9 --members 3",
        ],
        Split(5000, seed: 1).Select(static part => part.CommandFor("sim", seed: 9)));

    private static IReadOnlyList<SuiteSearch> Split(int executions, ulong seed) => DefaultMix.Split(new SuiteSearch(
        new Setup(SuiteCatalog.Server), new SearchLoop(Strategy.Random, seed, executions, TimeProvider.System)));
}
