using System.Collections;
using Google.Protobuf;
using Vigil.Api.Peers;
using Vigil.Core;

namespace Vigil.Server.Node.Machine;

/// <summary>Converts a store's manifest to its form on the disk, and back.</summary>
internal static class ManifestFormat
{
    /// <summary>Converts a manifest whose segments were flushed.</summary>
    public static KeptStore Write(Manifest manifest) => new()
    {
        Revision = manifest.Metadata.Revision,
        CompactRevision = manifest.Metadata.CompactRevision,
        Grants = manifest.Metadata.Grants,
        Leases =
        {
            manifest.Metadata.Leases.Select(
                static lease => new KeptLease { Id = lease.Id, Seconds = lease.Seconds, Grant = lease.Grant }),
        },
        Segments = { manifest.Segments.Select(Write) },
    };

    /// <summary>Reads a manifest, whose segments still have to be attached to their files.</summary>
    public static Manifest Read(KeptStore store) => new(
        new SnapshotMetadata(
            store.Revision,
            store.CompactRevision,
            [.. store.Leases.Select(static lease => new LeaseInfo(lease.Id, lease.Seconds) { Grant = lease.Grant })],
            store.Grants),
        [.. store.Segments.Select(Read)]);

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
