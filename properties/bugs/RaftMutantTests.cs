using Vigil.Sim.Engine.Choices;
using Vigil.Sim.World.Raft;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.Bugs;

/// <summary>Each deliberate Raft fault is caught by the law that it is meant to break.</summary>
public sealed class RaftMutantTests(ITestOutputHelper output)
{
    public static TheoryData<string> Names => [.. RaftMutantCase.All.Select(mutant => mutant.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_Raft_mutant_breaks_its_law_within_a_thousand_executions(string name)
    {
        var mutant = RaftMutantCase.Find(name);
        Assert.NotNull(mutant);
        var result = RaftSweep.Run(
            new RaftSweepOptions { Executions = 1_000, Scope = mutant.Scope(3), Law = mutant.Law, CheckEvery = 0 },
            TimeProvider.System);
        Assert.True(
            result.Failure is not null, $"{mutant.Law} did not notice {name} in {result.Executions} executions.");
        output.WriteLine($"{name}: {mutant.Law} after {result.Executions} executions");
    }

    [Fact]
    public void Every_Raft_mutant_has_a_law() => Assert.Equal(
        Patches.Of("impl/raft/"),
        RaftMutantCase.All.Where(static mutant => mutant.IsOfNode).Select(static mutant => mutant.Name)
            .Order(StringComparer.Ordinal));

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
