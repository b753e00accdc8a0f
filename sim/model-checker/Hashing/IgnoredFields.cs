using System.Collections;
using System.Reflection;
using System.Threading.Tasks.Sources;
using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Merging;
using Vigil.Core;
using Vigil.Raft;
using Vigil.Replica;
using Vigil.Seams;
using Vigil.Server;

namespace Vigil.Sim.ModelChecker;

/// <summary>Everything that the state hash leaves out, because it doesn't affect later behavior.</summary>
/// <remarks>
/// A missing entry only makes a search larger. A wrong entry merges states that differ, which
/// <see cref="IComponent.Audit"/> checks for.
/// </remarks>
internal static class IgnoredFields
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] ConstantTypes =
    [
        // Settings and stateless helpers.
        typeof(IConstant), typeof(StoreOptions), typeof(StoreScale), typeof(VigilClientOptions), typeof(ServerLimits),
        typeof(ServerIdentity), typeof(RaftOptions), typeof(ClientBase), typeof(IEntropy),

        // The environment of the search itself.
        typeof(ExecutionContext), typeof(TaskScheduler), typeof(MemberInfo),

        // Statistics, a read buffer and a cache.
        typeof(OpCounts), typeof(ValueReader), typeof(PageCounts),

        // No scope has users, leases, alarms or a memory limit for calls.
        typeof(AuthStore), typeof(Authenticator), typeof(Lessor), typeof(Alarms), typeof(MemoryAccount),
        typeof(StoreBudget), typeof(MemoryTally),
    ];

    private static readonly (Type? Type, string[] Names)[] Fields =
    [
        // Versions, IDs and caches of the runtime.
        (typeof(LinkedList<>), ["version"]),
        (typeof(BitArray), ["_version"]),
        (typeof(Delegate), ["_methodBase"]),
        (typeof(Task), ["m_taskId"]),
        (typeof(ValueTask), ["_token"]),
        (typeof(ValueTask<>), ["_token"]),
        (typeof(ManualResetValueTaskSourceCore<>), ["_version"]),
        (typeof(CancellationTokenRegistration), ["_id"]),
        (typeof(CancellationTokenSource).GetNestedType("CallbackNode", Declared), ["Id"]),
        (typeof(CancellationTokenSource).GetNestedType("Registrations", Declared), ["FreeNodeList", "NextAvailableId"]),

        // Statistics.
        (typeof(WatchHub), ["Totals"]),
        (typeof(WatchDelivery), ["CaughtUpTotal", "BlockedTotal", "CanceledTotal"]),
        (typeof(WatchMemoryLimit), ["PeakBytes", "EvictedTotal"]),
        (typeof(Keyspace), ["CopiedBytesPeak"]),
        (typeof(WatchStream), ["PassedOver", "HistoryTurns"]),
        (typeof(Watcher), ["ReadySince"]),

        // Scratch space that is reset before each use.
        (typeof(Keyspace), ["_copiedBytes"]),
        (typeof(WatcherGroup), ["_matches"]),
        (typeof(WatchStream), ["_batch", "_batched"]),

        // Positions that only order items. The items themselves are hashed in that order.
        (typeof(ReadPins), ["_taken"]),
        (typeof(WatchableStore), ["_streamsOpened"]),
        (typeof(WatchStream), ["Number"]),
        (typeof(EventBuffer), ["_ring", "_head"]),

        // A checker reads this field only when it is created.
        (typeof(Model.WatchRequest), ["StartRevision"]),
    ];

    /// <summary>The listed fields that don't exist, for example because the runtime has renamed them.</summary>
    public static IEnumerable<string> Unknown =>
        from entry in Fields
        from name in entry.Names.Except(entry.Type?.GetFields(Declared).Select(NameOf) ?? [])
        select $"{entry.Type?.Name}.{name}";

    /// <summary>Whether the objects of a type are left out entirely.</summary>
    public static bool IsConstant(Type type) => Array.Exists(ConstantTypes, type.IsAssignableTo);

    /// <summary>Returns the fields that a type declares and the hash includes.</summary>
    public static IEnumerable<FieldInfo> HashedFieldsOf(Type type)
    {
        var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : type;
        var ignored = Fields.Where(entry => entry.Type == definition).SelectMany(static entry => entry.Names);
        return type.GetFields(Declared)
            .Where(field => !ignored.Contains(NameOf(field)))
            .OrderBy(static field => field.MetadataToken);
    }

    /// <summary>The name of a field, or of the property that the field belongs to.</summary>
    private static string NameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];
}
