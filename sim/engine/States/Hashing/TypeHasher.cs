using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>Hashes the objects of one type.</summary>
/// <param name="Tag">Distinguishes the type from other types. All collections have the same tag.</param>
/// <param name="HasIdentity">Whether it matters that two references lead to the same object.</param>
/// <param name="AddContent">Adds the content of an object to a hash.</param>
internal sealed record TypeHasher(long Tag, bool HasIdentity, Action<HeapHasher, object> AddContent)
{
    /// <summary>Compiles the hasher of a type. <see cref="HashRules.HasherOf"/> caches the result.</summary>
    public static TypeHasher Create(Type type, HashRules rules)
    {
        if (rules.IsConstant(type))
        {
            return new(TagOf(type), HasIdentity: false, static (_, _) => { });
        }

        if (rules.All(static its => its.Values).FirstOrDefault(value => type.IsAssignableTo(value.Type)).Add is { } add)
        {
            return new(TagOf(type), HasIdentity: false, add);
        }

        var fields = new FieldHashers(rules);
        var plain = FindItemType(type) is { } itemType
            ? new TypeHasher(TagOf(typeof(Array)), HasIdentity: !type.IsArray, fields.ForItems(itemType))
            : new(TagOf(type), !rules.All(static its => its.WithoutIdentity).Contains(type), fields.ForFields(type));
        var additions = rules.All(static its => its.Additions).Select(addition => addition(type));
        return plain with { AddContent = additions.Aggregate(plain.AddContent, static (all, more) => all + more) };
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

    private static long TagOf(Type type) => unchecked((long)Hash64.Append<char>(0, type.ToString()));
}
