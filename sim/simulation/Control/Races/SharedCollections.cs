using System.Runtime.CompilerServices;
using dnlib.DotNet;

namespace Vigil.Sim.Control.Races;

/// <summary>
/// Recognizes calls to those collections of .NET that are not thread-safe. Each call reads or writes the contents as
/// a whole.
/// </summary>
internal static class SharedCollections
{
    /// <summary>The <see cref="SharedUse.What"/> of a call through an interface.</summary>
    public const string Unknown = "collection";

    private static readonly HashSet<string> Interfaces = new(StringComparer.Ordinal)
    {
        "System.Collections.Generic.ICollection`1",
        "System.Collections.Generic.IDictionary`2",
        "System.Collections.Generic.IList`1",
        "System.Collections.Generic.IReadOnlyCollection`1",
        "System.Collections.Generic.IReadOnlyDictionary`2",
        "System.Collections.Generic.IReadOnlyList`1",
        "System.Collections.Generic.IReadOnlySet`1",
        "System.Collections.Generic.ISet`1",
    };

    private static readonly HashSet<string> Types = new(StringComparer.Ordinal)
    {
        "System.Collections.Generic.Dictionary`2",
        "System.Collections.Generic.HashSet`1",
        "System.Collections.Generic.LinkedList`1",
        "System.Collections.Generic.List`1",
        "System.Collections.Generic.PriorityQueue`2",
        "System.Collections.Generic.Queue`1",
        "System.Collections.Generic.SortedDictionary`2",
        "System.Collections.Generic.SortedList`2",
        "System.Collections.Generic.SortedSet`1",
        "System.Collections.Generic.Stack`1",
        "System.Text.StringBuilder",
    };

    /// <summary>The prefixes of the names of methods that write nothing.</summary>
    private static readonly string[] Reads =
    [
        "get_", "Get", "Contains", "TryGet", "TryPeek", "Peek", "ToArray", "ToString", "CopyTo", "IndexOf",
        "LastIndexOf", "Find", "Exists", "TrueForAll", "ForEach", "ConvertAll", "BinarySearch", "Slice", "AsReadOnly",
        "Overlaps", "Is", "SetEquals", "Equals",
    ];

    /// <summary>The uses that calls through an interface have turned out to be.</summary>
    private static readonly ConditionalWeakTable<Type, Dictionary<SharedUse, SharedUse?>> Resolved = [];

    /// <summary>How a call uses the contents; null for any other call.</summary>
    public static SharedUse? Use(IMethod called, string where)
    {
        if (!called.MethodSig.HasThis || called.Name == ".ctor"
            || called.DeclaringType.ScopeType is not { FullName: var type }
            || !(Types.Contains(type) || Interfaces.Contains(type)))
        {
            return null;
        }

        // A list is reversed in place, a sorted set is only enumerated backwards.
        var kind = Array.Exists(Reads, name => called.Name.String.StartsWith(name, StringComparison.Ordinal))
            || (called.Name == "Reverse" && type == "System.Collections.Generic.SortedSet`1")
            ? UseKind.Read
            : UseKind.Write;
        return new SharedUse(Types.Contains(type) ? type : Unknown, NameOf(type), kind, where)
        {
            IsOfContents = called.Name != "get_Count" && called.Name != "get_Length",
        };
    }

    /// <summary>
    /// What a call through an interface is on an object: the use of one of these collections, a thread-safe call, or
    /// null for neither. Called only by the thread that has the turn.
    /// </summary>
    public static SharedUse? Resolve(SharedUse use, object? collection)
    {
        if (collection?.GetType() is not { } type)
        {
            return null;
        }

        var known = Resolved.GetOrAdd(type, static _ => []);
        if (!known.TryGetValue(use, out var resolved))
        {
            var name = $"{type.Namespace}.{type.Name}";
            known[use] = resolved = Types.Contains(name) ? As(name, NameOf(name), use.Kind)
                : type.Namespace == "System.Collections.Concurrent" ? As(name, NameOf(name), UseKind.Call)
                : null;
        }

        return resolved;

        SharedUse As(string what, string name, UseKind kind) => new(what, name, kind, use.Where)
        {
            IsOfContents = use.IsOfContents,
            Owner = use.Owner,
            Number = SharedUses.NumberOf(what),
        };
    }

    private static string NameOf(string type) => $"a {type[(type.LastIndexOf('.') + 1)..].Split('`')[0]}";
}
