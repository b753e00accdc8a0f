using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Passes a recorded watch to the model's <see cref="WatchChecker"/>, with the certified order as the store. Stops at
/// the first violation, because later ones usually follow from it.
/// </summary>
internal static class WatchLaws
{
    /// <summary>Returns the first violation of a watch; null when there is none.</summary>
    /// <param name="watch">The watch.</param>
    /// <param name="history">The history that the watch belongs to.</param>
    /// <param name="order">The order of the writes; null if it is undecided.</param>
    /// <param name="bounds">The compaction bounds of the same history.</param>
    /// <param name="returnedRevision">The largest revision that had been returned when the watch was requested.</param>
    /// <param name="options">How strictly to check.</param>
    public static Violation? Check(
        WatchRecord watch,
        ExecutionHistory history,
        CertifiedOrder? order,
        CompactionBounds bounds,
        long returnedRevision,
        OracleOptions options)
    {
        // The member that serves a watch may lag behind the member that has responded to earlier calls.
        var checker = options.SingleMember
            ? new WatchChecker(watch.Request, returnedRevision, bounds.AtLeast(watch.Invoked))
            : new WatchChecker(watch.Request);
        var store = order is null
            ? RecordedStore.SeenBy(watch, returnedRevision, bounds)
            : RecordedStore.Of(order, bounds);
        var hasEnded = false;
        WatchItem? current = null;
        try
        {
            foreach (var item in watch.Items)
            {
                current = item;
                if (hasEnded)
                {
                    throw checker.Violation(WatchRule.Ordered, "delivered something after it had ended");
                }

                if (ResponseOf(item, watch.Request) is { } response)
                {
                    checker = checker.Check(response, store with { Seq = item.Seq });
                }

                hasEnded = item is WatchCompacted or WatchCanceled or WatchClosed;
            }

            current = null;
            if (history.Converged && watch.IsLive && watch.Request.StartRevision >= 0)
            {
                _ = checker.IsStarted
                    ? checker.Idle(store with { Revision = history.FinalRevision ?? store.Revision })
                    : throw checker.Violation(WatchRule.Convergence, "was never created");
            }

            return null;
        }
        catch (WatchViolationException violation)
        {
            return Describe(violation, watch, current, history, order);
        }
    }

    /// <summary>Returns the violation of a snapshot that a watch has delivered; null if there is none.</summary>
    public static Violation? Check(SnapshotRecord snapshot, RecordedStore store)
    {
        try
        {
            // The read may be the only witness of a write whose outcome is unknown.
            new WatchChecker(new WatchRequest(snapshot.Range) { NoPut = snapshot.IsHidden }).Replace(
                new WatchResponse.Snapshot(snapshot.Revision, snapshot.Kvs),
                store with { Revision = Math.Max(store.Revision, snapshot.Revision) },
                snapshot.IsNewest);
            return null;
        }
        catch (WatchViolationException violation)
        {
            return new Violation(Law.Of(violation), $"Watch {snapshot.Watch} of {snapshot.Range} {violation.Problem}.")
            {
                Watch = snapshot.Watch,
                Revision = snapshot.Revision,
                Seq = snapshot.Seq,
            };
        }
    }

    /// <remarks>A server that accepts a negative start revision doesn't say where the watch starts.</remarks>
    private static WatchResponse? ResponseOf(WatchItem item, WatchRequest request) => item switch
    {
        WatchCreated created when request.StartRevision >= 0 => new WatchResponse.Created(created.HeaderRevision),
        WatchEvents events => new WatchResponse.Events(events.HeaderRevision, events.Events),
        WatchProgress progress => new WatchResponse.Progress(progress.HeaderRevision),
        WatchCompacted compacted => new WatchResponse.Compacted(compacted.CompactRevision),
        WatchCanceled canceled => new WatchResponse.Canceled(Revision: 0, canceled.Reason),
        _ => null,
    };

    /// <summary>Adds what only the whole history shows: later events, reconnects, faults and the writers.</summary>
    private static Violation Describe(
        WatchViolationException violation,
        WatchRecord watch,
        WatchItem? item,
        ExecutionHistory history,
        CertifiedOrder? order)
    {
        var (law, problem, missing) = (Law.Of(violation), violation.Problem, violation.Missing);
        if (violation.Unexpected is { } early)
        {
            var later = watch.Items.OfType<WatchEvents>().Where(one => one.Seq > item?.Seq);
            if (missing is [var first, ..] && later.Any(one => one.Events.Any(first.IsSameChange)))
            {
                (law, problem, missing) = (Law.Ordered, $"delivered {early} before {first}", []);
            }

            var hasResumed = watch.Items.Any(one => one is WatchReconnected && one.Seq < item?.Seq);
            law = hasResumed && (law == Law.Unique || law == Law.Ordered || law == Law.Reliable) ? Law.Resumable : law;
        }

        var healing = law == Law.Convergence && history.Faults.Count > 0 ? ", though all faults were healed" : "";
        return new Violation(law, $"{watch} {problem}{healing}.")
        {
            Watch = watch.Id,
            Revision = violation.Revision,
            Seq = item?.Seq,
            Operations = [.. missing.Select(one => order?.Writer(one.Revision) ?? -1).Where(static one => one >= 0)],
        };
    }
}
