using System.Globalization;
using Vigil.Bench.Durable;

namespace Vigil.Bench;

/// <summary>Formats the rounds in which Vigil and etcd were measured by turns. Ratios above 1 favour Vigil.</summary>
internal static class Comparison
{
    /// <summary>Three cells: both medians, and their ratio with the lowest and the highest ratio of a round.</summary>
    public static string Cells(IReadOnlyList<double> vigil, IReadOnlyList<double> etcd, bool isMoreBetter)
    {
        var (ours, theirs) = (Plan.Median(vigil), Plan.Median(etcd));
        var rounds = vigil.Zip(etcd, Ratio).ToList();
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{Number(ours)} | {Number(theirs)} | {Ratio(ours, theirs):0.0#} ({rounds.Min():0.0}–{rounds.Max():0.0})");

        double Ratio(double one, double other) => isMoreBetter ? one / other : other / one;
    }

    private static string Number(double value) =>
        value.ToString(value < 100 ? "n1" : "n0", CultureInfo.InvariantCulture);
}
