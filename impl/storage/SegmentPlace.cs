namespace Vigil.Storage;

/// <summary>An existing segment.</summary>
/// <param name="Sequence">The sequence number of the segment.</param>
/// <param name="FirstIndex">
/// The index of the next entry when the segment was created. Older segments have no valid entries from this index on.
/// </param>
/// <param name="Bytes">The size of its batches, once a later segment exists.</param>
internal readonly record struct SegmentPlace(long Sequence, long FirstIndex, long Bytes = 0);
