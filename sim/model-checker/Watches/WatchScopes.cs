using static Vigil.Sim.ModelChecker.ClientScope;
using static Vigil.Sim.ModelChecker.Situations;
using static Vigil.Sim.ModelChecker.MemberRole;
using static Vigil.Sim.ModelChecker.WatchScope;
using static Vigil.Sim.ModelChecker.WatchShapes;
using static Vigil.Sim.ModelChecker.WriteKind;

namespace Vigil.Sim.ModelChecker;

/// <summary>The scopes in which every state of the watch is checked.</summary>
internal static class WatchScopes
{
    private const Situations Resuming = Events | CatchUp | LostMessage | Reconnect;

    private static readonly ClientScope Failover = new(
        "watch-failover", Resuming | FullBuffer | LaggingMember | CompactionError | Progress)
    {
        Endpoints = [Leader, Follower],
        Starts = [0, 3],
        Writes = 3,
        WriteKinds = [PutA, DeleteBoth],
        Compactions = 1,
        Breaks = AnyNumber,
        ProgressRequests = 1,
    };

    private static readonly ClientScope Combined = new(
        "watch-combined", Resuming | Progress | SharedWatch | LaggingMember)
    {
        Endpoints = [Leader, Follower],
        Consumers = [BothKeys, KeyA],
        MergeWatches = true,
        Starts = [0],
        Writes = 1,
        Compactions = 1,
        Breaks = 1,
        ProgressRequests = 1,
    };

    private static readonly ClientScope Etcd = new(
        "watch-etcd", Resuming | Notification | ComparedKeys | CompactionError)
    {
        ActsAsEtcd = true,
        Consumers = [KeyA with { ProgressNotify = true }],
        Writes = 2,
        WriteKinds = [PutA, PutB],
        Compactions = 1,
        Breaks = AnyNumber,
        Checks = 2,
    };

    /// <summary>The scopes of the default tests.</summary>
    public static IReadOnlyList<WatchScope> Quick { get; } = [.. StreamScopes(), .. ClientScopes()];

    /// <summary>The scopes that take minutes.</summary>
    public static IReadOnlyList<WatchScope> Large { get; } =
    [
        new StreamScope("stream-large", Progress | FullBuffer | Cancellation | CompactionError)
        {
            Writes = 2,
            Watches = 3,
            Starts = [0, 2, 4],
            Compactions = 1,
            ProgressRequests = 2,
            Cancellations = 1,
        },
        new ClientScope("watch-progress-large", Resuming | SharedWatch | Progress)
        {
            Consumers = [BothKeys, BothKeys],
            MergeWatches = true,
            Starts = [0],
            Writes = 1,
            Breaks = 1,
            ProgressRequests = 2,
        },
        Failover with { Name = "watch-failover-large", Writes = 4, Starts = [0, 2, 3] },
        Failover with { Name = "watch-writes-large", Writes = 5 },
        new ClientScope("watch-reset-large", Resuming | LostHistory | KeptHistory | CompactionError | LaggingMember)
        {
            Endpoints = [Leader, Follower],
            Starts = [0],
            Writes = 2,
            Compactions = 1,
            Breaks = AnyNumber,
            Resets = 2,
        },
        Combined with
        {
            Name = "watch-combined-large",
            Required = Combined.Required | FullBuffer | CompactionError,
            Consumers = [BothKeys, BothKeys],
            Writes = 2,
        },
    ];

