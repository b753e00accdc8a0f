namespace Vigil.Server;

/// <summary>Specifies a server's limits on requests, data size, memory and watches.</summary>
public sealed record ServerLimits
{
    /// <summary>
    /// The bytes that gRPC and Protocol Buffers may add to a request. Source: etcd <c>grpcOverheadBytes</c>.
    /// </summary>
    internal const int GrpcOverheadBytes = 512 * 1024;

    /// <summary>Gets the maximum size of a request in bytes. The default is 1.5 MiB.</summary>
    /// <remarks>
    /// The server rejects larger requests. The limit also applies to fragments of watch responses, which can be up to
    /// 512 KiB larger.
    /// </remarks>
    public int RequestBytesMax { get; init; } = 3 * 512 * 1024;

    /// <summary>
    /// The maximum number of operations in a transaction. It only applies to new requests: entries in the log are
    /// applied regardless, so that all members behave alike. See <see cref="Core.StoreOptions.TxnOpsMax"/>.
    /// </summary>
    internal int TxnOpsMax { get; init; } = new Core.StoreOptions().TxnOpsMax;

    /// <summary>Overrides the size of fragments, in the simulation; otherwise null.</summary>
    internal int? MaxFragmentBytes { get; init; }

    /// <summary>The maximum size of a fragment in bytes: that of a request on the wire, as in etcd.</summary>
    internal int FragmentBytes =>
        MaxFragmentBytes ?? (int)Math.Min(int.MaxValue, (long)RequestBytesMax + GrpcOverheadBytes);

    /// <summary>Gets the maximum size of a key in bytes. The minimum is 1.</summary>
    /// <remarks>By default, only <see cref="RequestBytesMax"/> limits the size, as in etcd.</remarks>
    public int KeyBytesMax { get; init; } = int.MaxValue;

    /// <summary>Gets the maximum size of a value in bytes. The minimum is 0.</summary>
    /// <remarks>By default, only <see cref="RequestBytesMax"/> limits the size.</remarks>
    public int ValueBytesMax { get; init; } = int.MaxValue;

    /// <summary>
    /// Gets the maximum total size of keys, values and their history, in bytes. The default is 2 GiB. Zero or a
    /// negative value means no limit.
    /// </summary>
    /// <remarks>
    /// A request that would exceed the quota raises the <c>NOSPACE</c> alarm. The server then rejects writes that add
    /// data until one tenth of the quota is free again.
    /// </remarks>
    public long QuotaBytes { get; init; } = 2L * 1024 * 1024 * 1024;

    /// <summary>
    /// Gets the amount of memory that the member can use, in bytes. The default, zero, or a negative value means the
    /// heap limit of the process.
    /// </summary>
    /// <remarks>
    /// Set this property if the host needs a part of the heap for itself. The store can use 9/16 of what remains after
    /// 128 MiB for the runtime. This limit is enforced in the same way as <see cref="QuotaBytes"/>.
    /// </remarks>
    public long MemoryBudgetBytes { get; init; }

    /// <summary>
    /// Gets the interval between progress notifications for idle watches that request them. The default is 10 minutes.
    /// </summary>
    /// <remarks>
    /// The server adds up to 10 percent of random jitter, so that it doesn't send all notifications at once. The value
    /// must be positive.
    /// </remarks>
    public TimeSpan ProgressInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Gets the maximum number of concurrent watch streams. The default is 100,000, and the minimum is 1.
    /// </summary>
    /// <remarks>
    /// The server rejects additional streams with etcd's "too many requests" error. All streams together can also use
    /// at most 1/32 of the heap.
    /// </remarks>
    public int WatchStreamsMax { get; init; } = 100_000;

    /// <summary>
    /// Gets the maximum number of watches on one stream. The default is 1,000,000, and the minimum is 1.
    /// </summary>
    /// <remarks>
    /// The server rejects additional watches with a response that gives the reason. All watches together can also use
    /// at most 1/16 of the heap.
    /// </remarks>
    public int WatchesPerStreamMax { get; init; } = 1_000_000;

    /// <summary>
    /// Gets the maximum number of unread responses on one watch stream. The default is 10,000, and the minimum is 1.
    /// </summary>
    /// <remarks>
    /// The server closes the stream of a client that exceeds the limit because it doesn't read its responses. For each
    /// watch, one creation response and one progress notification don't count toward the limit.
    /// </remarks>
    public int UnreadAnswersMax { get; init; } = 10_000;
}
