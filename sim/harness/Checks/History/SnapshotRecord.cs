using Vigil.Model;

namespace Vigil.Sim.Harness;

/// <summary>The state of a range that a watch's user received in place of compacted history.</summary>
/// <param name="Watch">The ID of the watch that it replaced.</param>
/// <param name="Seq">The sequence number in the history.</param>
/// <param name="Revision">The revision that it claims to reflect.</param>
/// <param name="Range">The keys.</param>
/// <param name="IsNewest">True when it only contains the most recently changed pair.</param>
/// <param name="Kvs">The delivered pairs.</param>
/// <param name="IsHidden">True when the pairs are missing because the user had filtered out puts.</param>
internal sealed record SnapshotRecord(
    int Watch,
    long Seq,
    long Revision,
    KeyRange Range,
    bool IsNewest,
    IReadOnlyList<KeyValue> Kvs,
    bool IsHidden);
