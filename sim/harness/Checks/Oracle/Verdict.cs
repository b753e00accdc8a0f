namespace Vigil.Sim.Harness;

/// <summary>The oracle's verdict on one history.</summary>
/// <param name="Violations">The violations found; empty when there were none.</param>
/// <param name="IsUndecided">
/// True when the search for the effects of unknown operations was abandoned at its limit. Laws that depend on the
/// order of writes were then not checked.
/// </param>
/// <param name="LastRevision">The largest revision observed; 0 when no order was found.</param>
/// <param name="UnknownWrites">The number of writes with an unknown outcome.</param>
/// <param name="AppliedUnknownWrites">How many of those created a revision in the order found.</param>
/// <param name="SearchSteps">The number of model steps spent on guesses that were backtracked.</param>
/// <param name="Events">The number of watch events that were checked.</param>
internal sealed record Verdict(
    IReadOnlyList<Violation> Violations,
    bool IsUndecided,
    long LastRevision,
    int UnknownWrites,
    int AppliedUnknownWrites,
    long SearchSteps,
    long Events)
{
    /// <summary>True when no violation was found.</summary>
    public bool Holds => Violations.Count == 0;

    /// <summary>The order of writes that explains every response; null when there is none.</summary>
    internal CertifiedOrder? Order { get; init; }

    /// <summary>Reports an undecided verdict, so that an unchecked history can't pass.</summary>
    internal void RequireDecision(Action<Law, string> fail)
    {
        if (IsUndecided)
        {
            fail(
                Law.LinearizableRevisions,
                $"The oracle found no order for {UnknownWrites} writes with an unknown outcome in {SearchSteps} steps. "
                + "Shrink the workload to get a verdict.");
        }
    }
}
