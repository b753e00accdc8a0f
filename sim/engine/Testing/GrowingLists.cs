namespace Vigil.Sim.Engine;

/// <summary>Reads the lists of an execution, to which code that has left the simulation may still be adding.</summary>
internal static class GrowingLists
{
    /// <summary>Copies the items so far. An enumerator would throw if another thread added an item.</summary>
    public static T[] CopySoFar<T>(this IReadOnlyList<T> list, int maxCount = int.MaxValue) =>
    [
        .. Enumerable.Range(0, Math.Min(list.Count, maxCount)).Select(index => list[index])
            .Where(static item => item is not null),
    ];
}
