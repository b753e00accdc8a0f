namespace Vigil.Sim.Engine;

/// <summary>Estimates from the executions so far whether a search can stop.</summary>
/// <remarks>
/// The estimates assume that executions are independent samples of one distribution. Strategies that learn violate
/// this, and kinds with very different probabilities make the total too low: it is a lower bound by design (Chao
/// 1984; for fuzzing, Böhme 2018). Exhaustive scopes show how far off it is.
/// </remarks>
/// <param name="Executions">The number of executions.</param>
/// <param name="Seen">The number of kinds that were seen.</param>
/// <param name="Singletons">The number of kinds that were seen once.</param>
/// <param name="Doubletons">The number of kinds that were seen twice.</param>
internal readonly record struct CoverageEstimate(long Executions, int Seen, int Singletons, int Doubletons)
{
    /// <summary>Creates the estimates from counts.</summary>
    public static CoverageEstimate Of(SpeciesCounts counts)
    {
        ArgumentNullException.ThrowIfNull(counts);
        return new CoverageEstimate(counts.Executions, counts.Seen, counts.Singletons, counts.Doubletons);
    }

    /// <summary>
    /// The probability that the next execution is of an unseen kind (Good and Turing); 1 before the first.
    /// </summary>
    public double NewChance => Executions == 0 ? 1 : (double)Singletons / Executions;

    /// <summary>
    /// The estimated minimum number of kinds (Chao1, in its bias-corrected form when none was seen twice).
    /// </summary>
    public double Total => Seen + Unseen;

    /// <summary>The estimated minimum number of unseen kinds.</summary>
    public double Unseen
    {
        get
        {
            if (Executions == 0)
            {
                return 0;
            }

            var share = (Executions - 1.0) / Executions;
            return Doubletons > 0
                ? share * Singletons * Singletons / (2.0 * Doubletons)
                : share * Singletons * (Singletons - 1.0) / 2;
        }
    }

    /// <summary>
    /// The upper bound, at 95 % confidence, of the probability that an execution fails, if none has failed.
    /// </summary>
    public double FailureChanceMax => Executions == 0 ? 1 : Math.Min(1, 3.0 / Executions);

    /// <summary>
    /// The estimated number of further executions until the next one is new with at most this probability, as far as
    /// the sample can show (Chao and Jost 2012).
    /// </summary>
    /// <param name="chance">In (0, 1).</param>
    /// <returns>0 when that is already so; null when too little is known to say.</returns>
    public double? ExecutionsToNewChance(double chance)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(chance, 0);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(chance, 1);
        if (Executions == 0 || (NewChance > chance && Doubletons == 0))
        {
            return null;
        }

        if (NewChance <= chance)
        {
            return 0;
        }

        var once = (Executions - 1.0) * Singletons;
        return Math.Max(1, (Math.Log(chance / NewChance) / Math.Log(once / (once + (2.0 * Doubletons)))) - 1);
    }

    /// <summary>The estimated number of further executions until a share of all kinds has been seen.</summary>
    /// <param name="share">In (0, 1).</param>
    /// <returns>
    /// 0 when that is already so; null when too little is known to say, because no kind was seen twice.
    /// </returns>
    public double? ExecutionsTo(double share)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(share, 0);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(share, 1);
        if (Seen >= share * Total)
        {
            return Executions == 0 ? null : 0;
        }

        return Doubletons == 0
            ? null
            : (double)Executions * Singletons / (2.0 * Doubletons) * Math.Log(Unseen / ((1 - share) * Total));
    }
}
