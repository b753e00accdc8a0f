using System.Collections;
using System.Runtime.InteropServices;

namespace Vigil.Core;

/// <summary>A sealed segment, and what was needed of it at one moment.</summary>
/// <param name="Segment">The segment.</param>
/// <param name="Dead">For each slot, whether its version was no longer needed.</param>
/// <param name="DeadBytes">The bytes of those versions.</param>
internal sealed record SegmentState(ValueSegment Segment, BitArray Dead, long DeadBytes)
{
    /// <summary>The bytes that compacting the segment adds to the next flush.</summary>
    public long RewrittenBytes => Segment.IsInMemory ? 0 : Segment.Bytes - DeadBytes;

    /// <summary>Opens a reader of the versions that were needed. A key is valid until the next one is read.</summary>
    public ValueSegment.IndexReader OpenIndex(StoreScale scale) =>
        Segment.OpenIndex(Dead, scale.IndexStepBytes, keepsKeys: false);

    /// <summary>Reads the versions that were needed.</summary>
    public IEnumerable<IndexEntry> ReadIndex(StoreScale scale)
    {
        var index = Segment.OpenIndex(Dead, scale.IndexStepBytes, keepsKeys: true);
        while (index.TryRead(out var entry))
        {
            yield return entry;
        }
    }

    /// <summary>Counts the versions that were needed.</summary>
    public int CountVersions()
    {
        var count = Dead.Length;
        foreach (var bits in CollectionsMarshal.AsBytes(Dead))
        {
            count -= byte.PopCount(bits);
        }

        return count;
    }
}
