namespace Vigil.Core;

/// <summary>A version of a key as the index has it: everything but the key and the value.</summary>
internal readonly record struct KeyVersion
{
    /// <summary>See <see cref="KeyValue.ModRevision"/>.</summary>
    public long ModRevision { get; init; }

    /// <summary>See <see cref="Core.Revision.Sub"/>.</summary>
    public int Sub { get; init; }

    /// <summary>See <see cref="KeyValue.CreateRevision"/>.</summary>
    public long CreateRevision { get; init; }

    /// <summary>See <see cref="KeyValue.Version"/>.</summary>
    public long Number { get; init; }

    /// <summary>See <see cref="KeyValue.Lease"/>.</summary>
    public long Lease { get; init; }

    /// <summary>The segment that has the value.</summary>
    public required ValueSegment Segment { get; init; }

    /// <summary>The number of versions before this one in the segment.</summary>
    public int Slot { get; init; }

    /// <summary>The position of the value in the segment, in bytes.</summary>
    public int Offset { get; init; }

    /// <summary>The length of the value in bytes.</summary>
    public int Length { get; init; }

    public Revision Revision => new(ModRevision, Sub);

    public bool IsTombstone => Number == 0;
}
