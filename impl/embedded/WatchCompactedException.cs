using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>A watch needs history that was compacted. All earlier events were delivered.</summary>
public sealed class WatchCompactedException : Exception
{
    internal WatchCompactedException(KeyRange range, long compactRevision)
        : base($"The watch of {range} needs history before revision {compactRevision}, which was compacted. Set"
            + " StoreWatchOptions.Resync, or read the keys again and watch from the revision of that read + 1.") =>
        CompactRevision = compactRevision;

    /// <summary>The lowest revision that a watch can still start from.</summary>
    public long CompactRevision { get; }
}
