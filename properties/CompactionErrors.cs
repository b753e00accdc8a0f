// A watch or a read gets the compaction error exactly when it needs a revision that was compacted.
// It never skips the missing history silently, and it never gets the error while that history still exists.

using System.ComponentModel;
using FsCheck;
using Vigil.Model;
using Vigil.Properties.Sequential;
using Vigil.Properties.Support;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties;

/// <summary>Checks the guarantee in each test of <see cref="GuaranteeTests"/>.</summary>
public sealed class CompactionErrors : GuaranteeTests
{
    [Description("A watch or a read gets the compaction error exactly when it needs a compacted revision.")]
    private static IEnumerable<string> CheckCompactionErrors(ExecutionHistory history) =>
        Check(history, isAppliedFor: static (_, _) => true);

    /// <summary>
    /// Watches are not linearizable: a member that lags may still have the history, and the oracle then checks that it
    /// delivers all of it. A member has certainly applied a compaction once it reports a later revision,
    /// which says nothing about the next member if the watch reconnects.
    /// </summary>
    [Description("A watch or a read gets the compaction error exactly when it needs a compacted revision.")]
    private static IEnumerable<string> CheckOnCluster(ExecutionHistory history) =>
        Check(history, isAppliedFor: static (watch, compaction) =>
            watch.Items.OfType<WatchCreated>().FirstOrDefault() is { } created
            && created.HeaderRevision > compaction.Outcome.Response?.Revision
            && !watch.Items.OfType<WatchReconnected>().Any(resumed => resumed.Seq > created.Seq));

    /// <summary>
    /// A compaction removes the revisions below its revision. It takes effect between its request and its response.
    /// </summary>
    /// <param name="history">The history to check.</param>
    /// <param name="isAppliedFor">Whether a watch's server has applied a compaction that was acknowledged.</param>
    private static IEnumerable<string> Check(ExecutionHistory history, Func<WatchRecord, Operation, bool> isAppliedFor)
    {
        foreach (var watch in history.Watches)
        {
            var start = watch.Request.StartRevision;
            var delivered = watch.Items.OfType<WatchEvents>().LastOrDefault()?.Events[^1].Revision;
            var error = watch.Items.OfType<WatchCompacted>().FirstOrDefault();
            var isCompacted = Acknowledged(start, before: watch.Invoked).Any(call => isAppliedFor(watch, call));
            var missedError = delivered is not null || watch.IsLive;

            // A shared watch may have received the events before the compaction.
            if (start > 0 && isCompacted && missedError && !watch.Request.MayShare)
            {
                yield return $"{watch} began at a compacted revision, but did not get the error at once.";
            }

            if (error is not null && !Compactions().Any(compaction => compaction.Revision == error.CompactRevision
                && compaction.Revision > (delivered + 1 ?? start) && compaction.Call.Invoked < error.Seq))
            {
                yield return $"{watch} reported compaction {error.CompactRevision}, "
                    + "which removed no revision that it needed.";
            }
        }

        foreach (var call in history.Operations)
        {
            if (call.Request is RangeRequest { Revision: > 0 and var revision } read && (call.Outcome.IsOk
                ? !read.Serializable && Acknowledged(revision, before: call.Invoked).Any()
                : call.Outcome.Error == ModelError.Compacted && !MayBeCompacted(revision, before: call.Returned)))
            {
                yield return $"{call} contradicts the compactions before it.";
            }
        }

        IEnumerable<Operation> Acknowledged(long revision, long before) =>
            from compaction in Compactions()
            where compaction.Revision > revision && compaction.Call.Outcome.IsOk && compaction.Call.Returned < before
            select compaction.Call;

        bool MayBeCompacted(long revision, long before) =>
            Compactions().Any(compaction => compaction.Revision > revision && compaction.Call.Invoked < before);

        IEnumerable<(Operation Call, long Revision)> Compactions() =>
            from call in history.Operations
            where call is { Request: CompactRequest, Outcome.Error: null }
            select (call, ((CompactRequest)call.Request).Revision);
    }

    private protected override Property Holds(Executions executions) => executions
        .Pass(CheckCompactionErrors)
        .Classify(executions.Reached(CoveragePoint.WatchCompacted), "a watch was compacted", atLeastPercent: 40)
        .Classify(executions.Reached(CoveragePoint.CompactedRead), "a read was compacted", atLeastPercent: 20);

    private protected override Property HoldsOnThreeMembers(Executions executions) => executions
        .Pass(CheckOnCluster)
        .Classify(executions.Reached(CoveragePoint.WatchCompacted), "a watch was compacted", atLeastPercent: 30)
        .Classify(executions.Reached(CoveragePoint.CompactedRead), "a read was compacted", atLeastPercent: 10)
        .Classify(executions.Any(ThreeMembers.WatchSpannedElection), "a watch spanned an election", atLeastPercent: 45)
        .Classify(executions.Any(ThreeMembers.WatchChangedMember), "a watch changed its member", atLeastPercent: 40);

    private protected override Workload Generate(ChoiceStream choices) =>
        WorkloadProfiles.CompactionErrors.Draw(choices);

    private protected override StepWeights Weights => new(Requests: 2, Watches: 2, Compactions: 5);

    /// <summary>A watch or a read is rejected only if its revision was lost or compacted.</summary>
    [Fact]
    public void Across_restores_replaced_directories_and_crash_loops() =>
        SuiteCatalog.Histories.Check(150, "Compactions").MustReach(HistoryTest.Continued, perExecution: 0.05);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_watch_that_skips_compacted_history() =>
        SeededBug.MustBeCaughtAsync("SkipCompacted", Under_Coyote, nameof(CheckCompactionErrors), maxSteps: 6);

    [Fact]
    [Trait("Category", "Long")]
    public Task Catches_a_member_that_skips_compacted_history() =>
        SeededBug.MustBeCaughtAsync("SkipCompacted", On_three_members, nameof(CheckOnCluster), maxSteps: 12);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_an_embedded_watch_that_skips_compacted_history() => SeededBug.MustBeCaughtAsync(
        "SkipCompacted", Embedded_in_memory, nameof(CheckCompactionErrors), maxSteps: 6);
}
