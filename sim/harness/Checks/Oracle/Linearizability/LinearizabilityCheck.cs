using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>
/// Decides whether the history is linearizable: whether some order of the operations explains all responses, with
/// writes ordered by revision, reads between them, and real time respected.
/// </summary>
/// <remarks>
/// The check is near-linear, because the store returns revisions and thereby the order. Only the unknown writes have
/// to be assigned to unclaimed revisions by search. Watches help with that as far as they can be trusted.
/// </remarks>
internal sealed class LinearizabilityCheck
{
    private readonly ExecutionHistory _history;
    private readonly OracleOptions _options;
    private readonly LeaseLeniency _leniency;

    private LinearizabilityCheck(ExecutionHistory history, OracleOptions options, LeaseLeniency leniency)
    {
        _leniency = leniency;
        _history = history;
        _options = options;
    }

    /// <summary>Checks one history.</summary>
    public static Certificate Run(ExecutionHistory history, OracleOptions options)
    {
        var certificate = new LinearizabilityCheck(history, options, LeaseLeniency.None).Run();
        if (certificate.Violation is not { } violation || !LeaseLaw.HasLeases(history.Operations))
        {
            return certificate;
        }

        // If there is an order when leases may end early or leave keys behind, then that is the violation.
        var early = new LinearizabilityCheck(history, options, LeaseLeniency.EndsEarly).Run();
        if (early.Order is { } order)
        {
            var ended = LeaseLaw.EarlyEnd(history, order) ?? violation with { Law = Law.LeaseKept };
            return certificate with { Violation = ended };
        }

        var leaving = new LinearizabilityCheck(history, options, LeaseLeniency.LeavesKeys).Run();
        return leaving.Order is null
            ? certificate
            : certificate with { Violation = violation with { Law = Law.LeaseEnds } };
    }

    private Certificate Run()
    {
        var believed = new List<WatchRecord>(_history.Watches.Count);
        foreach (var watch in _history.Watches)
        {
            if (WatchEvidence.IsAscending(watch))
            {
                believed.Add(watch);
            }
        }

        var certificate = Try(believed);
        if (certificate.Order is not null || believed.Count == 0)
        {
            return certificate;
        }

        // Either the store or a watch is wrong; a check without watches tells which.
        var alone = Try([]);
        return alone.Order is null ? alone : WithoutContradictions(believed, alone, certificate.Violation);
    }

    /// <summary>Adds the watches one by one and drops those that contradict the rest.</summary>
    private Certificate WithoutContradictions(List<WatchRecord> watches, Certificate best, Violation? doubt)
    {
        var believed = new List<WatchRecord>();
        var dropped = new List<int>();
        foreach (var watch in watches)
        {
            believed.Add(watch);
            var certificate = Try(believed);
            if (certificate.Order is not null)
            {
                best = certificate;
                continue;
            }

            believed.RemoveAt(believed.Count - 1);
            dropped.Add(watch.Id);
        }

        return best with { Doubt = doubt, DoubtedWatches = dropped };
    }

    private Certificate Try(List<WatchRecord> watches)
    {
        var seen = _history.FinalRevision ?? 0;
        foreach (var watch in watches)
        {
            seen = Math.Max(seen, WatchEvidence.LargestRevision(watch));
        }

        var mayEndEarly = _leniency == LeaseLeniency.EndsEarly;
        if (RevisionSweep.Run(_history, seen, watches, mayEndEarly, out var sweep) is { } violation)
        {
            return new Certificate { Violation = violation, UnknownWrites = sweep.UnknownWrites };
        }

        if (_history.FinalRevision is { } final && sweep.LastRevision > final)
        {
            var text = $"Revision {sweep.LastRevision} was observed, but in the end the store was at {final}.";
            return new Certificate
            {
                Violation = new Violation(Law.LinearizableRevisions, text) { Revision = final },
                UnknownWrites = sweep.UnknownWrites,
            };
        }

        var converged = _history.Converged ? _history.FinalRevision ?? 0 : 0;
        var evidence = sweep.Holes > 0 ? new WatchEvidence(watches, converged) : null;
        var run = new ModelRun(
            _history.Operations,
            sweep,
            evidence,
            _history.FinalRevision is not null,
            _options.MaxSearchSteps,
            mayLeaveKeys: _leniency == LeaseLeniency.LeavesKeys);
        var failure = run.Run();
        return new Certificate
        {
            Violation = failure is null ? null : Describe(failure),
            IsUndecided = run.IsUndecided,
            Order = failure is null && !run.IsUndecided ? run.Order() : null,
            UnknownWrites = sweep.UnknownWrites,
            Applied = run.Applied,
            SearchSteps = run.SearchSteps,
        };
    }

    private Violation Describe(ModelRunFailure failure)
    {
        if (failure.Operation < 0)
        {
            var reason = failure.Reason ?? $"Revision {failure.Revision} can't be explained.";
            return new Violation(Law.LinearizableRevisions, reason) { Revision = failure.Revision };
        }

        var operation = _history.Operations[failure.Operation];
        var text = failure.Reason;
        if (text is null && failure.Expected is { } expected && operation.Outcome.Response is { } actual)
        {
            text = $"{operation} returned \"{ResponseText.Of(actual)}\", but according to the order of writes, "
                + $"the correct response at revision {failure.Revision} is \"{ResponseText.Of(expected)}\".";
            if (expected.GetType() == actual.GetType()
                && Difference.Of(expected with { Revision = actual.Revision }, actual) is { } difference)
            {
                text += $" The first difference: {difference}.";
            }
        }

        return new Violation(Law.LinearizableRevisions, text ?? $"{operation} can't be explained.")
        {
            Operations = [operation.Id],
            Revision = failure.Revision,
            Seq = operation.Returned == long.MaxValue ? null : operation.Returned,
        };
    }
}
