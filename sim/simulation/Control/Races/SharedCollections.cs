using dnlib.DotNet;

namespace Vigil.Sim.Control.Races;

/// <summary>
/// Recognizes calls to those collections of .NET that are not thread-safe. Each call reads or writes the contents as
/// a whole.
/// </summary>
internal static class SharedCollections
{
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

    /// <summary>How a call uses the contents; null for any other call.</summary>
    public static SharedUse? Use(IMethod called, string where)
    {
        if (!called.MethodSig.HasThis || called.Name == ".ctor"
            || called.DeclaringType.ScopeType is not { FullName: var type } || !Types.Contains(type))
        {
            return null;
        }

        // A list is reversed in place, a sorted set is only enumerated backwards.
        var kind = Array.Exists(Reads, name => called.Name.String.StartsWith(name, StringComparison.Ordinal))
            || (called.Name == "Reverse" && type == "System.Collections.Generic.SortedSet`1")
            ? UseKind.Read
            : UseKind.Write;
        return new SharedUse(type, $"a {type[(type.LastIndexOf('.') + 1)..].Split('`')[0]}", kind, where)
        {
            IsOfContents = called.Name != "get_Count" && called.Name != "get_Length",
        };
    }
}
