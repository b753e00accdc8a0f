using Vigil.Model;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// A watch delivers every change to its keys exactly once, in revision order, and never splits a revision. This holds
/// however often its connection breaks, its server restarts, or its consumer falls behind.
/// </summary>
internal sealed class GapFreeGuarantee : Guarantee
{
    /// <inheritdoc/>
    public override Law Law => Law.Reliable;

    /// <inheritdoc/>
    public override bool FollowsFromModel => true;

    /// <inheritdoc/>
    public override IReadOnlyList<Share> Shares { get; } =
        [new("a watch resumed", static history => history.HasResumedWatch, Percent: 50)];

    /// <summary>
    /// Every revision changes a key, so a watch of all keys must deliver each, from its start to the store's last. The
    /// oracle checks narrower watches, stores that skip revisions, the events themselves, and why a watch ended.
    /// </summary>
    public override IEnumerable<string> Check(ExecutionHistory history, bool hasOneMember)
    {
        var keys = history.Operations.SelectMany(call => KeysPutBy(call.Request)).ToHashSet();
        var watches = history.MaxSkippedRevisions == 0 ? history.Watches : [];
        foreach (var watch in watches.Where(watch => WantsAllChanges(watch.Request, keys)))
        {
            // Revision 1 is the empty store.
            var next = watch.Request.StartRevision > 0
                ? Math.Max(2, watch.Request.StartRevision)
                : watch.Items.OfType<WatchCreated>().FirstOrDefault()?.HeaderRevision + 1;
            foreach (var response in watch.Items.OfType<WatchEvents>())
            {
                foreach (var revision in response.Events.Select(change => change.Revision).Distinct())
                {
                    if (next is not null && revision != next)
                    {
                        var problem = revision > next ? "has a gap" : "repeats itself";
                        yield return $"{watch} {problem}: it delivered revision {revision} instead of {next}.";
                    }

                    next = revision + 1;
                }
            }

            if (history.Converged && watch.IsLive && next <= history.FinalRevision)
            {
                yield return $"{watch} has a gap: it never delivered revision {next}.";
            }
        }
    }

    /// <inheritdoc/>
    protected override Workload Generate(ChoiceStream choices) =>
        new WorkloadRandom(choices).Chance("repeated reconnects", 60)
            ? WorkloadProfiles.Reconnects.Draw(choices)
            : WorkloadProfiles.GapFreeWatches.Draw(choices);

    private static bool WantsAllChanges(WatchRequest watch, IEnumerable<Blob> keys) => watch.StartRevision >= 0
        && keys.All(key => watch.Wants(ChangeType.Put, key) && watch.Wants(ChangeType.Delete, key));

    private static IEnumerable<Blob> KeysPutBy(Request request) => request switch
    {
        PutRequest put => [put.Key],
        TxnRequest txn => txn.Success.Concat(txn.Failure).SelectMany(KeysPutBy),
        _ => [],
    };
}
