using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>Failures of Raft alone are shrunk, and its simplest execution has none.</summary>
public sealed class RaftMutantTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void A_shrunk_failure_breaks_the_same_law()
    {
        var setup = Assert.Single(DeliberateBugs.CasesOf("SkipUpToDate")).Setup;
        var search = new SuiteSearch(setup, new SearchLoop(Strategy.Random, 1, 1000, TimeProvider.System));
        var result = search.Run();
        Assert.NotNull(result.Failure);
        var saved = search.Report(result.Failure, result.Seed, new("vigil-sim", (name, _) => name, _ => { }));
        Assert.True(saved.Schedule.Choices.Count < result.Failure.Choices.Count);
        var law = RaftLaw.All.Single(law => law.Name == saved.Schedule.Run().Failure?.Law);
        Assert.Equal(setup.Laws, [law.Name]);
        Assert.Contains(law.Guarantee, saved.Report, StringComparison.Ordinal);
        Assert.Contains($"--seed 0x{result.Seed:x}", saved.Report, StringComparison.Ordinal);
    }

    [Fact]
    public void The_execution_with_only_default_choices_elects_one_leader_and_succeeds()
    {
        var run = new Setup(SuiteCatalog.Raft).Run(new ReplayChooser([], isStrict: false));
        var report = Assert.IsType<RaftReport>(run.Report);
        Assert.Empty(report.Violations);
        Assert.Equal(1, report.Elections);
    }
}
