using System.Buffers.Binary;
using System.Collections;
using Microsoft.Win32.SafeHandles;
using Vigil.Server.Bolt;

namespace Vigil.Server.Hosting.Migration;

/// <summary>A bbolt file, the storage library of etcd: buckets of keys and values, on the pages of a B+ tree.</summary>
/// <remarks>
/// Pages are read on demand, so the memory does not depend on the file's size. Each page is read at most once, so
/// that reading always ends even if the file is damaged. Not thread-safe.
/// </remarks>
internal sealed class BoltFile
{
    private readonly ReadAt _file;
    private readonly BoltMeta _meta;

    /// <summary>The pages that were already read.</summary>
    private readonly BitArray _seen;

    private readonly Action<double> _onRead;

    private BoltFile(ReadAt file, BoltMeta meta, Action<double> onRead)
    {
        _file = file;
        _meta = meta;
        _onRead = onRead;
        _seen = new BitArray((int)meta.Pages);
    }

    /// <summary>Reads from an offset, and returns the number of bytes; 0 at the end.</summary>
    public delegate int ReadAt(Span<byte> buffer, long at);

    /// <summary>The size of all pages in bytes, including free ones.</summary>
    public long Bytes => (long)_meta.Pages * _meta.PageSize;

    /// <summary>Opens the newest intact state of a file.</summary>
    /// <param name="file">The file, which the caller must keep open while items are read.</param>
    /// <param name="onRead">Called with the size of each page that was read; null for no callback.</param>
    /// <returns>Null if it is not a bbolt file, or its start is damaged too much to tell.</returns>
    /// <exception cref="InvalidDataException">The file is truncated.</exception>
    public static BoltFile? Open(SafeFileHandle file, Action<double>? onRead = null) =>
        Open((buffer, at) => RandomAccess.Read(file, buffer, at), RandomAccess.GetLength(file), onRead);

    /// <summary>The same for a file of some length that is read by a function.</summary>
    public static BoltFile? Open(ReadAt file, long length, Action<double>? onRead = null)
    {
        var newest = ReadMeta(file, 0);

        // Only the first meta page tells where the second one is; without it, all page sizes are tried.
        var (from, to) = newest is null
            ? (BoltMeta.MinPageSize, BoltMeta.MaxPageSize)
            : (newest.PageSize, newest.PageSize);
        for (var size = from; size <= to; size *= 2)
        {
            if (ReadMeta(file, size) is { } second && second.PageSize == size
                && (newest is null || second.Transaction > newest.Transaction))
            {
                newest = second;
            }
        }

        if (newest is null)
        {
            return null;
        }

        return newest.Pages <= (ulong)(length / newest.PageSize) && newest.Pages <= int.MaxValue
            ? new BoltFile(file, newest, onRead ?? (static _ => { }))
            : throw new InvalidDataException(
                $"it has {length} bytes of {newest.Pages * (UInt128)newest.PageSize}: it was truncated; copy it again");
    }

    /// <summary>The buckets, by name.</summary>
    /// <exception cref="InvalidDataException">
    /// Thrown during the enumeration: the file is damaged; the message says where.
    /// </exception>
    public IEnumerable<BoltItem> Buckets() => Walk(ReadPage(_meta.Root));

    /// <summary>The items of a bucket, ordered by key.</summary>
    /// <exception cref="InvalidDataException">
    /// Thrown during the enumeration: the file is damaged; the message says where.
    /// </exception>
    public IEnumerable<BoltItem> ItemsOf(BoltItem bucket)
    {
        const int Head = 16;
        if (!bucket.IsBucket || bucket.Value.Length < Head)
        {
            throw Damaged(_meta.Root, "there is a value where a bucket should be");
        }

        // A small bucket's only page is stored inline after its head.
        var root = BinaryPrimitives.ReadUInt64LittleEndian(bucket.Value.Span);
        return Walk(root == 0 ? Parse(bucket.Value[Head..], 0, _meta.Root) : ReadPage(root));
    }

    private static BoltMeta? ReadMeta(ReadAt file, long at)
    {
        Span<byte> page = stackalloc byte[BoltMeta.Bytes];
        return BoltMeta.Read(page[..ReadWhole(file, page, at)]);
    }

    /// <summary>The items of all leaves, in order.</summary>
    private IEnumerable<BoltItem> Walk(BoltPage root)
    {
        // The path from the root, with the remaining items of each page. No recursion, whose depth the file would
        // determine.
        var path = new Stack<(IEnumerator<BoltItem> Items, bool IsBranch)>();
        path.Push((root.Items.GetEnumerator(), root.IsBranch));
        var floor = ReadOnlyMemory<byte>.Empty;
        var isTaken = false;
        while (path.TryPeek(out var page))
        {
            if (!page.Items.MoveNext())
            {
                path.Pop();
                continue;
            }

            // A branch item's key is a lower bound of the keys below it.
            var item = page.Items.Current;
            var order = item.Key.Span.SequenceCompareTo(floor.Span);
            if (order < 0 || (order == 0 && isTaken))
            {
                throw Damaged(item.Child, "keys are not in order");
            }

            (floor, isTaken) = (item.Key, !page.IsBranch);
            if (isTaken)
            {
                yield return item;
                continue;
            }

            var below = ReadPage(item.Child);
            if (below.Items.Count == 0)
            {
                throw Damaged(item.Child, "it is empty, but has a parent");
            }

            path.Push((below.Items.GetEnumerator(), below.IsBranch));
        }
    }

    private BoltPage ReadPage(ulong id)
    {
        Take(id, 0);
        var head = new byte[BoltPage.HeadBytes];
        ReadWhole(_file, head, (long)id * _meta.PageSize);
        var following = BoltPage.FollowingOf(head);
        for (var i = 1L; i <= following; i++)
        {
            Take(id, (ulong)i);
        }

        var length = (1L + following) * _meta.PageSize;
        if (length > Array.MaxLength)
        {
            throw Damaged(id, $"it has {length} bytes");
        }

        _onRead(length);
        var bytes = new byte[length];
        return ReadWhole(_file, bytes, (long)id * _meta.PageSize) == length
            ? Parse(bytes, id, id)
            : throw Damaged(id, "unexpected end of file: check whether another process is writing to the file");
    }

    /// <summary>Marks a page as read. A page that belongs to two others could be read endlessly.</summary>
    private void Take(ulong first, ulong following)
    {
        var id = first + following;
        if (first < 2 || id >= _meta.Pages)
        {
            throw Damaged(first, $"there is no page {id}");
        }

        if (_seen[(int)id])
        {
            throw Damaged(first, $"page {id} is referenced twice");
        }

        _seen[(int)id] = true;
    }

    private BoltPage Parse(ReadOnlyMemory<byte> bytes, ulong id, ulong place)
    {
        try
        {
            return BoltPage.Read(bytes, id);
        }
        catch (InvalidDataException e)
        {
            throw Damaged(place, e.Message);
        }
    }

    /// <summary>Fills the buffer, unless the file ends early.</summary>
    private static int ReadWhole(ReadAt file, Span<byte> buffer, long at)
    {
        var done = 0;
        while (done < buffer.Length && file(buffer[done..], at + done) is var count and > 0)
        {
            done += count;
        }

        return done;
    }

    private InvalidDataException Damaged(ulong page, string what) => new(
        $"it is damaged at page {page} of {_meta.PageSize} bytes: {what}; use another copy, or another member's");
}
