using Vigil.Core;

namespace Vigil.Embedded;

/// <summary>The exception that is thrown when a watch needs history that has been compacted.</summary>
/// <remarks>The watch has delivered all events that precede the missing history.</remarks>
public sealed class WatchCompactedException : Exception
{
    internal WatchCompactedException(KeyRange range, long compactRevision, Exception? cause = null)
        : base($"The watch of {range} needs history before revision {compactRevision}, which was compacted. Set"
            + " StoreWatchOptions.Resync, or read the keys again and watch from the revision of that read + 1.",
            cause) =>
        CompactRevision = compactRevision;

    /// <summary>Gets the lowest revision from which a watch can still start.</summary>
    public long CompactRevision { get; }
}
