using System.Buffers.Binary;
using System.Text;

namespace Vigil.Server.Bolt;

/// <summary>Writes a bbolt file from beginning to end, with the values of one page in memory at a time.</summary>
/// <remarks>
/// Each tree is written from its leaves up, and the tree of the buckets last. The first pages name its root and the
/// file's size, so the pages are laid out twice: the first time by the lengths of the values alone.
/// </remarks>
internal static class BoltWriter
{
    private const int PageSize = 4096;
    private const int PartBytes = 16 * PageSize;

    /// <summary>The memory of a leaf's first key and ID, in a list that has just grown.</summary>
    private const int LeafBytes = 80;

    /// <summary>The empty list of free pages, after the two meta pages.</summary>
    private const ulong Freelist = 2;

    /// <summary>The most memory that writing a number of records with a total size takes.</summary>
    /// <remarks>It keeps the first key of each leaf. A leaf has two records, and two leaves fill a page.</remarks>
    public static long MemoryFor(long records, long bytes) => LeafBytes * Math.Min(records / 2, 2 * bytes / PageSize);

    /// <summary>Serializes buckets. Each part is only valid until the next one is requested.</summary>
    /// <param name="buckets">By name in ordinal order, each with its records in key order; enumerated twice.</param>
    public static (long Length, IEnumerable<ReadOnlyMemory<byte>> Parts) Write(
        IEnumerable<(string Name, IEnumerable<BoltRecord> Records)> buckets)
    {
        var root = LayOut(buckets).Last();
        IEnumerable<byte[]> pages = [Meta(0), Meta(1), NewPage(Freelist, BoltPageKind.Freelist, items: 0, pages: 1)];
        return ((long)root.End * PageSize, ToParts(pages.Concat(LayOut(buckets).Select(Write))));

        byte[] Meta(ulong id)
        {
            var page = NewPage(id, BoltPageKind.Meta, items: 0, pages: 1);
            new BoltMeta(PageSize, root.Id, root.End, Transaction: id).Write(page, Freelist);
            return page;
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> ToParts(IEnumerable<byte[]> nodes)
    {
        var (part, filled) = (new byte[PartBytes], 0);
        foreach (var node in nodes)
        {
            for (var at = 0; at < node.Length; at += PageSize, filled += PageSize)
            {
                if (filled == PartBytes)
                {
                    yield return part;
                    filled = 0;
                }

                Array.Copy(node, at, part, filled, PageSize);
            }
        }

        yield return part.AsMemory(0, filled);
    }

    private static IEnumerable<Node> LayOut(IEnumerable<(string Name, IEnumerable<BoltRecord> Records)> buckets)
    {
        var (roots, next) = (new List<BoltRecord>(), Freelist + 1);
        foreach (var (name, records) in buckets)
        {
            var root = 0UL;
            foreach (var node in LayOut(records, next, areBuckets: false))
            {
                (root, next) = (node.Id, node.End);
                yield return node;
            }

            // A bucket is its root, and a sequence number that etcd does not use.
            roots.Add(BoltRecord.Of(Encoding.UTF8.GetBytes(name), [.. BytesOf(root), .. BytesOf(0)]));
        }

        foreach (var node in LayOut(roots, next, areBuckets: true))
        {
            yield return node;
        }
    }

    /// <summary>The nodes of one tree, level by level; the last one is its root.</summary>
    private static IEnumerable<Node> LayOut(IEnumerable<BoltRecord> records, ulong next, bool areBuckets)
    {
        for (var kind = BoltPageKind.Leaf; ; kind = BoltPageKind.Branch)
        {
            var children = new List<(byte[] Key, ulong Id)>();
            foreach (var items in Split(records))
            {
                var node = new Node(next, kind, items, areBuckets);
                children.Add((items is [var first, ..] ? first.Key : [], next));
                next = node.End;
                yield return node;
            }

            if (children.Count == 1)
            {
                yield break;
            }

            records = children.Select(static child => BoltRecord.Of(child.Key, BytesOf(child.Id)));
        }
    }

    /// <summary>Fills nodes up to a page, but with at least two items: bbolt can't rebalance a branch of one.</summary>
    private static IEnumerable<List<BoltRecord>> Split(IEnumerable<BoltRecord> records)
    {
        var (items, bytes, full) = (new List<BoltRecord>(), (long)BoltPage.HeadBytes, 0);
        foreach (var record in records)
        {
            full = full == 0 && items.Count >= 2 && bytes + SizeOf(record) > PageSize ? items.Count : full;
            items.Add(record);
            bytes += SizeOf(record);
            if (full > 0 && items.Count == full + 2)
            {
                yield return items[..full];
                (items, full) = (items[full..], 0);
                bytes = BoltPage.HeadBytes + items.Sum(SizeOf);
            }
        }

        yield return items;
    }

    private static byte[] Write(Node node)
    {
        var page = NewPage(node.Id, node.Kind, node.Items.Count, (int)(node.End - node.Id));
        var (at, end) = (BoltPage.HeadBytes, BoltPage.HeadBytes + (node.Items.Count * BoltPage.ItemBytes));
        foreach (var (key, length, read) in node.Items)
        {
            var item = page.AsSpan(at, BoltPage.ItemBytes);
            key.CopyTo(page, end);
            if (node.Kind == BoltPageKind.Branch)
            {
                BinaryPrimitives.WriteInt32LittleEndian(item, end - at);
                BinaryPrimitives.WriteInt32LittleEndian(item[4..], key.Length);
                read().CopyTo(item[8..]);
            }
            else
            {
                BinaryPrimitives.WriteInt32LittleEndian(item, node.AreBuckets ? 1 : 0);
                BinaryPrimitives.WriteInt32LittleEndian(item[4..], end - at);
                BinaryPrimitives.WriteInt32LittleEndian(item[8..], key.Length);
                BinaryPrimitives.WriteInt32LittleEndian(item[12..], length);
                read().CopyTo(page.AsSpan(end + key.Length, length));
                end += length;
            }

            (at, end) = (at + BoltPage.ItemBytes, end + key.Length);
        }

        return page;
    }

    private static byte[] NewPage(ulong id, BoltPageKind kind, int items, int pages)
    {
        var page = new byte[pages * PageSize];
        BinaryPrimitives.WriteUInt64LittleEndian(page, id);
        BinaryPrimitives.WriteUInt16LittleEndian(page.AsSpan(8), (ushort)kind);
        BinaryPrimitives.WriteUInt16LittleEndian(page.AsSpan(10), (ushort)items);
        BinaryPrimitives.WriteInt32LittleEndian(page.AsSpan(12), pages - 1);
        return page;
    }

    private static long SizeOf(BoltRecord record) => (long)BoltPage.ItemBytes + record.Key.Length + record.Length;

    private static byte[] BytesOf(ulong id)
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, id);
        return bytes;
    }

    /// <summary>A page, with those that follow and belong to it. A branch's values are its children's ids.</summary>
    private sealed record Node(ulong Id, BoltPageKind Kind, List<BoltRecord> Items, bool AreBuckets)
    {
        /// <summary>The id of the next page.</summary>
        public ulong End { get; } = Id + (ulong)((BoltPage.HeadBytes + Items.Sum(SizeOf) + PageSize - 1) / PageSize);
    }
}
