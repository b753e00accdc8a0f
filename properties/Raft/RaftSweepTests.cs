using Vigil.Properties.Support;
using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Raft;

/// <summary>Sweeps over clusters of every size: every law holds, and every situation of interest occurs.</summary>
public sealed class RaftSweepTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(1, 3_000, Strategy.Random)]
    [InlineData(5, 1_500, Strategy.Random)]
    [InlineData(3, 1_000, Strategy.Pct3)]
    [InlineData(3, 600, Strategy.Portfolio)]
    [Trait("Category", "Long")]
    public void Every_Raft_property_holds_in_other_sweeps(int members, int executions, Strategy strategy) =>
        Every_Raft_property_holds(members, executions, strategy);

    [Theory]
    [InlineData(3, 4_000, Strategy.Random)]
    [Trait("Category", "Slow")]
    public void Every_Raft_property_holds(int members, int executions, Strategy strategy)
    {
        var totals = new RaftTotals();
        var done = LawAsserts.Check(SetupOf(members), executions, strategy, totals.Add);
        output.WriteLine($"{done} executions, {totals.Steps} steps, healed in {totals.MaxHealingTicks} ticks");
        foreach (var point in Enum.GetValues<RaftCoveragePoint>())
        {
            output.WriteLine($"{point}: {totals.Coverage[(int)point]}");
            if (members == 3 && strategy == Strategy.Random && done >= 4_000)
            {
                Assert.True(totals.Coverage[(int)point] > 0, $"The sweep never reached {point}.");
            }
        }
    }

    [Fact]
    public void A_seed_determines_the_execution()
    {
        for (var seed = 1UL; seed <= 50; seed++)
        {
            var (first, second) = (Run(seed), Run(seed));
            Assert.Equal(first.Hash, second.Hash);
            Assert.Equal(first.Hash, first.Setup.Run(new ReplayChooser(first.Choices, isStrict: true)).Hash);
            Assert.NotEqual(first.Hash, Run(seed + 1_000).Hash);
        }
    }

    /// <summary>
    /// The first seeds that once revealed a broken law, in the simulated world of that time and in the current one.
    /// </summary>
    [Theory]
    [InlineData(1, 0x84)]
    [InlineData(1, 0x2c9a)]
    [InlineData(3, 0x113)]
    [InlineData(3, 0x152)]
    [InlineData(3, 0x320a)]
    [InlineData(3, 0x6d4b)]
    [InlineData(5, 0x2599)]
    public void Past_failures_do_not_reappear(int members, ulong seed) =>
        Assert.Empty(Run(seed, members).Findings);

    [Fact]
    public void Recording_the_trace_does_not_change_the_execution()
    {
        var quiet = Run(7);
        var kept = quiet.Setup.Run(new RandomWalk(7), new RunOptions(KeepsTrace: true));
        Assert.Empty(quiet.Trace);
        Assert.NotEmpty(kept.Trace);
        Assert.Equal(quiet.Hash, kept.Hash);
    }

    private static Setup SetupOf(int members) => new(SuiteCatalog.Raft) { Members = [members] };

    private static SuiteRun Run(ulong seed, int members = 3) => SetupOf(members).Run(new RandomWalk(seed));
}
