using System.Collections;

namespace Vigil.Core;

/// <summary>A sealed segment, and what was needed of it at one moment.</summary>
/// <param name="Segment">The segment.</param>
/// <param name="Dead">For each slot, whether its version was no longer needed.</param>
/// <param name="DeadBytes">The bytes of those versions.</param>
internal sealed record SegmentState(ValueSegment Segment, BitArray Dead, long DeadBytes)
{
    /// <summary>Reads the versions that were needed.</summary>
    public IEnumerable<IndexEntry> ReadIndex() => Segment.ReadIndex(Dead);
}
