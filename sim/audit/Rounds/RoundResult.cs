using Vigil.Sim.Harness;

namespace Vigil.Sim.Audit;

/// <summary>The result of a round.</summary>
/// <param name="Story">The story that was run.</param>
/// <param name="History">What clients saw.</param>
/// <param name="Verdict">The oracle's verdict.</param>
/// <param name="Violations">All violations.</param>
/// <param name="Complaints">
/// Failures that no law covers, such as a member that exited or servers that do not respond.
/// </param>
/// <param name="Notes">Oddities that are not violations.</param>
/// <param name="Time">The time from the first step to the verdict.</param>
internal sealed record RoundResult(
    AuditPlan Story,
    ExecutionHistory History,
    Verdict Verdict,
    IReadOnlyList<Violation> Violations,
    IReadOnlyList<string> Complaints,
    IReadOnlyList<string> Notes,
    TimeSpan Time)
{
    /// <summary>Used in place of a law's name for a round that failed without a violation.</summary>
    public const string NoLaw = "Failed";

    /// <summary>The members' logs by file name, if the audit owns the processes.</summary>
    public IReadOnlyDictionary<string, string> Logs { get; init; } = new SortedDictionary<string, string>();

    /// <summary>What the round didn't check, each with the reason.</summary>
    public IReadOnlyCollection<string> LeftOut { get; init; } = [];

    /// <summary>Whether no watch could be served by a member that lags behind.</summary>
    public bool HasFreshWatches { get; init; }

    /// <summary>True when there were no violations or other failures.</summary>
    public bool Holds => Violations.Count == 0 && Complaints.Count == 0;

    /// <summary>
    /// Whether a law was broken, given its name. A missing event may break either of two laws, depending on whether a
    /// later event arrived in time; they count as the same here.
    /// </summary>
    public bool Breaks(string law) => law == NoLaw
        ? Complaints.Count > 0
        : Violations.Any(violation => violation.Law.Name == law
            || (IsMissingEventLaw(law) && IsMissingEventLaw(violation.Law.Name)));

    private static bool IsMissingEventLaw(string law) => law is nameof(Harness.Law.Reliable)
        or nameof(Harness.Law.Convergence);

    /// <summary>The name of the first broken law; empty when there is none.</summary>
    public string Law => Violations.Count > 0 ? Violations[0].Law.Name : Complaints.Count > 0 ? NoLaw : "";
}
