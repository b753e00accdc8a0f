namespace Vigil.Bench.Durable;

/// <summary>What to compare, and where.</summary>
/// <param name="Vigil">The path of <c>vigil.dll</c>.</param>
/// <param name="Folder">A folder on the disk to measure.</param>
/// <param name="Rounds">The number of measurements for each figure, of which the median counts.</param>
internal sealed record Plan(string Vigil, string Folder, int Rounds)
{
    /// <summary>A plan with a folder next to this program: those for temporary files may be in memory.</summary>
    public static Plan Of(string vigil, int rounds) =>
        new(vigil, Path.Combine(AppContext.BaseDirectory, "data"), rounds);

    /// <summary>The median of the values.</summary>
    public static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return sorted[sorted.Length / 2];
    }
}
