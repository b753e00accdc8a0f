using Vigil.Model;
using Vigil.Sim.Harness;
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
    public void A_wrong_response_is_reported_with_the_field_that_differs()
    {
        var (key, value) = (Blob.Utf8("a"), Blob.Utf8("1"));
        var recorder = new HistoryRecorder(TimeProvider.System);
        recorder.Return(recorder.Invoke(0, new PutRequest(key, value)), Outcome.Ok(new PutResponse(2, PrevKv: null)));
        var wrong = new RangeResponse(2, [new KeyValue(key, value, 2, 2, 1)], Count: 2, More: false);
        recorder.Return(recorder.Invoke(0, new RangeRequest(KeyRange.Of(key))), Outcome.Ok(wrong));

        var violation = Assert.Single(new HistoryOracle().Judge(recorder.Finish(2, converged: true)).Violations);

        Assert.EndsWith("in the response, Count is 2 instead of 1.", violation.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_later_version_decides_among_many_unknown_writes()
    {
        const int AppliedPuts = 12;
        var key = Blob.Utf8("z");
        var recorder = new HistoryRecorder(TimeProvider.System);
        var state = State.Initial;
        for (var number = 0; number < AppliedPuts; number++)
        {
            foreach (var lost in "abcdef")
            {
                recorder.Invoke(0, new PutRequest(Blob.Utf8($"{lost}"), Blob.Utf8($"{number}")));
            }

            var applied = recorder.Invoke(0, new PutRequest(key, Blob.Utf8($"{number}")));
            state = state.Step(applied.Request).Next;
        }

        var read = recorder.Invoke(1, new RangeRequest(KeyRange.Of(key)));
        recorder.Return(read, Outcome.Ok(state.Step(read.Request).Response));

        var oracle = new HistoryOracle(new OracleOptions { MaxSearchSteps = 1_000 });
        var verdict = oracle.Judge(recorder.Finish(state.Revision, converged: true));
        Assert.Equal((true, false, AppliedPuts), (verdict.Holds, verdict.IsUndecided, verdict.AppliedUnknownWrites));
    }

    [Fact]
    public void A_put_that_keeps_its_value_does_not_make_the_order_of_unobserved_puts_matter()
    {
        var key = Blob.Utf8("k");
        PutRequest[] puts = [.. Enumerable.Range(0, 10).Select(number => new PutRequest(key, Blob.Utf8($"{number}")))];
        var keep = new PutRequest(key, default) { IgnoreValue = true };
        var recorder = new HistoryRecorder(TimeProvider.System);
        Array.ForEach(puts, put => recorder.Invoke(0, put));

        // The put that was called first is applied last, and only the put that keeps its value shows that.
        var state = puts.Reverse().Aggregate(State.Initial, static (before, put) => before.Step(put).Next);
        foreach (var request in new Request[] { keep, new RangeRequest(KeyRange.Of(key)) })
        {
            var (operation, result) = (recorder.Invoke(1, request), state.Step(request));
            recorder.Return(operation, Outcome.Ok(result.Response));
            state = result.Next;
        }

        var oracle = new HistoryOracle(new OracleOptions { MaxSearchSteps = 1_000 });
        var verdict = oracle.Judge(recorder.Finish(state.Revision, converged: true));
        Assert.Equal((true, false, puts.Length), (verdict.Holds, verdict.IsUndecided, verdict.AppliedUnknownWrites));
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