    private static StreamScope[] StreamScopes() =>
    [
        new("stream-events", Events | FullBuffer | CatchUp | CompactionError)
        {
            // With this limit, a write leaves the previous values for the reader to load.
            Store = SmallestStore with { BufferBytesMax = 1 },
            Writes = 3,
            WriteKinds = [PutA, PutBoth, DeleteBoth],
            Shapes = [KeyA with { PrevKv = true }, BothKeys with { PrevKv = true }],
            Starts = [0, 2, 3],
            Compactions = 1,
            Scrubs = 1,
        },
        new("stream-filters", Events | FullBuffer | CatchUp)
        {
            Store = SmallestStore with { BufferEventsMax = 2, BatchEventsMax = 2, SyncRevisionsMax = 2 },
            Writes = 3,
            WriteKinds = [PutA, PutB, PutThenDelete],
            Shapes = [KeyA, RangeB, BothKeys with { NoDelete = true }, BothKeys with { NoPut = true, PrevKv = true }],
            Starts = [0, 2, 3],
        },
        new("stream-public-read", Events | CatchUp | Progress)
        {
            // The last limit allows one event, but not two events.
            Store = SmallestStore with { BufferEventsMax = 2, BatchEventsMax = 4, AnswerBytesMax = 300 },
            UsesPublicRead = true,
            Writes = 3,
            Shapes = [BothKeys, RangeB],
            ProgressRequests = 1,
        },
        new("stream-ranges", Events)
        {
            Writes = 1,
            WriteKinds = [PutBoth],
            Watches = 3,
            Shapes = [BothKeys, RangeB, Between("a", "b")],
            Starts = [0],
        },
        new("stream-ids", Rejection | Cancellation)
        {
            Writes = 1,
            Watches = 2,
            Shapes = [BothKeys, KeyA with { WatchId = 1 }, Between("b", "a")],
            Starts = [0, -1],
            Cancellations = 1,
        },
        new("stream-progress", Progress | FullBuffer | CatchUp)
        {
            Writes = 2,
            Watches = 2,
            Starts = [0, 2, 3, 4],
            ProgressRequests = 2,
        },
        new("stream-future", Progress | Cancellation | CatchUp)
        {
            Writes = 1,
            Watches = 2,
            Starts = [2, 9],
            ProgressRequests = 2,
            Cancellations = 1,
        },
        new("stream-ticks", Notification)
        {
            Writes = 1,
            Watches = 2,
            Shapes = [BothKeys with { NoPut = true, ProgressNotify = true }, KeyA with { ProgressNotify = true }],
            Starts = [0, 3],
            Ticks = 2,
        },
        new("stream-cancel", Cancellation | CompactionError | Progress)
        {
            Writes = 2,
            Watches = 2,
            Starts = [2],
            ProgressRequests = 1,
            Cancellations = 1,
            Compactions = 1,
        },
        new("stream-eviction", Eviction | CompactionError | Progress)
        {
            // All buffers together hold two events.
            Store = SmallestStore with { BufferEventsMax = 2, BuffersBytesMax = 400 },
            Writes = 3,
            Watches = 2,
            Starts = [2],
            ProgressRequests = 1,
            Compactions = 1,
        },
        new("stream-snapshot", CatchUp | CompactionError | Progress)
        {
            Writes = 3,
            WriteKinds = [PutA, DeleteBoth],
            Starts = [0, 2, 4],
            Snapshots = 1,
            ProgressRequests = 1,
        },
        new("stream-preemption", Preemption | CatchUp)
        {
            HasPreemptions = true,
            Writes = 2,
            Watches = 2,
            MemoryShortages = 1,
        },
    ];

    private static ClientScope[] ClientScopes() =>
    [
        new("watch-reconnect", Resuming | FullBuffer | CompactionError | Progress)
        {
            Writes = 3,
            Compactions = 1,
            Breaks = AnyNumber,
            ProgressRequests = 1,
        },
        new("watch-ticks", Resuming | Notification | Cancellation)
        {
            Consumers = [KeyA with { ProgressNotify = true }],
            FlushBytes = 4096,
            Writes = 2,
            WriteKinds = [PutA, PutB],
            Breaks = 1,
            Ticks = 2,
            Cancellations = 1,
        },
        new("watch-cursor", Resuming | Crash | Resync)
        {
            Resync = true,
            Writes = 2,
            Compactions = 1,
            Breaks = 1,
            Crashes = 1,
        },
        new("watch-resync", Resuming | FullBuffer | Resync | Fragment | Progress)
        {
            Consumers = [BothKeys with { PrevKv = true, Fragment = true }],
            Resync = true,
            Writes = 3,
            WriteKinds = [PutBoth, DeleteBoth],
            Compactions = 1,
            Breaks = 1,
            ProgressRequests = 1,
        },
        new("watch-reset", Events | Reconnect | LostHistory | KeptHistory)
        {
            Starts = [0],
            Writes = 2,
            Resets = 2,
        },
        new("watch-reset-cursor", Events | Crash | LostHistory | KeptHistory)
        {
            Resync = true,
            Starts = [0],
            Writes = 2,
            WriteKinds = [PutA, PutB],
            Crashes = 1,
            Resets = 1,
        },
        Etcd,
        Failover,
        new("watch-merged", Events | SharedWatch | SlowConsumer)
        {
            Consumers = [BothKeys with { PrevKv = true }, RangeB],
            MergeWatches = true,
            Starts = [0],
            Writes = 3,
            WriteKinds = [PutBoth],
        },
        Combined,
        Combined with
        {
            Name = "watch-merged-lagging",
            Required = Events | SharedWatch | FullBuffer | CatchUp | CompactionError,
            Endpoints = [Follower, Leader],
            Consumers = [BothKeys, BothKeys],
            Writes = 2,
            Breaks = 0,
            ProgressRequests = 0,
        },
    ];
}
