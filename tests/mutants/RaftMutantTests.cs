using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Suites.Raft;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Failures of Raft alone are shrunk, and its simplest execution has none.</summary>
public sealed class RaftMutantTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void A_shrunk_failure_breaks_the_same_law()
    {
        var mutant = RaftMutantCase.Find("SkipUpToDate");
        Assert.NotNull(mutant);
        var options = new RaftSweepOptions { Scope = mutant.Scope(3), Law = mutant.Law };
        var result = RaftSweep.Run(options, TimeProvider.System);
        Assert.NotNull(result.Failure);
        var shrunk = RaftFailure.Shrink(result.Failure, options.Scope, mutant.Law).Choices;
        Assert.True(shrunk.Count < result.Failure.Choices.Count);
        Assert.True(RaftSweep.Replay(shrunk, options.Scope).Breaks(mutant.Law));
        var text = RaftFailure.Write(result.Failure, options, result.FailureSeed, mutant.Name);
        Assert.Contains(mutant.Law.Guarantee, text, StringComparison.Ordinal);
        Assert.Contains($"--seed 0x{result.FailureSeed:x}", text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_execution_with_only_default_choices_elects_one_leader_and_succeeds()
    {
        var report = RaftExecution.Run(new ChoiceStream(new ReplayChooser([], isStrict: false)), new RaftScope());
        Assert.Empty(report.Violations);
        Assert.Equal(1, report.Elections);
    }
}
