// All writes take effect in one order, which is the order of their revisions. A request that starts after another
// request has ended comes later in that order. A read shows exactly the writes up to its revision.

using System.ComponentModel;
using FsCheck;
using Vigil.Model;
using Vigil.Properties.Sequential;
using Vigil.Properties.Support;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Properties;

/// <summary>Checks the guarantee in each test of <see cref="GuaranteeTests"/>.</summary>
public sealed class LinearizableRevisions : GuaranteeTests
{
    /// <summary>
    /// Compares the answered calls in pairs. The oracle goes further: it looks for one order of all calls, answered or
    /// not, in which the reference model gives the same answers.
    /// </summary>
    [Description("All writes take effect in the order of their revisions, and reads agree with that order.")]
    private static IEnumerable<string> CheckLinearizable(ExecutionHistory history)
    {
        var calls = history.Operations
            .Where(call => call is { Outcome.IsOk: true, Request: KvRequest } && !MayBeStale(call.Request))
            .ToList();
        foreach (var (a, b) in from a in calls from b in calls where a != b select (a, b))
        {
            var (first, second) = (RevisionOf(a), RevisionOf(b));
            if (a.Returned < b.Invoked && (second < first || (second == first && b.Request is PutRequest)))
            {
                yield return $"{b} began after {a} had ended, but is not ordered after it.";
            }

            if (a.Request is PutRequest && b.Request is PutRequest && first == second)
            {
                yield return $"{a} and {b} share a revision.";
            }

            // A read at the revision of a put shows that put.
            if (a.Request is PutRequest { IgnoreValue: false } put
                && b is { Request: RangeRequest get, Outcome.Response: RangeResponse read } && ReadsWholeRange(get)
                && first == (get.Revision > 0 ? get.Revision : second) && get.Range.Contains(put.Key)
                && !read.Kvs.Any(kv => kv.Key == put.Key && kv.Value == put.Value))
            {
                yield return $"{b} does not show {a}.";
            }
        }
    }

    /// <summary>As in etcd, a serializable read waives the guarantee.</summary>
    private static bool MayBeStale(Request request) => request is RangeRequest { Serializable: true };

    private static bool ReadsWholeRange(RangeRequest get) => get with { Revision = 0 } == new RangeRequest(get.Range);

    private static bool PutsOverlap(ExecutionHistory history)
    {
        var puts = history.Operations.Where(call => call is { Request: PutRequest, Outcome.IsOk: true }).ToList();
        return puts.Zip(puts.Skip(1)).Any(pair => pair.Second.Invoked < pair.First.Returned);
    }

    private static long? RevisionOf(Operation call) => call.Outcome.Response?.Revision;

    private protected override Property Holds(Executions executions) => executions
        .Pass(CheckLinearizable)
        .Classify(executions.Any(PutsOverlap), "puts overlapped", atLeastPercent: 50)
        .Classify(executions.Reached(CoveragePoint.UnknownOutcome), "a response was lost", atLeastPercent: 25);

    private protected override Property HoldsOnThreeMembers(Executions executions) => executions
        .Pass(CheckLinearizable)
        .Classify(executions.Any(PutsOverlap), "puts overlapped", atLeastPercent: 10)
        .Classify(executions.Reached(CoveragePoint.UnknownOutcome), "a response was lost", atLeastPercent: 25);

    private protected override Workload Generate(ChoiceStream choices)
    {
        var workload = WorkloadProfiles.LinearizableRevisions.Draw(choices);
        var racing = workload.Clients.Select(client => new ClientScript([new PutStep(0, true), .. client.Steps]));
        var startsWithRace = new WorkloadRandom(choices).Chance("racing puts", 60);
        return startsWithRace ? workload with { Clients = [.. racing] } : workload;
    }

    private protected override StepWeights Weights => new(Requests: 6, Watches: 1, Compactions: 2);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_read_of_the_revision_before() =>
        SeededBug.MustBeCaughtAsync("StaleRange", Under_Coyote, nameof(CheckLinearizable), maxSteps: 3);

    [Fact]
    [Trait("Category", "Slow")]
    public Task Catches_a_write_that_bypasses_the_WAL() => SeededBug.MustBeCaughtAsync(
        "BypassWal", Embedded_on_disk, nameof(CheckLinearizable), maxSteps: 6);

    [Fact]
    [Trait("Category", "Long")]
    public Task Catches_a_member_that_serves_stale_reads() => SeededBug.MustBeCaughtAsync(
        "ReadWithoutIndex", On_three_members_in_a_long_search, nameof(CheckLinearizable), maxSteps: 12);
}
