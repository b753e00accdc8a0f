namespace Vigil.Replica.Hosting;

/// <summary>The heap of an application that hosts Vigil. Vigil only observes it. Thread-safe.</summary>
internal sealed class HostHeap : IHeap
{
    /// <inheritdoc/>
    public long UsedBytes => GC.GetTotalMemory(forceFullCollection: false);

    /// <inheritdoc/>
    public (long Number, long LiveBytes) LastCollection
    {
        get
        {
            var blocking = GC.GetGCMemoryInfo(GCKind.FullBlocking);
            var background = GC.GetGCMemoryInfo(GCKind.Background);
            var last = blocking.Index > background.Index ? blocking : background;
            return (last.Index, last.PromotedBytes);
        }
    }

    /// <inheritdoc/>
    public long MeasureLiveBytes() => Math.Min(UsedBytes, LastCollection.LiveBytes);

    /// <inheritdoc/>
    public void KeepRoom(long bytes = 0)
    {
        // The runtime collects when an allocation needs it.
    }
}
