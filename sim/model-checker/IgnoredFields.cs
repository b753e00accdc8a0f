using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Merging;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.ModelChecker;

/// <summary>What the state hash leaves out of Vigil's types, because it doesn't affect later behavior.</summary>
internal static class IgnoredFields
{
    /// <summary>The rules for Vigil's own scopes.</summary>
    public static HashRules Rules { get; } = new(RuntimeRules.Basic)
    {
        ConstantTypes =
        [
            // Settings and stateless helpers.
            typeof(StoreOptions), typeof(StoreScale), typeof(VigilClientOptions), typeof(ServerLimits),
            typeof(ServerIdentity), typeof(RaftOptions), typeof(ClientBase), typeof(IEntropy),

            // Statistics, a read buffer and a cache.
            typeof(OpCounts), typeof(ValueReader), typeof(PageCounts),

            // No scope has users, leases, alarms or a memory limit for calls.
            typeof(AuthStore), typeof(Authenticator), typeof(Lessor), typeof(Alarms), typeof(MemoryAccount),
            typeof(StoreBudget), typeof(MemoryTally),
        ],
        IgnoredFields =
        [
            // Statistics.
            (typeof(WatchHub), ["Totals"]),
            (typeof(WatchDelivery), ["CaughtUpTotal", "BlockedTotal", "CanceledTotal"]),
            (typeof(WatchMemoryLimit), ["PeakBytes", "EvictedTotal"]),
            (typeof(Keyspace), ["CopiedBytesPeak"]),
            (typeof(WatcherQueue), ["PassedOver", "HistoryTurns"]),
            (typeof(Watcher), ["ReadySince"]),

            // Scratch space that is reset before each use.
            (typeof(Keyspace), ["_copiedBytes"]),
            (typeof(WatcherGroup), ["_matches"]),
            (typeof(EventBatch), ["_events", "_count"]),

            // Positions that only order items. The items themselves are hashed in that order.
            (typeof(ReadPins), ["_taken"]),
            (typeof(WatchableStore), ["_streamsOpened"]),
            (typeof(WatchStream), ["Number"]),
            (typeof(EventBuffer), ["_ring", "_head"]),

            // A checker reads this field only when it is created.
            (typeof(Model.WatchRequest), ["StartRevision"]),
        ],
        WithoutIdentity = [typeof(Event), typeof(KeyValue), typeof(WatchOptions), typeof(Model.WatchRequest)],
        Values = MessageHashes.Values,
        Structs = [AddBytes],
        Additions = [static type => type == typeof(EventBuffer) ? AddBufferedEvents : null],
    };

    /// <summary>Adds a key or a value, without the rest of the array that holds it.</summary>
    private static void AddBytes(HeapHasher hasher, Bytes bytes) => hasher.AddSpan(bytes.Span);

    /// <summary>Adds the events of a ring buffer, regardless of their position in the ring.</summary>
    private static void AddBufferedEvents(HeapHasher hasher, object buffer)
    {
        foreach (var change in ((EventBuffer)buffer).Events)
        {
            hasher.AddObject(change);
        }
    }
}
