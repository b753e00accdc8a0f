using Vigil.Model;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using Xunit;

namespace Vigil.Tests.Sim.Oracle;

/// <summary>An observation doesn't pass merely because the oracle has nothing to compare it with.</summary>
public sealed class UncheckedHistoryTests
{
    [Fact]
    public void A_watch_that_filters_puts_must_not_start_with_a_pair()
    {
        var script = new ScriptedHistory();
        var pair = new KeyValue(Blob.Utf8("a"), Blob.Utf8("1"), 2, 2, 1, 0);
        script.Recorder.Snapshot(new SnapshotRecord(0, 0, 1, KeyRange.All, IsNewest: true, [pair], IsHidden: true));
        Assert.Equal(Law.StateRebuilt, Assert.Single(new HistoryOracle().Judge(script.Finish()).Violations).Law);
    }

    [Fact]
    public void An_undecided_verdict_is_reported()
    {
        var verdict = new HistoryOracle().Judge(new ScriptedHistory().Finish()) with { IsUndecided = true };
        var violated = new List<Law>();
        verdict.RequireDecision((law, _) => violated.Add(law));
        Assert.Equal([Law.LinearizableRevisions], violated);
    }
}
