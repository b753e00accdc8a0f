using Vigil.Replica;

namespace Vigil.Cli.Serve;

/// <summary>Keeps this process within <c>--memory-budget</c>.</summary>
internal static class MemoryBudget
{
    /// <summary>The flag's name.</summary>
    public const string Flag = "--memory-budget";

    /// <summary>The smallest budget: the runtime, the log, and segments before their flush.</summary>
    public const long MinBytes = 384 << 20;

    /// <summary>Limits the heap: the collector works harder, and a call that does not fit is refused.</summary>
    public static void Apply(long bytes)
    {
        var heap = MemoryPlan.HeapOf(bytes);
        if (heap < GC.GetGCMemoryInfo().TotalAvailableMemoryBytes)
        {
            AppContext.SetData("GCHeapHardLimit", (ulong)heap);
            GC.RefreshMemoryLimit();
        }
    }
}
