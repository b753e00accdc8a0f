using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Threading.Tasks.Sources;
using Vigil.Seams;
using static Vigil.Sim.Engine.HashRules;

namespace Vigil.Sim.Engine;

/// <summary>The rules of the state hash for the types of .NET.</summary>
internal static class RuntimeRules
{
    private const string Callback = "CancellationCallbackDelegate";
    private static readonly string[] ReaderLists = ["_blockedReadersHead", "_waitingReadersHead"];
    private static readonly string[] AllLists = [.. ReaderLists, "_blockedWritersHead", "_waitingWritersHead"];
    private static readonly Type? NodeType = typeof(CancellationTokenSource).GetNestedType("CallbackNode", Declared);
    private static readonly FieldInfo NodeId = FieldOf(NodeType, "Id");
    private static readonly FieldInfo RegisteredId = FieldOf(typeof(CancellationTokenRegistration), "_id");
    private static readonly FieldInfo RegisteredNode = FieldOf(typeof(CancellationTokenRegistration), "_node");
    private static readonly FieldInfo CallHasEnded = FieldOf(ChannelType("AsyncOperation"), "_completionReserved");

    /// <summary>The channels, with the fields that hold their lists of waiting calls.</summary>
    private static readonly (Type? Type, string[] Lists)[] Channels =
    [
        (ChannelType("BoundedChannel`1"), AllLists), (ChannelType("RendezvousChannel`1"), AllLists),
        (ChannelType("UnboundedChannel`1"), ReaderLists), (ChannelType("UnboundedPrioritizedChannel`1"), ReaderLists),
    ];

    /// <summary>The rules for code that doesn't depend on the order of a dictionary after removals.</summary>
    public static HashRules Basic { get; } = new(inherited: null)
    {
        ConstantTypes = [typeof(IConstant), typeof(ExecutionContext), typeof(TaskScheduler)],
        IgnoredFields =
        [
            // Versions, IDs and caches.
            (typeof(LinkedList<>), ["version"]),
            (typeof(PriorityQueue<,>), ["_version"]),
            (typeof(BitArray), ["_version"]),
            (typeof(Delegate), ["_methodBase"]),
            (typeof(Task), ["m_taskId"]),
            (typeof(ValueTask), ["_token"]),
            (typeof(ValueTask<>), ["_token"]),
            (typeof(ManualResetValueTaskSourceCore<>), ["_version"]),
            (NodeType, ["Id"]),
            (typeof(CancellationTokenSource).GetNestedType("Registrations", Declared),
                ["FreeNodeList", "NextAvailableId", "ThreadIDExecutingCallbacks"]),
            (typeof(Enumerable).GetNestedType("Iterator`1", Declared), ["_threadId"]),
            (ChannelType("AsyncOperation"), ["_currentId"]),

            // See WaitingCallsOf.
            (ChannelType("AsyncOperation`1"), ["Next", "Previous"]),
            .. Channels.Select(static channel => (channel.Type, (string[])[.. channel.Lists, Callback])),
        ],
        WithoutIdentity = [typeof(object)],

        // The fields of these types include caches or stack traces.
        Values =
        [
            By<IInterned>(static (hasher, interned) => hasher.AddNumber(interned.Number)),
            By<byte[]>(static (hasher, bytes) => hasher.AddSpan<byte>(bytes)),
            By<string>(static (hasher, text) => hasher.AddSpan<char>(text)),
            By<Exception>(static (hasher, exception) => hasher.AddObject(exception.Message)),
            By<ExceptionDispatchInfo>(static (hasher, captured) => hasher.AddObject(captured.SourceException)),
            By<MemberInfo>(static (hasher, member) => hasher.AddObject(member.ToString())),
        ],
        Structs = [AddMemory, AddRegistration, AddPromise],
        Additions = [WaitingCallsOf],
    };

    /// <summary>The rules for any code.</summary>
    public static HashRules Exact { get; } = new(Basic) { Additions = [FreeSlotsOf], Unordered = [HiddenOrder.IsOf] };

    private static Type? ChannelType(string name) =>
        Type.GetType($"System.Threading.Channels.{name}, System.Threading.Channels");

    private static void AddMemory(HeapHasher hasher, ReadOnlyMemory<byte> bytes) => hasher.AddSpan(bytes.Span);

