using Vigil.Sim.Cli;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Support;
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

    [Theory]
    [InlineData(1)]
    [InlineData(500)]
    [InlineData(5_000)]
    public void Coyote_schedules_at_least_half_of_the_executions_of_each_system(int executions) => Assert.All(
        Split(executions, seed: 1).GroupBy(static part => part.Setup, static part => part.Loop),
        static loops => Assert.InRange(
            loops.Sum(static loop => Searches.OfCoyote.Contains(loop.Strategy) ? loop.Executions : -loop.Executions),
            0,
            int.MaxValue));

    [Fact]
    public void The_summary_shows_the_share_of_Coyote() => Assert.Matches(
        @"\n +1  3 members, all features; Coyote scheduled 100%\n +100  in total; Coyote scheduled 6\d%\n",
        SimProcessRun.Run("run", "-n", "100").Output);

    [Fact]
    [Trait("Category", "Long")]
    public void A_fiftieth_of_the_default_has_Coyote_a_cluster_and_many_reconnects()
    {
        var totals = new SweepTotals();
        var results = Split(100, seed: 1).Select(part => part.Run(totals.Add)).ToList();
        Assert.All(results, static result => Assert.Null(result.Failure));
        Assert.Contains(results, static result => result.Coyote is { Operations: > 0 });
        Assert.Equal(99 + 3, totals.Work.Servers);
        Assert.InRange(50 * totals.Coverage[CoveragePoint.EventsAfterResume], 3_000, long.MaxValue);
    }

    [Fact]
    public void The_seed_command_of_each_part_selects_that_part() => Assert.Equal(
        [
            "sim replay --seed 0x9:suite=Server:strategy=CoyoteRandom",
            "sim replay --seed 0x9:suite=Server",
            "sim replay --seed 0x9:suite=Server:scope=Reconnects:strategy=CoyoteRandom",
            "sim replay --seed 0x9:suite=Server:scope=Reconnects",
            "sim replay --seed 0x9:suite=Clusters:members=3:strategy=CoyoteRandom",
            "sim replay --seed 0x9:suite=Clusters:members=3",
        ],
        Split(5000, seed: 1).Where(static part => Searches.IsIndependent(part.Loop.Strategy))
            .Select(static part => part.SeedFor("sim", seed: 9).Command));

    private static IReadOnlyList<SuiteSearch> Split(int executions, ulong seed) => DefaultMix.Split(new SuiteSearch(
        new Setup(SuiteCatalog.Server), new SearchLoop(Strategy.Random, seed, executions, TimeProvider.System)));
}
