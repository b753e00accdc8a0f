namespace Vigil.Sim.Sweeps;

/// <summary>A median with its 95 % confidence interval over all possible seeds.</summary>
/// <param name="Median">The middle value; for an even number of values, the upper one.</param>
/// <param name="Low">The lower bound, inclusive.</param>
/// <param name="High">The upper bound, inclusive.</param>
/// <param name="Worst">The largest value.</param>
internal readonly record struct MedianInterval(double Median, double Low, double High, double Worst)
{
    /// <summary>
    /// Computes the median of a sample. The interval lies between two values of the sample, for any distribution:
    /// each value is below the true median with probability one half, so the ranks follow from the binomial
    /// distribution.
    /// </summary>
    /// <param name="sample">The values, at least one; infinity for a search that found nothing.</param>
    public static MedianInterval Of(IEnumerable<double> sample)
    {
        double[] sorted = [.. sample.Order()];
        if (sorted.Length == 0)
        {
            throw new ArgumentException("The median of an empty sample is undefined.", nameof(sample));
        }

        var rank = 0;
        var (chance, below) = (Math.Pow(0.5, sorted.Length), 0.0);
        for (; rank < (sorted.Length - 1) / 2 && below + chance <= 0.025; rank++)
        {
            below += chance;
            chance *= (double)(sorted.Length - rank) / (rank + 1);
        }

        var low = Math.Max(0, rank - 1);
        return new MedianInterval(sorted[sorted.Length / 2], sorted[low], sorted[^(low + 1)], sorted[^1]);
    }
}