    /// <summary>A source reuses the node of an ended registration, so only its token counts.</summary>
    private static void AddRegistration(HeapHasher hasher, CancellationTokenRegistration registration)
    {
        var boxed = registration == default ? null : (object)registration;
        var node = boxed is null ? null : RegisteredNode.GetValue(boxed);
        var hasEnded = node is not null && !Equals(NodeId.GetValue(node), RegisteredId.GetValue(boxed));
        hasher.AddObject(hasEnded ? registration.Token : node);
    }

    /// <summary>The completed promise of an async iterator has run its continuation, and never runs it again.</summary>
    private static void AddPromise(HeapHasher hasher, ManualResetValueTaskSourceCore<bool> promise)
    {
        var isCompleted = Promise<bool>.IsCompleted(ref promise);
        hasher.AddNumber(isCompleted ? 1 : 0);
        hasher.AddNumber(Promise<bool>.Result(ref promise) ? 1 : 0);
        hasher.AddNumber(promise.RunContinuationsAsynchronously ? 1 : 0);
        hasher.AddObject(Promise<bool>.Error(ref promise));
        hasher.AddObject(isCompleted ? null : Promise<bool>.Continuation(ref promise));
        hasher.AddObject(isCompleted ? null : Promise<bool>.State(ref promise));
        hasher.AddObject(isCompleted ? null : Promise<bool>.Context(ref promise));
    }

    private static FieldInfo FieldOf(Type? type, string name) =>
        type?.GetField(name, Declared) ?? throw Invariant.Unreachable($"{type} of this .NET has no field {name}.");

    private static bool Is(Type type, Type? definition) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == definition;

    /// <summary>The thread pool unlinks a canceled call from its channel at any time, so it doesn't count.</summary>
    private static Action<HeapHasher, object>? WaitingCallsOf(Type type)
    {
        if (Array.Find(Channels, channel => Is(type, channel.Type)).Lists is not { } lists)
        {
            return null;
        }

        return (hasher, channel) =>
        {
            foreach (var list in lists)
            {
                List<object> calls = [];
                lock (Read(channel, "SyncObj") ?? channel)
                {
                    for (var call = Read(channel, list); call is not null && !calls.Contains(call);)
                    {
                        calls.Add(call);
                        call = Read(call, "Next");
                    }
                }

                hasher.AddObject(calls.Where(static call => CallHasEnded.GetValue(call) is false).ToArray());
            }
        };
    }

    /// <summary>The free slots of a dictionary or a set decide where its next items are enumerated.</summary>
    private static Action<HeapHasher, object>? FreeSlotsOf(Type type)
    {
        if (!Is(type, typeof(Dictionary<,>)) && !Is(type, typeof(HashSet<>)))
        {
            return null;
        }

        var link = Is(type, typeof(HashSet<>)) ? "Next" : "next";
        return (hasher, collection) =>
        {
            // A free entry stores the next free slot as -3 minus its index.
            for (var slot = Read(collection, "_freeCount") is > 0 ? Read(collection, "_freeList") as int? : null;
                slot >= 0 && (Read(collection, "_entries") as Array)?.GetValue(slot.Value) is { } entry;
                slot = -3 - (Read(entry, link) as int?))
            {
                hasher.AddNumber(slot.Value);
            }
        };
    }

    /// <summary>Reads a private field or property.</summary>
    private static object? Read(object owner, string name)
    {
        const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        return owner.GetType().GetMember(name, Any) switch
        {
            [FieldInfo field] => field.GetValue(owner),
            [PropertyInfo property] => property.GetValue(owner),
            _ => throw Invariant.Unreachable($"{owner.GetType()} of this .NET has no member {name}."),
        };
    }

    private static class Promise<T>
    {
        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_completed")]
        public static extern ref bool IsCompleted(ref ManualResetValueTaskSourceCore<T> promise);

        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_result")]
        public static extern ref T Result(ref ManualResetValueTaskSourceCore<T> promise);

        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_error")]
        public static extern ref ExceptionDispatchInfo? Error(ref ManualResetValueTaskSourceCore<T> promise);

        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_continuation")]
        public static extern ref Action<object?>? Continuation(ref ManualResetValueTaskSourceCore<T> promise);

        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_continuationState")]
        public static extern ref object? State(ref ManualResetValueTaskSourceCore<T> promise);

        [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_capturedContext")]
        public static extern ref object? Context(ref ManualResetValueTaskSourceCore<T> promise);
    }
}
