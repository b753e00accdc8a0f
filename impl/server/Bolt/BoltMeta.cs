using System.Buffers.Binary;

namespace Vigil.Server.Bolt;

/// <summary>
/// The meta page of a bbolt file. There are two, on the first two pages, which transactions write alternately, so
/// that a crash leaves at least one intact.
/// </summary>
/// <remarks>
/// <code>
/// page's head 16 | magic 4 | version 4 | page size 4 | flags 4 | root 8 | sequence 8 | free pages 8 | pages 8 |
/// transaction 8 | FNV-1a of all before, from the magic on 8
/// </code>
/// Source: bbolt <c>internal/common/meta.go</c>.
/// </remarks>
/// <param name="PageSize">The page size in bytes.</param>
/// <param name="Root">The root page of the buckets.</param>
/// <param name="Pages">The number of pages in the file.</param>
/// <param name="Transaction">The id of the transaction that wrote it.</param>
internal sealed record BoltMeta(int PageSize, ulong Root, ulong Pages, ulong Transaction)
{
    /// <summary>The number of bytes that <see cref="Read"/> needs.</summary>
    public const int Bytes = 80;

    /// <summary>The minimum page size in bytes.</summary>
    public const int MinPageSize = 1024;

    /// <summary>The maximum page size in bytes.</summary>
    public const int MaxPageSize = 65536;

    private const uint Magic = 0xED0CDAED;
    private const uint Version = 2;

    /// <summary>Reads a meta page; null if it is not one or is damaged.</summary>
    public static BoltMeta? Read(ReadOnlySpan<byte> page)
    {
        if (page.Length < Bytes)
        {
            return null;
        }

        var meta = page[BoltPage.HeadBytes..Bytes];
        var size = BinaryPrimitives.ReadUInt32LittleEndian(meta[8..]);
        return BinaryPrimitives.ReadUInt32LittleEndian(meta) == Magic
            && BinaryPrimitives.ReadUInt32LittleEndian(meta[4..]) == Version
            && BinaryPrimitives.ReadUInt64LittleEndian(meta[56..]) == SumOf(meta[..56])
            && size is >= MinPageSize and <= MaxPageSize
            ? new BoltMeta(
                (int)size,
                BinaryPrimitives.ReadUInt64LittleEndian(meta[16..]),
                BinaryPrimitives.ReadUInt64LittleEndian(meta[40..]),
                BinaryPrimitives.ReadUInt64LittleEndian(meta[48..]))
            : null;
    }

    /// <summary>Writes the meta page, after the page's head.</summary>
    /// <param name="page">The whole page.</param>
    /// <param name="freelist">The page that lists the free pages.</param>
    public void Write(Span<byte> page, ulong freelist)
    {
        var meta = page[BoltPage.HeadBytes..Bytes];
        BinaryPrimitives.WriteUInt32LittleEndian(meta, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[4..], Version);
        BinaryPrimitives.WriteInt32LittleEndian(meta[8..], PageSize);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[16..], Root);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[32..], freelist);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[40..], Pages);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[48..], Transaction);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[56..], SumOf(meta[..56]));
    }

    internal static ulong SumOf(ReadOnlySpan<byte> bytes)
    {
        var sum = 0xcbf29ce484222325UL;
        foreach (var one in bytes)
        {
            sum = unchecked((sum ^ one) * 0x100000001b3UL);
        }

        return sum;
    }
}
