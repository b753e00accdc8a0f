// A watch delivers every change to its keys exactly once, in revision order, and never splits a revision.
// This holds however often its connection breaks, its server restarts, or its consumer falls behind.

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
public sealed class GapFreeWatches : GuaranteeTests
{
    /// <summary>
    /// Every revision changes a key, so a watch of all keys must deliver each, from its start to the store's last. The
    /// oracle checks narrower watches, the events themselves, and the reason why a watch ended.
    /// </summary>
    [Description("A watch delivers every change to its keys exactly once, in revision order.")]
    private static IEnumerable<string> CheckGapFree(ExecutionHistory history)
    {
        var keys = history.Operations.SelectMany(call => KeysPutBy(call.Request)).ToHashSet();
        foreach (var watch in history.Watches.Where(watch => WantsAllChanges(watch.Request, keys)))
        {
            // Revision 1 is the empty store.
            var next = watch.Request.StartRevision > 0
                ? Math.Max(2, watch.Request.StartRevision)
                : watch.Items.OfType<WatchCreated>().FirstOrDefault()?.HeaderRevision + 1;
            foreach (var response in watch.Items.OfType<WatchEvents>())
            {
                foreach (var revision in response.Events.Select(change => change.Revision).Distinct())
                {
                    if (revision != next)
                    {
                        var problem = revision > next ? "has a gap" : "repeats itself";
                        yield return $"{watch} {problem}: it delivered revision {revision} instead of {next}.";
                    }

                    next = revision + 1;
                }
            }

            if (watch.IsLive && next <= history.FinalRevision)
            {
                yield return $"{watch} has a gap: it never delivered revision {next}.";
            }
        }
    }

    private static bool WantsAllChanges(WatchRequest watch, IEnumerable<Blob> keys) =>
        keys.All(key => watch.Wants(ChangeType.Put, key) && watch.Wants(ChangeType.Delete, key));

    private static IEnumerable<Blob> KeysPutBy(Request request) => request switch
    {
        PutRequest put => [put.Key],
        TxnRequest txn => txn.Success.Concat(txn.Failure).SelectMany(KeysPutBy),
        _ => [],
    };

    private protected override Property Holds(Executions executions) => executions
        .Pass(CheckGapFree)
        .Classify(executions.Reached(CoveragePoint.EventsAfterResume), "a watch resumed", atLeastPercent: 50);

    private protected override Property HoldsOnThreeMembers(Executions executions) => executions
        .Pass(CheckGapFree)
        .Classify(executions.Any(ThreeMembers.WatchSpannedElection), "a watch spanned an election", atLeastPercent: 60)
        .Classify(executions.Any(ThreeMembers.WatchChangedMember), "a watch changed its member", atLeastPercent: 70);

    private protected override Workload Generate(ChoiceStream choices) =>
        new WorkloadRandom(choices).Chance("repeated reconnects", 60)
            ? WorkloadProfiles.Reconnects.Draw(choices)
            : WorkloadProfiles.GapFreeWatches.Draw(choices);

    private protected override StepWeights Weights => new(Requests: 1, Watches: 4, Compactions: 1);

    /// <summary>A consumer gets every event of the store's present history, or is told to start again.</summary>
    [Fact]
    public void Across_restores_replaced_directories_and_crash_loops() =>
        SuiteCatalog.Histories.Check(150, "Gaps").MustReach(HistoryTest.StartedAgain, perExecution: 0.15);

    [SeededProperty(MaxTest = 40)]
    public Property With_many_streams() => SequentialProperties.WithManyStreams();

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_client_that_resumes_from_now() =>
        SeededBug.MustBeCaughtAsync("ResumeFromNow", Under_Coyote, nameof(CheckGapFree), maxSteps: 6);

    [Fact]
    [Trait("Category", "Long")]
    public Task Catches_a_failover_that_leaves_a_gap() =>
        SeededBug.MustBeCaughtAsync("ResumeFromNow", On_three_members, nameof(CheckGapFree), maxSteps: 12);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_an_embedded_watch_that_starts_late() => SeededBug.MustBeCaughtAsync(
        "StartAtEnumeration", Embedded_in_memory, nameof(CheckGapFree), maxSteps: 6);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_large_buffer_that_reorders_events() => SeededBug.MustBeCaughtAsync(
        "GrowWrappedRing", In_large_cases, SequentialProperties.CheckName, maxSteps: 12);
}
