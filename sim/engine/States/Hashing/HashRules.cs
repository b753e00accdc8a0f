using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>Says what the state hash leaves out, and which types it doesn't hash by their fields.</summary>
/// <remarks>
/// A missing rule only makes a search larger. A wrong rule merges states that differ, which
/// <see cref="IComponent.Audit"/> checks for. Thread-safe.
/// </remarks>
/// <param name="inherited">The rules that also apply; null for none.</param>
internal sealed class HashRules(HashRules? inherited)
{
    /// <summary>Selects the instance members that a type declares itself.</summary>
    public const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The field in which an iterator remembers the thread that has created it.</summary>
    private const string IteratorThread = "<>l__initialThreadId";

    private readonly HashRules? _inherited = inherited;
    private readonly ConditionalWeakTable<Type, TypeHasher> _hashers = [];

    /// <summary>The types whose objects are left out entirely.</summary>
    public Type[] ConstantTypes { get; init; } = [];

    /// <summary>The fields that are left out. A property's name stands for its backing field.</summary>
    public (Type? Type, string[] Names)[] IgnoredFields { get; init; } = [];

    /// <summary>The immutable types, of which two equal objects count as the same object.</summary>
    public Type[] WithoutIdentity { get; init; } = [];

    /// <summary>The types that a function hashes in place of their fields. See <see cref="By"/>.</summary>
    public (Type Type, Action<HeapHasher, object> Add)[] Values { get; init; } = [];

    /// <summary>The same for structs: static methods that take the hasher and the struct.</summary>
    public Delegate[] Structs { get; init; } = [];

    /// <summary>Returns what to hash of a type in addition to its fields or items; null for nothing.</summary>
    public Func<Type, Action<HeapHasher, object>?>[] Additions { get; init; } = [];

    /// <summary>Selects the fields whose set or dictionary is hashed regardless of its order.</summary>
    public Func<FieldInfo, bool>[] Unordered { get; init; } = [];

    /// <summary>The ignored fields that don't exist, for example because the runtime has renamed them.</summary>
    public IEnumerable<string> UnknownFields =>
        from entry in All(static rules => rules.IgnoredFields)
        from name in entry.Names.Except(entry.Type?.GetFields(Declared | BindingFlags.Static).Select(NameOf) ?? [])
        select $"{entry.Type?.Name}.{name}";

    /// <summary>Creates an entry of <see cref="Values"/>.</summary>
    public static (Type, Action<HeapHasher, object>) By<T>(Action<HeapHasher, T> add) =>
        (typeof(T), (hasher, item) => add(hasher, (T)item));

    /// <summary>Lists one kind of rules, including the inherited ones.</summary>
    public IEnumerable<T> All<T>(Func<HashRules, T[]> kind) => kind(this).Concat(_inherited?.All(kind) ?? []);

    /// <summary>Gets the hasher of a type.</summary>
    public TypeHasher HasherOf(Type type) => _hashers.GetOrAdd(type, key => TypeHasher.Create(key, this));

    /// <summary>Whether the objects of a type are left out entirely.</summary>
    public bool IsConstant(Type type) => All(static rules => rules.ConstantTypes).Any(type.IsAssignableTo);

    /// <summary>Returns the fields that a type declares and the hash includes.</summary>
    public IEnumerable<FieldInfo> HashedFieldsOf(Type type) => type.GetFields(Declared)
        .Where(field => !IsIgnored(field) && field.Name != IteratorThread)
        .OrderBy(static field => field.MetadataToken);

    /// <summary>Whether a field is among the <see cref="IgnoredFields"/>.</summary>
    public bool IsIgnored(FieldInfo field)
    {
        var type = field.DeclaringType;
        var definition = type is { IsGenericType: true } ? type.GetGenericTypeDefinition() : type;
        return All(static rules => rules.IgnoredFields)
            .Any(entry => (entry.Type == definition || entry.Type == type) && entry.Names.Contains(NameOf(field)));
    }

    /// <summary>The name of a field, or of the property or parameter that the field belongs to.</summary>
    public static string NameOf(FieldInfo field) =>
        field.Name.TrimStart('<').Split('>')[0] is [_, ..] name ? name : field.Name;
}
