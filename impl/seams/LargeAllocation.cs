namespace Vigil.Seams;

/// <summary>Allocates objects that can be large, in a heap that may have a limit.</summary>
/// <remarks>
/// The runtime keeps free regions for small objects, which count against the limit. It can then fail a large allocation
/// that would fit, even after a full collection. Only an aggressive collection releases those regions at once.
/// </remarks>
internal static class LargeAllocation
{
    /// <summary>Other threads can take the released memory first.</summary>
    private const int MaxAttempts = 3;

    /// <summary>Allocates. If the runtime refuses, has it release its free regions, and tries again.</summary>
    /// <param name="state">The argument of <paramref name="allocate"/>.</param>
    /// <param name="allocate">The allocation. A failed attempt must change nothing.</param>
    /// <exception cref="OutOfMemoryException">The heap is really full.</exception>
    public static TResult Insist<TState, TResult>(TState state, Func<TState, TResult> allocate)
        where TState : allows ref struct
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return allocate(state);
            }
            catch (OutOfMemoryException e) when (attempt < MaxAttempts && e is not InsufficientMemoryException)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            }
        }
    }

    public static T[] NewArray<T>(int length) => Insist(length, static length => new T[length]);

    /// <summary>Allocates bytes that the caller overwrites.</summary>
    public static byte[] NewBuffer(int length) =>
        Insist(length, static length => GC.AllocateUninitializedArray<byte>(length));

    /// <summary>Makes room for further items in a list.</summary>
    public static void Reserve<T>(List<T> list, int added)
    {
        if (list.Count + added > list.Capacity)
        {
            Insist((list, added), static wanted => wanted.list.EnsureCapacity(wanted.list.Count + wanted.added));
        }
    }
}
