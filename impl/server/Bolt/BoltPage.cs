using System.Buffers.Binary;

namespace Vigil.Server.Bolt;

/// <summary>A page of a bbolt file: a leaf with items, or a branch with child pages.</summary>
/// <remarks>
/// <code>
/// id 8 | kind 2 | items 2 | pages that follow and belong to it 4
/// item of a leaf     flags 4 | place 4 | key length 4 | value length 4
/// item of a branch   place 4 | key length 4 | page 8
/// keys, each with its value
/// </code>
/// Little-endian; a place is an offset from the start of its item. There is no checksum, but bbolt writes keys and
/// values without gaps, so lengths, places and the number of items can be checked against each other. Source: bbolt
/// <c>internal/common/page.go</c> and <c>inode.go</c>.
/// </remarks>
/// <param name="IsBranch">Whether it is a branch.</param>
/// <param name="Items">The items, ordered by key.</param>
internal sealed record BoltPage(bool IsBranch, IReadOnlyList<BoltItem> Items)
{
    /// <summary>The size of the page's head.</summary>
    public const int HeadBytes = 16;

    /// <summary>The size of an item without its key and value.</summary>
    public const int ItemBytes = 16;

    /// <summary>The number of pages that follow the first one and belong to it.</summary>
    public static uint FollowingOf(ReadOnlySpan<byte> head) => BinaryPrimitives.ReadUInt32LittleEndian(head[12..]);

    /// <summary>Reads a page.</summary>
    /// <param name="bytes">The whole page.</param>
    /// <param name="id">The expected page id; 0 for an inline page.</param>
    /// <exception cref="InvalidDataException">The page is damaged; the message says how, but not where.</exception>
    public static BoltPage Read(ReadOnlyMemory<byte> bytes, ulong id)
    {
        var span = bytes.Span;
        if (span.Length < HeadBytes || BinaryPrimitives.ReadUInt64LittleEndian(span) != id)
        {
            throw new InvalidDataException("the page header is incomplete or has the wrong ID");
        }

        var kind = (BoltPageKind)BinaryPrimitives.ReadUInt16LittleEndian(span[8..]);
        if (kind is not (BoltPageKind.Branch or BoltPageKind.Leaf))
        {
            throw new InvalidDataException($"it is a page of kind {(int)kind}, where keys should be");
        }

        var items = new BoltItem[BinaryPrimitives.ReadUInt16LittleEndian(span[10..])];
        var end = HeadBytes + ((long)items.Length * ItemBytes);
        for (var i = 0; i < items.Length; i++)
        {
            items[i] = ReadItem(bytes, HeadBytes + (i * ItemBytes), kind == BoltPageKind.Branch, ref end);
        }

        return new BoltPage(kind == BoltPageKind.Branch, items);
    }

    private static BoltItem ReadItem(ReadOnlyMemory<byte> bytes, int at, bool isBranch, ref long end)
    {
        if (at + ItemBytes > bytes.Length)
        {
            throw new InvalidDataException("it has more items than there is room for");
        }

        var head = bytes.Span.Slice(at, ItemBytes);
        var place = at + (long)BinaryPrimitives.ReadUInt32LittleEndian(isBranch ? head : head[4..]);
        var keyLength = BinaryPrimitives.ReadUInt32LittleEndian(isBranch ? head[4..] : head[8..]);
        var valueLength = isBranch ? 0 : BinaryPrimitives.ReadUInt32LittleEndian(head[12..]);
        var flags = isBranch ? 0 : BinaryPrimitives.ReadUInt32LittleEndian(head);
        if (flags > 1 || keyLength == 0 || place != end || place + keyLength + valueLength > bytes.Length)
        {
            throw new InvalidDataException("its items are not contiguous");
        }

        end = place + keyLength + valueLength;
        var key = bytes.Slice((int)place, (int)keyLength);
        return isBranch
            ? new BoltItem(key, default, IsBucket: false) { Child = BinaryPrimitives.ReadUInt64LittleEndian(head[8..]) }
            : new BoltItem(key, bytes.Slice((int)(place + keyLength), (int)valueLength), IsBucket: flags == 1);
    }
}
