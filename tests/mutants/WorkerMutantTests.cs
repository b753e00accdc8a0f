using Vigil.Sim.Strategies;
using Vigil.Sim.Sweeps;
using Vigil.Tests.Sim.Workers;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>The failure that a sweep finds doesn't depend on the number of workers.</summary>
[Trait("Category", "Slow")]
public sealed class WorkerMutantTests
{
    [Theory]
    [InlineData("RepeatAfterSync", Strategy.Random)]
    [InlineData("ResumeFromNow", Strategy.Random)]
    [InlineData("ResumeFromNow", Strategy.Pct2)]
    [InlineData("SplitRevision", Strategy.Pct3)]
    [InlineData("SplitRevision", Strategy.Urw)]
    [InlineData("ResumeFromNow", Strategy.Surw)]
    [InlineData("DropWhenBlocked", Strategy.Delay2)]
    [Trait("Category", "Long")]
    public void A_mutant_is_found_in_the_same_execution_with_several_workers(string mutant, Strategy strategy)
    {
        var search = SuiteSearch.Of(DeliberateBugs.SetupFor(mutant, members: []), 1_000, strategy);
        var alone = SweepWorkerTests.Words(search, 1);
        Assert.DoesNotContain("held", alone, StringComparison.Ordinal);
        Assert.Equal(alone, SweepWorkerTests.Words(search, 2));
        Assert.Equal(alone, SweepWorkerTests.Words(search, 3));
    }

    [Theory]
    [InlineData("SkipMatch", Strategy.Random)]
    [InlineData("CommitOldTerm", Strategy.Pct3)]
    [InlineData("ConfirmLaterReads", Strategy.Urw)]
    [InlineData("SkipMatch", Strategy.Mutation)]
    public void A_Raft_mutant_is_found_in_the_same_execution_with_several_workers(string mutant, Strategy strategy) =>
        SweepWorkerTests.CheckRaft(mutant, strategy);
}
