using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Google.Protobuf;
using Vigil.Core;

namespace Vigil.Sim.ModelChecker;

/// <summary>Hashes the objects of one type.</summary>
/// <param name="Tag">Distinguishes the type from other types. All collections have the same tag.</param>
/// <param name="HasIdentity">Whether it matters that two references lead to the same object.</param>
/// <param name="AddContent">Adds the content of an object to a hash.</param>
internal sealed record TypeHasher(long Tag, bool HasIdentity, Action<HeapHasher, object> AddContent)
{
    private static readonly ConditionalWeakTable<Type, TypeHasher> Known = [];

    /// <summary>Immutable types that are hashed by their fields, and the type of lock objects.</summary>
    private static readonly Type[] WithoutIdentity =
        [typeof(Event), typeof(KeyValue), typeof(WatchOptions), typeof(Model.WatchRequest), typeof(object)];

    /// <summary>Types whose fields include caches or stack traces. They are hashed by value.</summary>
    private static readonly (Type Type, Action<HeapHasher, object> AddContent)[] Values =
    [
        By<IInterned>(static (hasher, interned) => hasher.AddNumber(interned.Number)),
        By<byte[]>(static (hasher, bytes) => hasher.AddSpan<byte>(bytes)),
        By<string>(static (hasher, text) => hasher.AddSpan<char>(text)),
        By<ByteString>(static (hasher, bytes) => hasher.AddSpan(bytes.Span)),
        By<Exception>(static (hasher, exception) => hasher.AddObject(exception.Message)),
        By<ExceptionDispatchInfo>(static (hasher, captured) => hasher.AddObject(captured.SourceException)),
        By<IMessage>(static (hasher, message) =>
        {
            hasher.AddSpan<byte>(message.ToByteArray());
            hasher.AddObject((message as Api.WatchResponse)?.Snapshot);
        }),
    ];

    /// <summary>Gets the hasher of a type. Thread-safe.</summary>
    public static TypeHasher Of(Type type) => Known.GetOrAdd(type, Create);

    private static TypeHasher Create(Type type)
    {
        if (IgnoredFields.IsConstant(type))
        {
            return new(TagOf(type), HasIdentity: false, static (_, _) => { });
        }

        if (Array.Find(Values, value => value.Type.IsAssignableFrom(type)).AddContent is { } addValue)
        {
            return new(TagOf(type), HasIdentity: false, addValue);
        }

        if (FindItemType(type) is { } itemType)
        {
            return new(TagOf(typeof(Array)), HasIdentity: !type.IsArray, FieldHashers.ForItems(itemType));
        }

        var addFields = FieldHashers.ForFields(type);
        var addContent = type == typeof(EventBuffer) ? addFields + AddBufferedEvents : addFields;
        return new(TagOf(type), HasIdentity: !WithoutIdentity.Contains(type), addContent);
    }

    /// <summary>The item type of a collection that is hashed by its items; null for any other type.</summary>
    /// <remarks>Other objects refer to the nodes of a linked list, so a linked list is hashed by its fields.</remarks>
    private static Type? FindItemType(Type type)
    {
        var isFromRuntime = type.Namespace?.StartsWith("System.Collections", StringComparison.Ordinal) == true;
        var isCollectionExpression = type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);
        var isLinkedList = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(LinkedList<>);
        return (isFromRuntime || isCollectionExpression) && !isLinkedList && !type.IsArray
            ? type.GetInterface(typeof(IReadOnlyCollection<>).Name)?.GenericTypeArguments[0]
            : type.GetElementType();
    }

    /// <summary>Adds the events of a ring buffer, regardless of their position in the ring.</summary>
    private static void AddBufferedEvents(HeapHasher hasher, object buffer)
    {
        foreach (var change in ((EventBuffer)buffer).Events)
        {
            hasher.AddObject(change);
        }
    }

    private static long TagOf(Type type) => unchecked((long)Hash64.Append<char>(0, type.ToString()));

    private static (Type, Action<HeapHasher, object>) By<T>(Action<HeapHasher, T> addContent) =>
        (typeof(T), (hasher, item) => addContent(hasher, (T)item));
}
