using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.ModelChecker;
using Vigil.Sim.Suites;
using Vigil.Sim.Sweeps;
using Xunit;

namespace Vigil.Tests.Mutants;

/// <summary>The model checker finds the seeded bugs of the watch, and its counterexamples replay.</summary>
[Trait("Category", "Slow")]
public sealed class StateSearchMutantTests
{
    private static readonly Dictionary<string, string[]> BugsByScope = new()
    {
        ["stream-cancel"] =
        [
            "PassLaggingWatcher", "ProgressWhileBehind", "RefuseAtCompacted", "SkipAfterSync", "SkipCompacted",
        ],
        ["stream-events"] =
        [
            "DropCompactedPrevious", "EventsFirst", "ForgetFutureStart", "ForgetPrevAtCompacted", "LastKeyOfRange",
            "LeaveInGroup", "MiscountBuffers", "PrevKvIsPresent", "RegisterWithoutHistory", "ReuseEventList",
        ],
        ["stream-eviction"] = ["IgnoreCeiling", "KeepTurn", "LoseGivenUp"],
        ["stream-filters"] =
        [
            "DropWhenBlocked", "FilterOnlyLive", "ForgetBlocked", "ForgetFirstOfTwo", "RepeatAfterSync",
            "SkipLeafAtStart",
        ],
        ["stream-future"] = ["ProgressBelowFutureStart"],
        ["stream-ids"] = ["ForgetZeroAtRefusal", "KeepWatchedKey", "RefuseFirst", "SpendIds", "TakeNegativeStart"],
        ["stream-preemption"] = ["CheckThenWait", "RegisterOutsideLock"],
        ["stream-progress"] =
        [
            "AnswerProgressOnce", "ProgressBelowEarlierStart", "ProgressBelowNewWatch", "ProgressBelowWhatWasSeen",
            "RepeatBlocked",
        ],
        ["stream-public-read"] = ["DeferUntilEvents", "FullBufferCancelsWatch", "ReadOneStep", "ShareBatch"],
        ["stream-ranges"] = ["PruneByOwnEnd", "SplitRevision"],
        ["stream-snapshot"] = ["ForgetFutureAtInstall", "LoseAtInstall", "PassAtInstall", "RewindAtInstall"],
        ["stream-ticks"] = ["FilterHidesProgress", "NotifyBusy", "NotifyEarly", "NotifyFirst"],
        ["watch-cursor"] = ["ResumeFromLastDelivered", "ResumeFromNow", "SaveBeforeDone"],
        ["watch-failover"] = ["ProgressFromLaggingMember"],
        ["watch-merged"] = ["DropWhenFull", "JoinAnywhere", "ShareUnfiltered"],
        ["watch-reconnect"] = ["GiveUpWatch", "ResumeAtProgress"],
        ["watch-resync"] = ["ProgressAfterSnapshot", "ResyncFromNow", "SnapshotLimited"],
    };

    /// <summary>These bugs need more events than any scope has, or etcd 3.4.23. The properties find them.</summary>
    private static readonly string[] BeyondTheBounds = ["GrowWrappedRing", "ResumeAfterEarlyProgress"];

    public static TheoryData<string> Bugs => [.. BugsByScope.Values.SelectMany(static bugs => bugs)];

    public static IEnumerable<object[]> BugsOfClientScopes =>
        from scope in BugsByScope
        where scope.Key.StartsWith("watch-", StringComparison.Ordinal)
        from bug in scope.Value
        select new object[] { scope.Key, bug };

    [Fact]
    public void Every_seeded_bug_of_the_watch_has_a_scope_unless_it_needs_size()
    {
        Assert.InRange(ScopeBugs.OfWatch.Count(), 50, int.MaxValue);
        Assert.Equal(BeyondTheBounds, ScopeBugs.OfWatch.Except(BugsByScope.Values.SelectMany(static bugs => bugs)));
    }

    [Theory]
    [MemberData(nameof(Bugs))]
    [Trait("Category", "Long")]
    public void A_seeded_bug_has_a_counterexample_that_replays(string bug) =>
        AssertReplays(
            Explained.FindCounterexample(BugsByScope.Single(scope => scope.Value.Contains(bug)).Key, bug));

