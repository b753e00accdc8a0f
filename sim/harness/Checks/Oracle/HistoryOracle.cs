namespace Vigil.Sim.Harness;

/// <summary>Judges a client history by the laws of a store with watches. It has no access to the server.</summary>
/// <param name="options">How strictly and how long to check; null for the defaults.</param>
internal sealed class HistoryOracle(OracleOptions? options = null)
{
    private readonly OracleOptions _options = options ?? new OracleOptions();

    /// <summary>Judges one history. Deterministic: equal histories give equal verdicts.</summary>
    public Verdict Judge(ExecutionHistory history)
    {
        ArgumentNullException.ThrowIfNull(history);
        var violations = new List<Violation>();
        var bounds = new CompactionBounds(history.Operations);
        new CompactionLaw(bounds, violations).Check(history.Operations);
        var certificate = LinearizabilityCheck.Run(history, _options);
        if (certificate.Violation is { } violation)
        {
            violations.Add(violation);
        }

        new LeaseLaw(history, violations).Check();
        if (certificate.Order is { } certified)
        {
            new LeaseGrants(history, violations).CheckEnds(certified);
        }

        if (certificate is { Order: { } order, Applied: 0 })
        {
            // If the writer of some revision was guessed, another guess might explain a snapshot, so a mismatch
            // proves nothing.
            var store = RecordedStore.Of(order, bounds);
            violations.AddRange(history.Snapshots.Select(one => WatchLaws.Check(one, store)).OfType<Violation>());
        }

        JudgeWatches(history, certificate, bounds, violations);
        if (violations.Count == 0)
        {
            // After another violation, a guarantee would mostly describe the same fault again.
            violations.AddRange(Guarantee.FindViolations(history, _options.SingleMember));
        }

        return new Verdict(
            violations,
            certificate.IsUndecided,
            certificate.Order?.LastRevision ?? 0,
            certificate.UnknownWrites,
            certificate.Applied,
            certificate.SearchSteps,
            CountEvents(history))
        {
            Order = certificate.Order,
        };
    }

    private void JudgeWatches(
        ExecutionHistory history, Certificate certificate, CompactionBounds bounds, List<Violation> violations)
    {
        var before = violations.Count;
        ReturnedRevisions? returned = null;
        foreach (var watch in history.Watches)
        {
            returned ??= new ReturnedRevisions(history.Operations);
            var violation = WatchLaws.Check(
                watch, history, certificate.Order, bounds, returned.Before(watch.Invoked), _options);
            if (violation is not null)
            {
                violations.Add(violation);
            }
        }

        // A watch contradicted the responses without breaking a watch law, so report the contradiction itself.
        if (violations.Count == before && certificate.Doubt is { } doubt)
        {
            violations.Add(doubt);
        }
    }

    private static long CountEvents(ExecutionHistory history)
    {
        var count = 0L;
        foreach (var watch in history.Watches)
        {
            foreach (var item in watch.Items)
            {
                count += item is WatchEvents events ? events.Events.Count : 0;
            }
        }

        return count;
    }
}
