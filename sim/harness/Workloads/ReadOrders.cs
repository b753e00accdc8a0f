using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The sort orders that a read may request.</summary>
internal static class ReadOrders
{
    /// <summary>Every combination of order and target.</summary>
    public static IReadOnlyList<(SortOrder Order, SortTarget Target)> All { get; } =
    [
        .. from order in Enum.GetValues<SortOrder>()
           from target in Enum.GetValues<SortTarget>()
           select (order, target),
    ];
}