    [Theory]
    [MemberData(nameof(BugsOfClientScopes))]
    [Trait("Category", "Long")]
    public void No_dead_value_lengthens_or_loses_a_counterexample(string name, string bug)
    {
        var scope = (ClientScope)StateSuite.FindScope(name)!;

        var (usual, exact) = (Search(scope), Search(scope with { HashesDeadValues = true }));

        Assert.Equal(exact.Steps, usual.Steps);

        Counterexample Search(ClientScope searched)
        {
            using var enabled = ActiveMutant.SwitchOn(bug);
            return searched.CreateSpace().Search(new()).Counterexample!;
        }
    }

    [Theory]
    [InlineData("watch-combined", "ProgressBelowConsumer")]
    [InlineData("watch-progress-large", "ProgressAnswersAll")]
    [Trait("Category", "Long")]
    public void A_lost_progress_request_of_a_merged_watch_is_found(string scope, string bug)
    {
        var failure = Explained.FindCounterexample(scope, bug);

        Assert.Equal("ProgressNotified", failure.Schedule.Law);
        AssertReplays(failure);
    }

    [Theory]
    [InlineData("CheckPassesEvents")]
    [InlineData("QuietFromLastEvent")]
    [Trait("Category", "Long")]
    public void A_bug_of_the_periodic_check_or_of_a_resume_without_epochs_is_found(string bug) =>
        AssertReplays(Explained.FindCounterexample("watch-etcd", bug));

    [Theory]
    [InlineData("stream-events", "EventsFirst", 3, "reader")]
    [InlineData("watch-cursor", "ResumeFromNow", 8, "consumer 0")]
    [InlineData("raft-crash", "AckUnsynced", 19, "n2")]
    [InlineData("raft-elections+1", "VoteTwice", 3, "n2")]
    public void A_counterexample_is_short_and_has_an_HTML_report(string scope, string bug, int steps, string lane)
    {
        var failure = Explained.FindCounterexample(scope, bug);
        var page = Explained.Of(failure.Schedule).Data;

        AssertReplays(failure);

        // An additional await in the product can add a step.
        Assert.InRange(failure.Schedule.Run().Steps, 1, steps + 2);
        Assert.Equal(failure.Schedule.Law, Assert.Single(page.Violations).Law);
        Assert.Contains(page.Moments, moment => moment.Lane == lane);
        Assert.Contains("vigil-sim replay", failure.Report, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("watch-cursor", "ResumeFromNow", "gap")]
    [InlineData("watch-cursor", "ResumeFromLastDelivered", "duplicate")]
    [InlineData("stream-filters", "RepeatAfterSync", "duplicate")]
    public void The_page_of_a_counterexample_marks_the_wrong_event(string scope, string bug, string mark)
    {
        var explained = Explained.Of(Explained.FindCounterexample(scope, bug).Schedule);
        var watch = Assert.Single(explained.Store.Watches);

        var marks = watch.Expected.Where(one => one.IsBroken).Select(one => one.Mark)
            .Concat(watch.Delivered.Where(one => one.IsBroken).Select(one => one.Mark));
        Assert.Contains(mark, marks);
        Assert.NotEmpty(explained.Store.Revisions);
        Assert.NotEmpty(explained.Data.Bounds);
    }

    [Fact]
    public void A_cycle_in_a_Raft_scope_is_reported_with_the_guarantee_of_Raft() => Assert.Contains(
        RaftLaw.Convergence.Guarantee,
        Explained.FindCounterexample("raft-crash", "AckUnsynced").Report,
        StringComparison.Ordinal);

    [Fact]
    public void Each_message_of_a_counterexample_arrives_as_it_was_sent()
    {
        var moments = Explained.Of(Explained.FindCounterexample("watch-cursor", "ResumeFromNow").Schedule).Data.Moments;
        var arrivals = moments.Where(one => one.Text.StartsWith("receives ", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(arrivals);
        Assert.All(arrivals, one => Assert.Equal($"sends {one.Text["receives ".Length..]}", moments[one.Source].Text));
    }

    private static void AssertReplays((Schedule Schedule, string Report) failure)
    {
        var replayed = ReplayResult.Of(Schedule.Read(failure.Schedule.Write()), maxExecutions: 0);

        Assert.Equal(ReplayResultKind.Exact, replayed.Kind);
        Assert.Empty(replayed.Report.RepeatWithoutMutant().Findings);
        Explained.WithCheckedSteps(failure.Schedule);
    }
}
