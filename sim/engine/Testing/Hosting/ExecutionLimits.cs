namespace Vigil.Sim.Engine;

/// <summary>The real time and the memory that the <see cref="Watchdog"/> grants an execution.</summary>
/// <param name="StepTime">The real time of one step; zero for no limits at all.</param>
internal sealed record ExecutionLimits(TimeSpan StepTime)
{
    /// <summary>The limits of an execution whose caller sets none.</summary>
    public static ExecutionLimits Default { get; } = new(TimeSpan.FromSeconds(30));

    /// <summary>The growth of the heap during an execution: a quarter of the available memory, up to 4 GiB.</summary>
    public long Bytes { get; init; } = Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4, 4L << 30);
}
