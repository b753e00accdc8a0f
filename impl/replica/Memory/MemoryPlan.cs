using Vigil.Core;
using Vigil.Storage;

namespace Vigil.Replica;

/// <summary>Divides a member's heap among everything that clients can make the member hold.</summary>
/// <remarks>
/// Each stage of a request has its own share. A stage only waits for later stages, so the waits can't form a cycle.
/// </remarks>
/// <param name="HeapBytes">The memory that the process may use.</param>
internal sealed record MemoryPlan(long HeapBytes)
{
    /// <summary>The windows of a connection for the streams that don't wait.</summary>
    private const int SpareWindows = 8;

    /// <summary>Less than half of the largest window that HTTP/2 allows.</summary>
    private const long MaxWaitingBytes = 1000L << 20;

    /// <summary>A plan under which nothing has to wait.</summary>
    public static MemoryPlan Unlimited { get; } = new(long.MaxValue);

    /// <summary>The memory beyond <see cref="HeapBytes"/> that is left to the runtime.</summary>
    public long RuntimeBytes { get; init; }

    /// <summary>What an in-memory server sets aside for each version, so that the rest of its backup fits.</summary>
    /// <remarks>A durable server has that room anyway, because it sets aside a second index.</remarks>
    public long BackupBytes { get; init; }

    /// <summary>The share of the index, the leases, the room to delete all keys, and values without a disk.</summary>
    public long StoreBytes => HeapBytes / 16 * 9;

    /// <summary>The share of the writes in progress. They can also use the free part of the store's share.</summary>
    public long WriteBytes => HeapBytes / 32;

    /// <summary>The memory of a write's call, besides its request. It shrinks only with a simulated heap.</summary>
    public long CallBytes => Math.Min(1024, SmallRequestBytes);

    /// <summary>The most memory of deleted and compacted keys that doesn't count toward the store's share.</summary>
    public long ExemptBytes => HeapBytes / 8;

    /// <summary>The size of a batch of events, and of the writes between two measurements of the store.</summary>
    public long UnmeasuredBytes => HeapBytes / 1024;

    /// <summary>The share of requests, from before their bodies are read until their calls end.</summary>
    public long RequestBytes => HeapBytes / 32;

    /// <summary>The unread bytes that the transport may buffer for each request; at most Kestrel's default.</summary>
    public int WindowBytes { get; init; } = (int)Math.Clamp(HeapBytes / 2048, 64 << 10, 768 << 10);

    /// <summary>The window that the requests of a connection share.</summary>
    /// <remarks>
    /// Kestrel returns credit only after half of this window has been read. Waiting requests must therefore hold less
    /// than half of it, or they would block the uploads that they wait for.
    /// </remarks>
    public int ConnectionWindowBytes =>
        (int)Math.Min(int.MaxValue, 2L * (MaxWaitingRequests + SpareWindows) * WindowBytes);

    /// <summary>The number of requests that may wait, each with a full window.</summary>
    public int MaxWaitingRequests =>
        (int)Math.Clamp(Math.Min(HeapBytes / 8, MaxWaitingBytes) / WindowBytes, 1, 2048);

    /// <summary>The most fields and list items in a request. They take up to 1/8 of the heap when parsed.</summary>
    public long MaxRequestElements => Math.Max(1024, HeapBytes / 2048);

    /// <summary>The share of the watches, apart from their buffered events.</summary>
    public long WatchBytes => RealHeapBytes / 16;

    /// <summary>The share of the calls that can last forever: streams, observers and lock waiters.</summary>
    public long StreamBytes => RealHeapBytes / 32;

    /// <summary>The share of the users, the roles and their permissions.</summary>
    public long UserBytes => RealHeapBytes / 64;

    /// <summary>The share of the simple tokens.</summary>
    public long TokenBytes => RealHeapBytes / 128;

    /// <summary>The heap for objects of a fixed size, which a simulation can't scale down with its data.</summary>
    private long RealHeapBytes => Math.Max(HeapBytes, 32 << 20);

    /// <summary>The share of the writes that this member has proposed and not applied.</summary>
    public long ProposalBytes => HeapBytes / 64;

    /// <summary>The share of the entries from other members that are not in the log yet.</summary>
    public long PeerEntryBytes => HeapBytes / 16;

    /// <summary>The size of the entries in one message to a follower, unless a single entry is larger.</summary>
    public long AppendBytes { get; init; } = 1 << 20;

    /// <summary>The size from which entries can delay a heartbeat. It equals the smallest window of a stream.</summary>
    public long DelayingBytes => AppendBytes / 16;

    /// <summary>The number of unacknowledged messages that fit into a follower's share, with large entries.</summary>
    public int MaxInflightAppends => (int)Math.Clamp(PeerEntryBytes / (2 * AppendBytes), 2, 256);

