using System.Buffers.Binary;
using System.Text;
using Vigil.Server.Bolt;

namespace Vigil.Tests.Impl.Migration;

/// <summary>Writes a bbolt file whose buckets are small enough to share one page.</summary>
internal sealed class InlineBoltFile
{
    private const int PageSize = 4096;

    private readonly SortedDictionary<string, SortedDictionary<string, byte[]>> _buckets = new(StringComparer.Ordinal);

    /// <summary>Adds a value. Each character of the key is one byte, so that it can be a revision.</summary>
    public InlineBoltFile Add(string bucket, string key, byte[] value)
    {
        if (!_buckets.TryGetValue(bucket, out var items))
        {
            _buckets.Add(bucket, items = new SortedDictionary<string, byte[]>(StringComparer.Ordinal));
        }

        items.Add(key, value);
        return this;
    }

    /// <summary>Adds an empty bucket.</summary>
    public InlineBoltFile Add(string bucket)
    {
        _buckets.Add(bucket, new SortedDictionary<string, byte[]>(StringComparer.Ordinal));
        return this;
    }

    public byte[] ToArray()
    {
        var root = Page(3, [.. _buckets.Select(bucket => (bucket.Key, Inside(bucket.Value)))], flags: 1);
        var file = new byte[4 * PageSize];
        Meta(file, page: 0, transaction: 8);
        Meta(file, page: 1, transaction: 7);
        root.CopyTo(file, 3 * PageSize);
        return file;
    }

    /// <summary>An inline bucket: a header of zeros, followed by its page.</summary>
    private static byte[] Inside(SortedDictionary<string, byte[]> items) =>
        [.. new byte[16], .. Page(0, [.. items.Select(pair => (pair.Key, pair.Value))], flags: 0)];

    private static void Meta(byte[] file, int page, ulong transaction)
    {
        var meta = file.AsSpan((page * PageSize) + 16, 64);
        BinaryPrimitives.WriteInt32LittleEndian(file.AsSpan((page * PageSize) + 8), 4);
        BinaryPrimitives.WriteUInt32LittleEndian(meta, 0xED0CDAED);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[4..], 2);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[8..], PageSize);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[16..], 3);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[40..], 4);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[48..], transaction);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[56..], BoltMeta.SumOf(meta[..56]));
    }

    private static byte[] Page(int id, IReadOnlyList<(string Key, byte[] Value)> items, int flags)
    {
        var page = new MemoryStream();
        using var writer = new BinaryWriter(page);
        writer.Write((long)id);
        writer.Write((short)2);
        writer.Write((short)items.Count);
        writer.Write(0);
        var end = items.Count * 16;
        foreach (var (key, value) in items)
        {
            writer.Write(flags);
            writer.Write(end + 16 - (int)page.Position + 4);
            writer.Write(key.Length);
            writer.Write(value.Length);
            end += key.Length + value.Length;
        }

        foreach (var (key, value) in items)
        {
            writer.Write(Encoding.Latin1.GetBytes(key));
            writer.Write(value);
        }

        return page.ToArray();
    }
}
