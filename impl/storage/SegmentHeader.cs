using System.Buffers.Binary;
using Vigil.Raft;

namespace Vigil.Storage;

/// <summary>The first sector of a segment, which has everything that is needed to start a replay there.</summary>
/// <remarks>
/// <code>
///   magic "VIGILWAL" 8 | version 4 | flags 4 | cluster 8 | member 8 | sequence 8 | first index 8 | previous term 8
///   first batch 8 | hard state: term 8, vote 8, commit 8 | sum of the batch before 4 | filled by 4 | filled to 8
///   sum of all that 4 | zeros
/// </code>
/// Little-endian. It is durable before the segment gets its name, so an invalid header is always corruption, never an
/// unfinished write.
/// </remarks>
internal sealed record SegmentHeader
{
    /// <summary>The unit that a disk writes or corrupts as a whole. Batches never share a sector.</summary>
    public const int SectorBytes = 512;

    /// <summary>Since version 3, the log can have users, which earlier builds would ignore.</summary>
    public const int Version = 3;

    private const int SumAt = 104;

    /// <summary>The offset of the checksum in format 1, which has no fill.</summary>
    private const int SumAtOfFormat1 = 92;
    private const uint RestartsFlag = 1;

    private static ReadOnlySpan<byte> Magic => "VIGILWAL"u8;

    public required StorageIdentity Identity { get; init; }

    /// <summary>The sequence number of the segment, from 1.</summary>
    public required long Sequence { get; init; }

    /// <summary>
    /// Whether the log restarts here after a leader's snapshot, which invalidates all older segments.
    /// </summary>
    public bool Restarts { get; init; }

    /// <summary>The index of the next entry when the segment was created.</summary>
    public required long FirstIndex { get; init; }

    /// <summary>The term of the entry before <see cref="FirstIndex"/>; 0 if there is none.</summary>
    public long PreviousTerm { get; init; }

    /// <summary>The number of the segment's first batch; batches are numbered across all segments.</summary>
    public long FirstBatch { get; init; } = 1;

    /// <summary>How far the file is filled with zeros ahead of the log's end. Empty in format 1.</summary>
    public SegmentFill Fill { get; init; }

    /// <summary>The hard state when the segment was created.</summary>
    public HardState HardState { get; init; }

    /// <summary>The checksum of the last batch in the previous segment; 0 if there is none.</summary>
    public uint PreviousSum { get; init; }

    /// <summary>
    /// The checksum of this header. It seeds the checksums of the segment's batches, so that batches of other
    /// segments are invalid here.
    /// </summary>
    public uint Sum { get; init; }

    /// <summary>Serializes the header.</summary>
    public byte[] Write()
    {
        var bytes = new byte[SectorBytes];
        Magic.CopyTo(bytes);
        Put(bytes, 8, Version);
        Put(bytes, 12, Restarts ? RestartsFlag : 0);
        Put(bytes, 16, Identity.ClusterId);
        Put(bytes, 24, Identity.MemberId);
        Put(bytes, 32, (ulong)Sequence);
        Put(bytes, 40, (ulong)FirstIndex);
        Put(bytes, 48, (ulong)PreviousTerm);
        Put(bytes, 56, (ulong)FirstBatch);
        Put(bytes, 64, (ulong)HardState.Term);
        Put(bytes, 72, HardState.Vote);
        Put(bytes, 80, (ulong)HardState.Commit);
        Put(bytes, 88, PreviousSum);
        Put(bytes, 92, (uint)Fill.Bytes);
        Put(bytes, 96, (ulong)Fill.MaxLength);
        Put(bytes, SumAt, Checksum.Of(bytes.AsSpan(0, SumAt)));
        return bytes;
    }

    /// <summary>
    /// Parses a header; if it is invalid, returns null and sets <paramref name="trouble"/> to the reason.
    /// </summary>
    public static SegmentHeader? Read(ReadOnlySpan<byte> bytes, out string trouble)
    {
        trouble = "";
        if (bytes.Length < SectorBytes || !bytes.StartsWith(Magic))
        {
            trouble = "it has no WAL segment header";
            return null;
        }

        var version = BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]);
        if (version > Version)
        {
            trouble = $"it has format {version}, and this build reads up to {Version}: use a newer build";
            return null;
        }

        var sumAt = version == 1 ? SumAtOfFormat1 : SumAt;
        var sum = BinaryPrimitives.ReadUInt32LittleEndian(bytes[sumAt..]);
        if (sum != Checksum.Of(bytes[..sumAt]) || bytes[(sumAt + 4)..SectorBytes].ContainsAnyExcept((byte)0))
        {
            trouble = "the checksum of its first sector is wrong";
            return null;
        }

        return new SegmentHeader
        {
            Restarts = (BinaryPrimitives.ReadUInt32LittleEndian(bytes[12..]) & RestartsFlag) != 0,
            Identity = new StorageIdentity(Get(bytes, 16), Get(bytes, 24)),
            Sequence = (long)Get(bytes, 32),
            FirstIndex = (long)Get(bytes, 40),
            PreviousTerm = (long)Get(bytes, 48),
            FirstBatch = (long)Get(bytes, 56),
            HardState = new HardState((long)Get(bytes, 64), Get(bytes, 72), (long)Get(bytes, 80)),
            PreviousSum = BinaryPrimitives.ReadUInt32LittleEndian(bytes[88..]),
            Fill = version == 1
                ? default
                : new SegmentFill(
                    (int)BinaryPrimitives.ReadUInt32LittleEndian(bytes[92..]), (long)Get(bytes, 96)),
            Sum = sum,
        };
    }

    private static void Put(byte[] bytes, int at, ulong value) =>
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(at), value);

    private static void Put(byte[] bytes, int at, uint value) =>
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(at), value);

    private static ulong Get(ReadOnlySpan<byte> bytes, int at) => BinaryPrimitives.ReadUInt64LittleEndian(bytes[at..]);
}