    /// <summary>
    /// The limit on each kind of entries in memory: uncommitted, since the last snapshot, and before it.
    /// </summary>
    public long BacklogBytes => HeapBytes / 32;

    /// <summary>The limit on the entries that a leader keeps for a follower that is behind.</summary>
    public long CatchUpBytes => HeapBytes / 8;

    /// <summary>The size of the largest response.</summary>
    public long AnswerBytes => HeapBytes / 3;

    /// <summary>The share of the responses that take at most a quarter of it.</summary>
    public long ResponseBytes => HeapBytes / 8;

    /// <summary>The share of larger responses. It is separate, so that they don't delay the other responses.</summary>
    public long LargeResponseBytes => HeapBytes / 16;

    /// <summary>The share of the connections.</summary>
    public long ConnectionBytes => RealHeapBytes / 16 * 3;

    /// <summary>The compacted values that responses may keep in memory before new responses pay for theirs.</summary>
    public long KeptGarbageBytes => HeapBytes / 64;

    /// <summary>The size of the unused blocks that are kept for responses.</summary>
    public long PooledBytes => Math.Min(64 << 20, HeapBytes / 32);

    /// <summary>The size up to which a response needs no reservation.</summary>
    public long SmallResponseBytes => HeapBytes / 16_384;

    /// <summary>The size up to which a request needs no reservation. Such requests are limited by number.</summary>
    public long SmallRequestBytes => HeapBytes / 131_072;

    /// <summary>Creates the plan of a server in a real process.</summary>
    /// <remarks>
    /// ASP.NET Core and the partly filled regions of the server garbage collector take a fixed amount of memory. Below
    /// 256 MiB, the rest of the plan has too little slack for them.
    /// </remarks>
    public static MemoryPlan OfServer(long heapBytes)
    {
        var runtimeBytes = Math.Clamp((256 << 20) - heapBytes, 0, heapBytes) / 4;
        return new(heapBytes - runtimeBytes) { RuntimeBytes = runtimeBytes, BackupBytes = 32 };
    }

    /// <summary>The heap of a process with a memory budget: the rest is for code, stacks and the GC's tables.</summary>
    public static long HeapOf(long budgetBytes) => Math.Max(budgetBytes - (128 << 20), budgetBytes / 3 * 2);

    /// <summary>The part of a heap that data can fill. The rest is for writes and the garbage collector.</summary>
    public static long UsableOf(long heapBytes) => heapBytes / 8 * 7;

    /// <summary>Lowers the heap to what a memory budget allows; 0 or less for no budget.</summary>
    public MemoryPlan Within(long budgetBytes) =>
        budgetBytes > 0 && HeapOf(budgetBytes) < HeapBytes ? this with { HeapBytes = HeapOf(budgetBytes) } : this;

    /// <summary>Lowers the limits of a server's store to what fits.</summary>
    public StoreOptions Limit(StoreOptions store) => store with
    {
        AnswerBytesMax = Math.Min(AnswerBytes, int.MaxValue),
        BatchBytesMax = UnmeasuredBytes,
        NotifiedBytesMax = LargeResponseBytes,
        BufferBytesMax = (int)Math.Min(store.BufferBytesMax, HeapBytes / 64),
        BuffersBytesMax = Math.Min(store.BuffersBytesMax, HeapBytes / 8),
        WatchersBytesMax = WatchBytes,
    };

    /// <summary>Lowers the limits of an embedded store, whose <see cref="HeapBudget"/> admits results.</summary>
    public StoreOptions LimitEmbedded(StoreOptions store, DiskSpace? disk)
    {
        // A segment must have a size that can be rewritten when the memory or the disk is nearly full.
        var (scale, stepBytes) = (store.Scale, Math.Min(BacklogBytes, disk?.StepBytes ?? long.MaxValue));
        return Limit(store) with
        {
            AnswerBytesMax = HeapBytes,
            WatchersBytesMax = Math.Max(StoreBytes, WatchBytes),
            Scale = scale with
            {
                SegmentBytes = (int)Math.Min(scale.SegmentBytes, 2 * stepBytes),
                MergedBytes = (int)Math.Min(scale.MergedBytes, stepBytes),
                GarbageBytes = (int)Math.Min(scale.GarbageBytes, stepBytes / 4),
            },
        };
    }

    /// <summary>Lowers the limits on the entries in memory to what fits.</summary>
    public NodeOptions Limit(NodeOptions node) => node with
    {
        SnapshotAfterBytes = Math.Min(node.SnapshotAfterBytes, BacklogBytes),
        KeepBytes = Math.Min(node.KeepBytes, BacklogBytes),
        MaxCatchUpBytes = Math.Min(node.MaxCatchUpBytes, CatchUpBytes),
    };
}
