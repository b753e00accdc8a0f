using Vigil.Sim.Engine;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Sweeps;

/// <summary>Estimates of whether a sweep can stop.</summary>
/// <param name="Behaviours">The estimate for executions classified by their happens-before order.</param>
/// <param name="Situations">The estimate for executions classified by the coverage points they reached.</param>
/// <param name="Learns">
/// True when executions were chosen based on previous ones. The estimates assume independence and are then only
/// hints.
/// </param>
/// <param name="FailureChanceMax">
/// The upper bound on the probability that an execution breaks a law, with 95 % confidence; for a strategy that
/// learns, on the mean probability. Null when a law was broken.
/// </param>
/// <param name="Pct">PCT's guarantee; null for other strategies or when a law was broken.</param>
internal sealed record SweepStop(
    CoverageEstimate Behaviours, CoverageEstimate Situations, bool Learns, double? FailureChanceMax, PctPromise? Pct)
{
    /// <summary>Computes the estimates for a sweep.</summary>
    /// <param name="counts">The totals.</param>
    /// <param name="behaviours">How often each behavior occurred.</param>
    /// <param name="situations">How often each situation occurred.</param>
    /// <param name="strategy">The strategy that was used.</param>
    /// <param name="hasFailed">Whether a law was broken.</param>
    public static SweepStop Of(
        SweepCounts counts, SpeciesCounts behaviours, SpeciesCounts situations, Strategy strategy, bool hasFailed)
    {
        var answer = CoverageEstimate.Of(behaviours);
        var depth = hasFailed || counts.Pct.Executions == 0 ? null : Searches.DepthOf(strategy);
        return new SweepStop(
            answer,
            CoverageEstimate.Of(situations),
            !Searches.IsIndependent(strategy),
            hasFailed ? null : answer.FailureChanceMax,
            depth is { } d ? new PctPromise(d, counts.Pct.Promise(d), counts.Pct) : null);
    }
}

/// <summary>PCT's guarantee for a sweep.</summary>
/// <param name="Depth">The bug depth: the number of ordering constraints that a bug needs.</param>
/// <param name="Chance">The minimum probability that a bug of this depth, present in all executions, was found.</param>
/// <param name="Share">The executions that PCT chose.</param>
internal sealed record PctPromise(int Depth, double Chance, PctShare Share);
