namespace Vigil.Sim.Engine;

/// <summary>Represents the order of the steps of an execution, by the names of their logical threads.</summary>
/// <remarks>Unlike the recorded choices, this part of a schedule remains useful after the code has changed.</remarks>
/// <param name="Labels">The names of the logical threads that ran steps.</param>
/// <param name="Steps">
/// The steps in order. Each step is the index of its logical thread in <paramref name="Labels"/>.
/// </param>
internal sealed record EventOrder(IReadOnlyList<string> Labels, IReadOnlyList<int> Steps)
{
    /// <summary>The order of an execution whose events were not recorded.</summary>
    public static readonly EventOrder Unknown = new([], []);
}
