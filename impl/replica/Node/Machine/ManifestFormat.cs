using System.Collections;
using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Replica;

/// <summary>Converts a store's manifest to its form on the disk, and back.</summary>
internal static class ManifestFormat
{
    /// <summary>Converts a manifest whose segments were flushed.</summary>
    /// <returns>Messages whose concatenation is the <see cref="KeptStore"/>. Each is valid until the next.</returns>
    public static IEnumerable<KeptStore> Write(Manifest manifest)
    {
        var (revision, compacted, leases, grants) = manifest.Metadata;
        yield return new KeptStore { Revision = revision, CompactRevision = compacted, Grants = grants };
        foreach (var (id, previous, first, doubted) in manifest.Metadata.Timeline.Epochs)
        {
            var epoch = new KeptEpoch { Id = id, Previous = previous, First = first, Doubted = doubted };
            yield return new KeptStore { Epochs = { epoch } };
        }

        var kept = new KeptLease();
        var message = new KeptStore { Leases = { kept } };
        foreach (var lease in LeaseList.RowsOf(leases))
        {
            (kept.Id, kept.Seconds, kept.Grant) = lease;
            yield return message;
        }

        foreach (var segment in manifest.Segments)
        {
            yield return new KeptStore { Segments = { Write(segment) } };
        }
    }

    /// <summary>Reads a manifest, whose segments still have to be attached to their files.</summary>
    /// <param name="store">The manifest without its leases.</param>
    /// <param name="leases">Its leases.</param>
    public static Manifest Read(KeptStore store, LeaseList leases) => new(
        new SnapshotMetadata(store.Revision, store.CompactRevision, leases, store.Grants)
        {
            Timeline = new([.. store.Epochs.Select(Read)]),
        },
        [.. store.Segments.Select(Read)]);

    private static Epoch Read(KeptEpoch kept) => new(kept.Id, kept.Previous, kept.First, kept.Doubted);

    private static KeptSegment Write(SegmentState state)
    {
        var dead = new byte[(state.Dead.Length + 7) / 8];
        state.Dead.CopyTo(dead, 0);
        return new KeptSegment
        {
            Number = state.Segment.Number,
            ValueBytes = state.Segment.ValueBytes,
            IndexBytes = state.Segment.IndexBytes,
            IndexSum = state.Segment.IndexSum,
            Versions = state.Dead.Length,
            Dead = UnsafeByteOperations.UnsafeWrap(dead),
            DeadBytes = state.DeadBytes,
        };
    }

    private static SegmentState Read(KeptSegment kept)
    {
        var dead = new BitArray(kept.Dead.ToByteArray()) { Length = kept.Versions };
        return new ValueSegment(kept.Number, kept.ValueBytes, kept.IndexBytes, kept.IndexSum, dead, kept.DeadBytes)
            .CaptureState();
    }
}
