namespace Vigil.Core;

/// <summary>The heap that the streams and watchers of a store hold, apart from their buffered events.</summary>
/// <remarks>The sizes are those of a 64-bit process. Guarded by the store's lock.</remarks>
/// <param name="maxBytes">The size beyond which no watcher is added.</param>
internal sealed class WatcherMemory(long maxBytes)
{
    /// <summary>A stream with its empty queues, and the state of a waiting reader.</summary>
    private const int StreamBytes = 1664;

    /// <summary>A watcher with its options, its empty buffer, and its places in its stream and its group.</summary>
    private const int WatcherBytes = 664;

    /// <summary>The arrays that a stream and a watcher keep after a burst of events, to reuse them.</summary>
    private const int StreamSpareBytes = 8216, WatcherSpareBytes = 536;

    private long _spareBytes;

    /// <summary>Everything except the spare arrays.</summary>
    public MemoryTally Tally { get; } = new();

    /// <summary>The bytes that are held now, if all spare arrays exist.</summary>
    public long UsedBytes => Tally.Bytes + Math.Min(_spareBytes, maxBytes / 8);

    /// <summary>Whether streams and watchers may keep spare arrays. Those take at most 1/8 of the limit.</summary>
    public bool KeepsSpares => _spareBytes <= maxBytes / 8;

    /// <summary>Whether unread responses have taken the total far beyond the limit.</summary>
    public bool IsOverdrawn => UsedBytes - (maxBytes / 4) > maxBytes;

    /// <summary>The reason for rejecting a watcher. All unread rejections share this string.</summary>
    public string Rejection { get; } =
        $"vigil: out of memory: the watch doesn't fit: the limit is {maxBytes} bytes for all watches; cancel other"
        + " watches, watch a prefix instead of many keys, or provide more memory";

    public bool HasRoomFor(WatchOptions options) => SizeOf(options) <= maxBytes - UsedBytes;

    /// <summary>Counts a stream that was opened (1) or closed (-1).</summary>
    public void CountStream(int sign)
    {
        Tally.Add(sign * StreamBytes);
        _spareBytes += sign * StreamSpareBytes;
    }

    /// <summary>Counts a watcher that was added (1) or removed (-1).</summary>
    public void CountWatcher(WatchOptions options, int sign)
    {
        Tally.Add(sign * SizeOf(options));
        _spareBytes += sign * WatcherSpareBytes;
    }

    private static long SizeOf(WatchOptions options) => WatcherBytes
        + MemoryTally.SizeOfArray<byte>(options.Range.Key.Length)
        + MemoryTally.SizeOfArray<byte>(options.Range.End.Length);
}
