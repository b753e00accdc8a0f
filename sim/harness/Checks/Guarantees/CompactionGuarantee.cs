using Vigil.Model;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>
/// A watch or a read gets the compaction error exactly when it needs a revision that was compacted. It never skips the
/// missing history silently, and it never gets the error while that history still exists.
/// </summary>
internal sealed class CompactionGuarantee : Guarantee
{
    /// <inheritdoc/>
    public override Law Law => Law.CompactionError;

    /// <inheritdoc/>
    public override bool FollowsFromModel => true;

    /// <inheritdoc/>
    public override IReadOnlyList<Share> Shares { get; } =
    [
        new("a watch was compacted", static history => history.HasCompactedWatch, Percent: 40),
        new("a read was compacted", static history => history.HasCompactedRead, Percent: 20),
    ];

    /// <summary>
    /// A compaction removes the revisions below its revision. It takes effect between its request and its response.
    /// </summary>
    public override IEnumerable<string> Check(ExecutionHistory history, bool hasOneMember)
    {
        List<(Operation Call, long Revision)> compactions =
        [
            .. from call in history.Operations
               where call is { Request: CompactRequest, Outcome.Error: null }
               select (call, ((CompactRequest)call.Request).Revision),
        ];
        foreach (var watch in history.Watches)
        {
            var start = watch.Request.StartRevision;
            var delivered = watch.Items.OfType<WatchEvents>().LastOrDefault()?.Events[^1].Revision;
            var error = watch.Items.OfType<WatchCompacted>().FirstOrDefault();
            var missedError = delivered is not null || (watch.IsLive && history.Converged);

            // A shared watch may have received the events before the compaction.
            if (start > 0 && missedError && !watch.Request.MayShare
                && Acknowledged(start, before: watch.Invoked).Any(call => hasOneMember || HasApplied(watch, call)))
            {
                yield return $"{watch} began at a compacted revision, but did not get the error at once.";
            }

            if (error is not null && !compactions.Exists(compaction => compaction.Revision == error.CompactRevision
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
            from compaction in compactions
            where compaction.Revision > revision && compaction.Call.Outcome.IsOk && compaction.Call.Returned < before
            select compaction.Call;

        bool MayBeCompacted(long revision, long before) =>
            compactions.Exists(compaction => compaction.Revision > revision && compaction.Call.Invoked < before);
    }

    /// <inheritdoc/>
    protected override Workload Generate(ChoiceStream choices) => WorkloadProfiles.CompactionErrors.Draw(choices);

    /// <summary>
    /// Watches are not linearizable: a member that lags may still have the history, and the oracle then checks that it
    /// delivers all of it. A member has certainly applied a compaction once it reports a later revision, which says
    /// nothing about the next member if the watch reconnects.
    /// </summary>
    private static bool HasApplied(WatchRecord watch, Operation compaction) =>
        watch.Items.OfType<WatchCreated>().FirstOrDefault() is { } created
        && created.HeaderRevision > compaction.Outcome.Response?.Revision
        && !watch.Items.OfType<WatchReconnected>().Any(resumed => resumed.Seq > created.Seq);
}
