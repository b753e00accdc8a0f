namespace Vigil.Sim.RaceFinder;

/// <summary>Knows which classes of .NET's base library are not thread-safe, and which of their members write.</summary>
internal static class LibraryTypes
{
    /// <summary>The full name of <see cref="List{T}"/>.</summary>
    public const string List = "System.Collections.Generic.List`1";

    /// <summary>Collections for which every member writes unless it is known to read.</summary>
    private static readonly HashSet<string> GenericCollections = new(StringComparer.Ordinal)
    {
        "System.Collections.Generic.Dictionary`2",
        "System.Collections.Generic.HashSet`1",
        "System.Collections.Generic.LinkedList`1",
        List,
        "System.Collections.Generic.OrderedDictionary`2",
        "System.Collections.Generic.PriorityQueue`2",
        "System.Collections.Generic.Queue`1",
        "System.Collections.Generic.SortedDictionary`2",
        "System.Collections.Generic.SortedList`2",
        "System.Collections.Generic.SortedSet`1",
        "System.Collections.Generic.Stack`1",
        "System.Text.StringBuilder",
    };

    /// <summary>Matched by exact type, because some subclasses are thread-safe.</summary>
    private static readonly HashSet<string> OtherUnsafeTypes = new(StringComparer.Ordinal)
    {
        "System.Collections.ArrayList", "System.Collections.Hashtable", "System.Collections.Queue",
        "System.Collections.SortedList", "System.Collections.Stack",
        "System.Collections.ObjectModel.Collection`1", "System.Collections.ObjectModel.ObservableCollection`1",
        "System.Collections.Specialized.NameValueCollection", "System.Collections.Specialized.OrderedDictionary",
        "System.Data.DataRowCollection", "System.Data.DataTable",
        "System.IO.BinaryReader", "System.IO.BinaryWriter", "System.IO.MemoryStream", "System.IO.StreamReader",
        "System.IO.StreamWriter", "System.IO.StringReader", "System.IO.StringWriter",
        "System.Random", "System.Security.Cryptography.HashAlgorithm", "System.Security.Cryptography.IncrementalHash",
        "System.Text.Json.Nodes.JsonArray", "System.Text.Json.Nodes.JsonObject", "System.Text.Json.Utf8JsonWriter",
        "System.Xml.Linq.XElement",
    };

    /// <summary>Name prefixes of types that are immutable, or whose calls other parts of the search handle.</summary>
    private static readonly string[] IgnoredTypes =
    [
        "System.Array", "System.Attribute", "System.Buffers.", "System.Collections.Frozen.",
        "System.Collections.Generic.Comparer", "System.Collections.Generic.EqualityComparer",
        "System.Collections.Immutable.", "System.Delegate", "System.Diagnostics.", "System.Enum",
        "System.Globalization.", "System.Linq.", "System.MulticastDelegate", "System.Object", "System.Reflection.",
        "System.Resources.", "System.Runtime.", "System.String", "System.Text.Encoding",
        "System.Text.RegularExpressions.", "System.Threading.", "System.Time", "System.Tuple", "System.Type",
        "System.Uri", "System.ValueType", "System.Version",
    ];

    private static readonly string[] ReadPrefixes =
    [
        "get_", "Get", "Contains", "TryGet", "TryPeek", "Peek", "ToArray", "ToString", "CopyTo", "IndexOf",
        "LastIndexOf", "Find", "Exists", "TrueForAll", "ForEach", "ConvertAll", "BinarySearch", "Slice", "AsReadOnly",
        "Overlaps", "Is", "SetEquals", "Equals", "WriteTo", "WriteXml",
    ];

    private static readonly string[] WritePrefixes =
    [
        "Add", "Append", "Clear", "ComputeHash", "Dequeue", "Enqueue", "Import", "Insert", "Load", "Merge", "NewRow",
        "Next", "Pop", "Push", "Read", "Remove", "Seek", "Set", "set_", "Shuffle", "Sort", "Transform", "TryAdd",
        "TryComputeHash", "Write",
    ];

    /// <summary>Members that write although their names start like reads.</summary>
    private static readonly string[] WritingGetters =
        ["GetHashAndReset", "TryGetHashAndReset", "GetItems", "GetValueRefOrAddDefault"];

    /// <summary>Members that do not touch the items of a collection.</summary>
    private static readonly string[] Counts = ["get_Count", "get_Length"];

    /// <summary>Members whose result never changes.</summary>
    private static readonly string[] Constants = ["get_SyncRoot", "get_IsSynchronized", "get_IsFixedSize"];

    /// <summary>Whether a type is a generic collection that is not thread-safe, or a string builder.</summary>
    public static bool IsGenericCollection(string type) => GenericCollections.Contains(type);

    /// <summary>Whether concurrent calls can corrupt an instance of a type.</summary>
    public static bool IsUnsafe(string type) => GenericCollections.Contains(type) || OtherUnsafeTypes.Contains(type);

    /// <summary>Whether calls of a type are no preemption points.</summary>
    public static bool IsIgnored(string type) => type != "System.Diagnostics.Stopwatch"
        && (StartsWithAny(type, IgnoredTypes) || type.EndsWith("Exception", StringComparison.Ordinal));

    /// <summary>Whether a member is known to write nothing.</summary>
    public static bool Reads(string member) => StartsWithAny(member, ReadPrefixes) && !WritingGetters.Contains(member);

    /// <summary>How a member accesses an instance of a type for which <see cref="IsUnsafe"/> is true.</summary>
    public static UseKind KindOf(string type, string member)
    {
        if (Constants.Contains(member))
        {
            return UseKind.MemoryRead;
        }

        if (GenericCollections.Contains(type))
        {
            // A list is reversed in place, but a sorted set is only enumerated backward.
            var enumerates = member == "Reverse" && type == "System.Collections.Generic.SortedSet`1";
            return Reads(member) || enumerates ? UseKind.Read : UseKind.Write;
        }

        if (Reads(member))
        {
            // A Hashtable allows readers during a write. Most properties of the other types are constant.
            var isProperty = member.StartsWith("get_", StringComparison.Ordinal) && member != "get_Item";
            return isProperty || type == "System.Collections.Hashtable" ? UseKind.MemoryRead : UseKind.Read;
        }

        return StartsWithAny(member, WritePrefixes) || WritingGetters.Contains(member) ? UseKind.Write : UseKind.Call;
    }

    /// <summary>Whether a member touches more than the number of items.</summary>
    public static bool TouchesContents(string member) => !Counts.Contains(member);

    /// <summary>The name of a type without its namespace and arity.</summary>
    public static string ShortName(string type) => type[(type.LastIndexOf('.') + 1)..].Split('`')[0];

    /// <summary>The name of an instance in reports, such as <c>a List</c>.</summary>
    public static string InstanceName(string type)
    {
        var name = ShortName(type);
        return name[0] is 'A' or 'E' or 'I' or 'O' or 'X' ? $"an {name}" : $"a {name}";
    }

    private static bool StartsWithAny(string name, string[] prefixes) =>
        Array.Exists(prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));
}
