using Vigil.Properties.Support;
using Vigil.Sim.ModelChecker;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Vigil.Sim.Testing;
using Vigil.Tests.Summary;
using Xunit;
using Xunit.Abstractions;

namespace Vigil.Properties.ModelChecking;

/// <summary>
/// Within the bounds of each scope, every response of the real watch matches the model, and every event is eventually
/// delivered. These tests sample nothing: they visit every state.
/// </summary>
public sealed class EveryState(ITestOutputHelper output)
{
    public static TheoryData<string> QuickScopes => [.. WatchScopes.Quick.Select(static scope => scope.Name)];

    [Theory]
    [MemberData(nameof(QuickScopes))]
    public void Of_the_watch_keeps_the_guarantees(string scope) => Check(scope, new StateSearchOptions());

    [Theory]
    [InlineData("raft-term", 3_416)]
    [InlineData("raft-elections", 102_446)]
    [InlineData("raft-crash", 3_129)]
    [InlineData("raft-transfer", 14_222)]
    [InlineData("raft-pre-vote", 50_408)]
    public void Of_Raft_keeps_the_guarantees(string scope, int states) =>
        Assert.Equal(states, Check(scope, new StateSearchOptions()).States);

    [Theory]
    [MemberData(nameof(QuickScopes))]
    [InlineData("watch-progress-large")]
    [Trait("Category", "Long")]
    public void Behaves_in_the_same_way_after_a_second_path(string scope) =>
        Check(scope, new StateSearchOptions { MaxAuditedSteps = int.MaxValue });

    private StateSearchResult Check(string name, StateSearchOptions options)
    {
        var scope = StateSuite.FindScope(name)!;
        var result = scope.CreateSpace().Search(options);
        output.WriteLine($"{scope.Bounds}\n{result}");
        if (result.Counterexample is { } found)
        {
            var (schedule, report) = LawAsserts.Failures.Report(scope, found);
            LawAsserts.Fail(report, schedule.Hash);
        }

        if (result.Flaw is { } flaw)
        {
            Assert.Fail(flaw);
        }

        Assert.True(result.IsComplete);
        Assert.NotEqual(0, result.Audit.Steps);
        output.WriteLine(PassSummary.Visited(result.States));
        return result;
    }
}
