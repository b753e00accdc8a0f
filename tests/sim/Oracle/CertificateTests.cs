using Vigil.Model;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Oracle;

/// <summary>The smallest history for each kind of answer that no order of writes can explain.</summary>
public sealed class CertificateTests
{
    [Fact]
    public void Two_writes_never_share_a_revision() => Breaks(
        Put("a", "1", revision: 2),
        Put("b", "1", revision: 2));

    [Fact]
    public void A_write_never_takes_a_revision_below_one_already_returned() => Breaks(
        Put("a", "1", revision: 3),
        Put("b", "1", revision: 2));

    [Fact]
    public void A_linearizable_read_is_never_older_than_a_returned_revision() => Breaks(
        Put("a", "1", revision: 2),
        (new RangeRequest(KeyRange.All), new RangeResponse(1, [], 0, false)));

    [Fact]
    public void Every_revision_has_a_writer() => Breaks(
        Put("a", "1", revision: 2),
        Put("b", "1", revision: 4));

    /// <summary>A lagging member may not have seen the revision yet; a linearizable read has to.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_serializable_reads_may_refuse_a_returned_revision_as_future(bool isSerializable)
    {
        var verdict = Judge(
            Put("a", "1", revision: 2),
            (new RangeRequest(KeyRange.All) { Revision = 2, Serializable = isSerializable },
                new RefusedResponse(ModelError.FutureRevision)));
        Assert.Equal(isSerializable, verdict.Violations.Count == 0);
    }

    /// <summary>A non-idempotent request was retried: one call has written twice.</summary>
    [Fact]
    public void One_call_never_takes_two_revisions() => Breaks(
        (new PutRequest(ScriptedHistory.B("a"), ScriptedHistory.B("1")), null),
        Get(2, new KeyValue(ScriptedHistory.B("a"), ScriptedHistory.B("1"), 2, 2, 1)),
        Get(3, new KeyValue(ScriptedHistory.B("a"), ScriptedHistory.B("1"), 2, 3, 2)));

    [Fact]
    public void A_read_never_returns_a_value_that_was_not_written() => Breaks(
        Put("a", "1", revision: 2),
        Get(2, new KeyValue(ScriptedHistory.B("a"), ScriptedHistory.B("2"), 2, 2, 1)));

    /// <summary>
    /// A transaction that deletes a key doesn't find it afterwards. That says nothing about whether an earlier put
    /// with an unknown outcome took effect.
    /// </summary>
    [Fact]
    public void A_key_missing_after_a_delete_in_the_same_transaction_may_have_existed()
    {
        var a = KeyRange.Of(ScriptedHistory.B("a"));
        var verdict = Judge(
            Put("a", "1", revision: 2),
            (new PutRequest(ScriptedHistory.B("a"), ScriptedHistory.B("2")), null),
            (new TxnRequest { Success = [new DeleteRangeRequest(a), new RangeRequest(a)] },
                new TxnResponse(4, true, [new DeleteRangeResponse(4, 1, []), new RangeResponse(4, [], 0, false)])));
        Assert.Empty(verdict.Violations);
        Assert.Equal(1, verdict.AppliedUnknownWrites);
    }

    /// <summary>The first refusal implies that the key exists, the second, called later, that it doesn't.</summary>
    [Fact]
    public void Refusals_respect_the_real_time_order_of_calls()
    {
        var recorder = new HistoryRecorder(TimeProvider.System);
        var put = recorder.Invoke(0, new PutRequest(ScriptedHistory.B("a"), ScriptedHistory.B("1")));
        recorder.Return(
            recorder.Invoke(1, new TxnRequest
            {
                Compares = [new Compare(
                    KeyRange.Of(ScriptedHistory.B("a")), CompareTarget.Version, CompareResult.Greater)],
                Success = [new PutRequest(ScriptedHistory.B("b"), Blob.Empty) { IgnoreValue = true }],
            }),
            Outcome.Refused(ModelError.KeyNotFound));
        recorder.Return(
            recorder.Invoke(1, new PutRequest(ScriptedHistory.B("a"), Blob.Empty) { IgnoreValue = true }),
            Outcome.Refused(ModelError.KeyNotFound));
        recorder.Return(put, Outcome.Ok(new PutResponse(2, null)));
        var verdict = new HistoryOracle().Judge(recorder.Finish(finalRevision: 2, converged: false));
        Assert.Equal([Law.LinearizableRevisions], verdict.Violations.Select(violation => violation.Law));
    }

    [Fact]
    public void A_read_is_never_refused_as_compacted_without_a_compaction()
    {
        var verdict = Judge(
            Put("a", "1", revision: 2),
            Put("a", "2", revision: 3),
            (new RangeRequest(KeyRange.All) { Revision = 2 }, new RefusedResponse(ModelError.Compacted)));
        Assert.Equal([Law.CompactionError], verdict.Violations.Select(violation => violation.Law));
    }

    [Fact]
    public void A_read_below_a_completed_compaction_is_always_refused()
    {
        var verdict = Judge(
            Put("a", "1", revision: 2),
            Put("a", "2", revision: 3),
            (new CompactRequest(3), new CompactResponse(3)),
            (new RangeRequest(KeyRange.All) { Revision = 2 }, new RangeResponse(
                3, [new KeyValue(ScriptedHistory.B("a"), ScriptedHistory.B("1"), 2, 2, 1)], 1, false)));
        Assert.Equal([Law.CompactionError], verdict.Violations.Select(violation => violation.Law));
    }

    [Fact]
    public void The_same_revision_is_never_compacted_twice()
    {
        var verdict = Judge(
            Put("a", "1", revision: 2),
            (new CompactRequest(2), new CompactResponse(2)),
            (new CompactRequest(2), new CompactResponse(2)));
        Assert.All(verdict.Violations, violation => Assert.Same(Law.CompactionError, violation.Law));
        Assert.False(verdict.Holds);
    }

    private static (Request, Response?) Put(string key, string value, long revision) =>
        (new PutRequest(ScriptedHistory.B(key), ScriptedHistory.B(value)), new PutResponse(revision, null));

    private static (Request, Response?) Get(long revision, KeyValue kv) =>
        (new RangeRequest(KeyRange.Of(kv.Key)), new RangeResponse(revision, [kv], 1, false));

    private static void Breaks(params (Request Request, Response? Response)[] calls) =>
        Assert.Equal([Law.LinearizableRevisions], Judge(calls).Violations.Select(violation => violation.Law));

    private static Verdict Judge(params (Request Request, Response? Response)[] calls)
    {
        var recorder = new HistoryRecorder(TimeProvider.System);
        foreach (var (request, response) in calls)
        {
            var operation = recorder.Invoke(0, request);
            var outcome = response switch
            {
                null => Outcome.Unknown,
                RefusedResponse refused => Outcome.Refused(refused.Error),
                _ => Outcome.Ok(response),
            };
            recorder.Return(operation, outcome);
        }

        return new HistoryOracle().Judge(recorder.Finish(finalRevision: null, converged: false));
    }
}
