using Vigil.Sim.Audit.Rounds;

namespace Vigil.Interop.Soak;

/// <summary>The result of a run.</summary>
/// <param name="Round">The history and its verdict.</param>
/// <param name="Faults">The faults that were injected.</param>
/// <param name="Worked">How long the clients worked.</param>
/// <param name="Logs">The paths of the members' logs.</param>
internal sealed record SoakResult(RoundResult Round, FaultInjector Faults, TimeSpan Worked, IReadOnlyList<string> Logs)
{
    /// <summary>See <see cref="Losses.Count"/>.</summary>
    public int? LostPuts { get; } = Losses.Count(Round.History);

    /// <summary>Whether everything is correct.</summary>
    public bool Holds => Round.Holds && !Round.Verdict.IsUndecided && LostPuts is null or 0;

    /// <summary>The verdict in a few words.</summary>
    public string Word => Round.Violations.Count > 0 ? $"BROKEN: {Round.Violations[0].Law}"
        : LostPuts > 0 ? "BROKEN: acknowledged puts are gone"
        : Round.Complaints.Count > 0 ? "FAILED"
        : Round.Verdict.IsUndecided ? "undecided" : "all properties passed";
}
