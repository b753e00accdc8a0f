using Vigil.Model;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// All writes take effect in one order, which is the order of their revisions. A request that starts after another
/// request has ended comes later in that order. A read shows exactly the writes up to its revision.
/// </summary>
internal sealed class LinearizableGuarantee : Guarantee
{
    /// <inheritdoc/>
    public override Law Law => Law.LinearizableRevisions;

    /// <inheritdoc/>
    public override bool FollowsFromModel => true;

    /// <inheritdoc/>
    public override IReadOnlyList<Share> Shares { get; } =
    [
        new("puts overlapped", static history => history.HasOverlappingPuts, Percent: 50),
        new("a response was lost", static history => history.HasLostResponse, Percent: 25),
    ];

    /// <summary>
    /// Compares the answered calls. The oracle goes further: it looks for one order of all calls, answered or not, in
    /// which the reference model gives the same answers.
    /// </summary>
    public override IEnumerable<string> Check(ExecutionHistory history, bool hasOneMember)
    {
        // As in etcd, a serializable read waives the guarantee.
        var calls = history.Operations
            .Where(call => call is { Outcome.IsOk: true, Request: KvRequest } && !MayBeStale(call.Request))
            .ToList();
        var puts = calls.Where(call => call.Request is PutRequest).ToLookup(RevisionOf);
        var ended = new Queue<Operation>(calls.OrderBy(call => call.Returned));
        Operation? newest = null;
        foreach (var call in calls)
        {
            while (ended.TryPeek(out var earlier) && earlier.Returned < call.Invoked)
            {
                newest = RevisionOf(ended.Dequeue()) > RevisionOf(newest) ? earlier : newest;
            }

            if (RevisionOf(call) < RevisionOf(newest) + (call.Request is PutRequest ? 1 : 0))
            {
                yield return $"{call} began after {newest} had ended, but is not ordered after it.";
            }

            if (call.Request is PutRequest && puts[RevisionOf(call)].First() is var first && first != call)
            {
                yield return $"{first} and {call} share a revision.";
            }

            // A read at the revision of a put shows that put.
            if (call is { Request: RangeRequest get, Outcome.Response: RangeResponse read } && ReadsWholeRange(get)
                && puts[get.Revision > 0 ? get.Revision : read.Revision].FirstOrDefault() is { } write
                && write.Request is PutRequest { IgnoreValue: false } put
                && get.Range.Contains(put.Key) && !read.Kvs.Any(kv => kv.Key == put.Key && kv.Value == put.Value))
            {
                yield return $"{call} does not show {write}.";
            }
        }
    }

    /// <inheritdoc/>
    protected override Workload Generate(ChoiceStream choices)
    {
        var workload = WorkloadProfiles.LinearizableRevisions.Draw(choices);
        var racing = workload.Clients.Select(client => new ClientScript([new PutStep(0, true), .. client.Steps]));
        var startsWithRace = new WorkloadRandom(choices).Chance("racing puts", 60);
        return startsWithRace ? workload with { Clients = [.. racing] } : workload;
    }

    private static bool MayBeStale(Request request) => request switch
    {
        RangeRequest get => get.Serializable,
        TxnRequest txn => txn.Success.Concat(txn.Failure).All(MayBeStale),
        _ => false,
    };

    private static bool ReadsWholeRange(RangeRequest get) => get with { Revision = 0 } == new RangeRequest(get.Range);

    private static long RevisionOf(Operation? call) => call?.Outcome.Response?.Revision ?? 0;
}
