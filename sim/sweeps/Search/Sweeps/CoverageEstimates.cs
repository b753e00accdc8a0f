using Vigil.Sim.Engine;

namespace Vigil.Sim.Sweeps;

/// <summary>The estimates of whether a search can stop, as stored in a merged sweep's file.</summary>
internal sealed record CoverageEstimates(
    CoverageEstimates.KindsPart Behaviours,
    CoverageEstimates.KindsPart Situations,
    bool Learns,
    double? FailureChanceMax,
    PctPromise? Pct)
{
    public static CoverageEstimates Of(SweepStop stop) => new(
        KindsPart.Of(stop.Behaviours), KindsPart.Of(stop.Situations), stop.Learns, stop.FailureChanceMax, stop.Pct);

    /// <summary>
    /// The estimates for one classification of executions. The last two fields are lower bounds on how many more
    /// executions it takes until 99 % of the classes were seen, and until only 1 % of executions are new; omitted
    /// when unknown.
    /// </summary>
    internal sealed record KindsPart(
        int Seen,
        int SeenOnce,
        int SeenTwice,
        double NewChance,
        double TotalMin,
        double? MoreToShare99,
        double? MoreToNew1)
    {
        public static KindsPart Of(CoverageEstimate answer) => new(
            answer.Seen,
            answer.Singletons,
            answer.Doubletons,
            answer.NewChance,
            answer.Total,
            answer.ExecutionsTo(0.99),
            answer.ExecutionsToNewChance(0.01));
    }
}
