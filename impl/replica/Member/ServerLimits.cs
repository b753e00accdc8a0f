namespace Vigil.Server;

/// <summary>The limits of the services.</summary>
public sealed record ServerLimits
{
    /// <summary>
    /// The bytes that gRPC and Protocol Buffers may add to a request. Source: etcd <c>grpcOverheadBytes</c>.
    /// </summary>
    internal const int GrpcOverheadBytes = 512 * 1024;

    /// <summary>
    /// The maximum size of a request in bytes; larger ones are refused. Fragments of watch responses may be half a
    /// MiB larger.
    /// </summary>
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

    /// <summary>
    /// The maximum size of a key in bytes; at least 1. By default, only <see cref="RequestBytesMax"/> limits it, as in
    /// etcd.
    /// </summary>
    public int KeyBytesMax { get; init; } = int.MaxValue;

    /// <summary>
    /// The maximum size of a value in bytes; at least 0. By default, only <see cref="RequestBytesMax"/> limits it.
    /// </summary>
    public int ValueBytesMax { get; init; } = int.MaxValue;

    /// <summary>
    /// The maximum size of keys, values and their history, in bytes. A request that would exceed it raises the alarm
    /// <c>NOSPACE</c>; then nothing can be added until a tenth is free again. 0 or below for no limit.
    /// </summary>
    public long QuotaBytes { get; init; } = 2L * 1024 * 1024 * 1024;

    /// <summary>
    /// The memory that the member may use, in bytes; 0 or below for no limit. It needs 250 MB itself, or two thirds of
    /// a smaller budget. A third of the rest limits what its store keeps in memory, like <see cref="QuotaBytes"/>: the
    /// index with a data directory, and all data without one.
    /// </summary>
    public long MemoryBudgetBytes { get; init; }

    /// <summary>
    /// The interval of progress notifications for idle watches that request them. Up to a tenth is added at random,
    /// so that they are not all sent at once. Above zero.
    /// </summary>
    public TimeSpan ProgressInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The maximum number of concurrent watch streams; more are refused as too many requests. At least 1.
    /// </summary>
    public int WatchStreamsMax { get; init; } = 100_000;

    /// <summary>The maximum number of watches on one stream; more are refused with the reason. At least 1.</summary>
    public int WatchesPerStreamMax { get; init; } = 1_000_000;

    /// <summary>
    /// The maximum number of responses that wait for a client that does not read, not counting one creation and one
    /// progress notification per watch. A client that exceeds it loses its stream. At least 1.
    /// </summary>
    public int UnreadAnswersMax { get; init; } = 10_000;

    /// <summary>The former name of <see cref="UnreadAnswersMax"/>.</summary>
    [Obsolete("Use UnreadAnswersMax.")]
    public int UnreadNoticesMax
    {
        get => UnreadAnswersMax;
        init => UnreadAnswersMax = value;
    }
}
