using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Sim.Audit;

/// <summary>An audit of a server that runs already, and that has a history from earlier rounds.</summary>
[Trait("Category", "Slow")]
public sealed class RunningServerTests
{
    [Fact]
    public async Task A_later_round_sees_nothing_of_the_earlier_history()
    {
        ScriptStep[] steps =
        [
            new GetStep(0, 9, Back: 1, Limit: 0), new WatchStep(0, 9, Back: 1), new CompactStep(0),
            new TxnStep(0, TxnCondition.Unchanged, [0, 1], [], Reads: true),
            new TxnStep(0, TxnCondition.Unchanged, [2], [], Reads: true),
        ];
        var story = new AuditPlan(1, [new([.. steps.Select(step => new AuditStep(step))])], []);
        await using var host = await VigilHost.StartForTestAsync();
        var target = AuditTarget.Of(host.Urls, mayWipe: true, new RoundOptions());

        await target.RunAsync(story);
        var second = await target.RunAsync(story);

        Assert.Empty(second.Violations);
        Assert.Empty(second.Complaints);
        Assert.Equal(1, second.History.Operations[0].Outcome.Response?.Revision);
        Assert.Empty(second.LeftOut);
    }

    [Fact]
    public async Task The_report_lists_an_excluded_feature()
    {
        await using var host = await VigilHost.StartForTestAsync();

        var (code, output, _) = SimProcessRun.Run(
            "audit", "--endpoints", host.Urls[0], "--without", "Sorting", "--rounds", "1", "--round-seconds", "1");

        Assert.Contains("Sorting, because of an exclusion", output, StringComparison.Ordinal);
        Assert.Equal(0, code);
    }
}
