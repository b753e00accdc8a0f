using Vigil.Model;
using Vigil.Sim.Harness;
using Xunit;

namespace Vigil.Tests.Sim.Oracle;

/// <summary>The oracle gives the rules of a watch what they need from a history: compactions and reconnects.</summary>
/// <remarks>
/// The history: revision 2 puts a, 3 puts a and b, 4 deletes a, 5 puts c. The watch covers all keys from revision 2.
/// </remarks>
public sealed class WatchLawTests
{
    private static readonly WatchRequest Everything = new(KeyRange.All) { StartRevision = 2 };

    /// <summary>The history that all other tests corrupt.</summary>
    [Fact]
    public void A_correct_watch_breaks_no_law() => Holds(Everything, (script, watch) =>
    {
        script.Recorder.Created(watch, 5);
        Send(script, watch, 2);
        Send(script, watch, 3, 4);
        script.Recorder.Progress(watch, 4);
        script.Recorder.Reconnected(watch);
        Send(script, watch, 5);
        script.Recorder.Progress(watch, 5);
    });

    [Fact]
    public void Ordered_catches_two_revisions_delivered_in_the_wrong_order() =>
        Breaks(Law.Ordered, Everything, (script, watch) =>
        {
            Send(script, watch, 2);
            Send(script, watch, 4);
            Send(script, watch, 3);
            Send(script, watch, 5);
        });

    [Fact]
    public void Ordered_catches_an_event_after_the_end_of_the_watch(
        ) => Breaks(Law.Ordered, Everything, (script, watch) =>
    {
        Send(script, watch, 2);
        script.Recorder.Closed(watch);
        Send(script, watch, 3);
    });

    [Fact]
    public void Reliable_catches_a_new_watch_that_starts_below_a_revision_its_user_has_seen() =>
        Breaks(Law.Reliable, new WatchRequest(KeyRange.All), (script, watch) =>
        {
            script.Recorder.Created(watch, 4);
            Send(script, watch, 5);
        });

    [Fact]
    public void Resumable_catches_a_gap_after_a_reconnect() => Breaks(Law.Resumable, Everything, (script, watch) =>
    {
        Send(script, watch, 2, 3);
        script.Recorder.Reconnected(watch);
        Send(script, watch, 5);
    });

    [Fact]
    public void Resumable_catches_a_repetition_after_a_reconnect() =>
        Breaks(Law.Resumable, Everything, (script, watch) =>
        {
            Send(script, watch, 2, 3);
            script.Recorder.Reconnected(watch);
            Send(script, watch, 3, 4, 5);
        });

    [Fact]
    public void PrevKvRight_catches_a_previous_pair_missing_without_a_compaction() =>
        Breaks(Law.PrevKvRight, Everything with { PrevKv = true }, (script, watch) => Send(script, watch, 2, 3, 4, 5));

    /// <summary>A compaction above the previous revision may have removed the previous pair.</summary>
    [Fact]
    public void A_previous_pair_may_be_missing_after_a_compaction() =>
        Judge(Everything with { PrevKv = true, StartRevision = 4 }, Script(compactBefore: 0), (script, watch) =>
        {
            script.Compact(4);
            script.Recorder.Created(watch, 5);
            Send(script, watch, 4, 5);
        }, law: null);

    [Fact]
    public void Convergence_catches_missing_final_events() => Breaks(Law.Convergence, Everything, (script, watch) =>
        Send(script, watch, 2, 3, 4));

    [Fact]
    public void Convergence_catches_a_watch_that_was_never_created() =>
        Breaks(Law.Convergence, new WatchRequest(KeyRange.All), (_, _) => { });

    [Fact]
    public void CompactionError_catches_events_below_a_completed_compaction() =>
        Judge(
            Everything,
            Script(compactBefore: 4),
            (script, watch) => Send(script, watch, 2, 3, 4, 5),
            Law.CompactionError);

    [Fact]
    public void CompactionError_catches_a_compacted_watch_that_is_not_canceled() =>
        Judge(Everything, Script(compactBefore: 4), (_, _) => { }, Law.CompactionError);

    [Fact]
    public void CompactionError_catches_a_cancellation_without_a_compaction() =>
        Breaks(Law.CompactionError, Everything, (script, watch) => script.Recorder.Compacted(watch, 4));

    [Fact]
    public void CompactionError_catches_the_error_for_a_revision_that_is_not_compacted() =>
        Judge(
            Everything with { StartRevision = 4 },
            Script(compactBefore: 4),
            (script, watch) => script.Recorder.Compacted(watch, 4),
            Law.CompactionError);

    [Fact]
    public void CompactionError_catches_an_outdated_compact_revision() =>
        Judge(
            Everything,
            Script(3, 4),
            (script, watch) => script.Recorder.Compacted(watch, 3),
            Law.CompactionError);

    [Fact]
    public void A_correct_compaction_error_breaks_no_law() =>
        Judge(Everything, Script(compactBefore: 4), (script, watch) => script.Recorder.Compacted(watch, 4), law: null);

    [Fact]
    public void A_watch_may_start_at_the_compacted_revision() =>
        Judge(
            Everything with { StartRevision = 4 },
            Script(compactBefore: 4),
            (script, watch) => Send(script, watch, 4, 5),
            law: null);

    [Fact]
    public void A_gap_lists_only_the_missing_revisions_of_the_watched_keys()
    {
        var script = Script();
        var watch = script.Recorder.StartWatch(0, Everything with { NoDelete = true });
        Send(script, watch, 2);
        script.Recorder.Progress(watch, 5);
        var violation = Assert.Single(new HistoryOracle().Judge(script.Finish()).Violations);
        Assert.Contains("has a gap at revisions 3, 5:", violation.Message);
        Assert.Equal([1, 3], violation.Operations);
    }

    [Fact]
    public void A_gap_at_the_end_mentions_the_faults_that_were_healed()
    {
        var script = Script();
        Send(script, script.Recorder.StartWatch(0, Everything), 2, 3, 4);
        script.Recorder.Fault("a reset", FaultEffect.Strikes, "server");
        var violation = Assert.Single(new HistoryOracle().Judge(script.Finish()).Violations);
        Assert.Matches("has a gap at revision 5: .*, though all faults were healed", violation.Message);
    }

    private static void Send(ScriptedHistory script, WatchRecord watch, params long[] revisions) =>
        script.Recorder.Events(watch, revisions[^1], [.. revisions.SelectMany(revision => script.At(revision))]);

    private static ScriptedHistory Script(params long[] compactBefore)
    {
        var script = new ScriptedHistory();
        script.Put("a", "1");
        script.PutBoth("a", "b", "2");
        script.Delete("a");
        script.Put("c", "3");
        foreach (var revision in compactBefore.Where(revision => revision > 0))
        {
            script.Compact(revision);
        }

        return script;
    }

    private static void Holds(WatchRequest request, Action<ScriptedHistory, WatchRecord> deliver) =>
        Judge(request, Script(), deliver, law: null);

    private static void Breaks(Law law, WatchRequest request, Action<ScriptedHistory, WatchRecord> deliver) =>
        Judge(request, Script(), deliver, law);

    private static void Judge(
        WatchRequest request, ScriptedHistory script, Action<ScriptedHistory, WatchRecord> deliver, Law? law)
    {
        var watch = script.Recorder.StartWatch(0, request);
        deliver(script, watch);
        var verdict = new HistoryOracle().Judge(script.Finish());
        Assert.Equal(law is null ? [] : [law], verdict.Violations.Select(violation => violation.Law));
    }
}
