using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;

namespace Vigil.Interop.Soak;

/// <summary>The result of a run.</summary>
internal sealed record SoakResult
{
    public required SoakOptions Options { get; init; }

    public required ExecutionHistory History { get; init; }

    public required Verdict Verdict { get; init; }

    /// <summary>All violations of laws.</summary>
    public required IReadOnlyList<Violation> Violations { get; init; }

    /// <summary>Other problems, such as a member that ended or a cluster that didn't recover.</summary>
    public required IReadOnlyList<string> Complaints { get; init; }

    public required int Rounds { get; init; }

    public required int Kills { get; init; }

    public required IReadOnlyList<(Strike Strike, TimeSpan Downtime)> Struck { get; init; }

    public required IReadOnlyList<TimeSpan> Starts { get; init; }

    /// <summary>See <see cref="Losses.Count"/>.</summary>
    public required int? Losses { get; init; }

    public required TimeSpan Worked { get; init; }

    public required TimeSpan Judged { get; init; }

    public required IReadOnlyList<string> Logs { get; init; }

    /// <summary>Whether everything is correct.</summary>
    public bool Holds => Violations.Count == 0 && Complaints.Count == 0 && !Verdict.IsUndecided && Losses is null or 0;

    /// <summary>The verdict in a few words.</summary>
    public string Word => Violations.Count > 0 ? $"BROKEN: {Violations[0].Law}"
        : Losses > 0 ? "BROKEN: acknowledged puts are gone"
        : Complaints.Count > 0 ? "FAILED"
        : Verdict.IsUndecided ? "undecided" : "all properties passed";
}
