using System.ComponentModel;

namespace Vigil.Sim.Engine.Choices;

/// <summary>
/// The events of an execution in order, by name. This part of a schedule stays useful after the build has changed.
/// </summary>
/// <param name="Labels">The labels of the lanes that had steps.</param>
/// <param name="Steps">The steps in order, each as the index of its lane in <paramref name="Labels"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EventOrder(IReadOnlyList<string> Labels, IReadOnlyList<int> Steps)
{
    /// <summary>The order of an execution whose events were not recorded.</summary>
    public static readonly EventOrder Unknown = new([], []);
}
