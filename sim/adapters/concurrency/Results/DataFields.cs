using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Concurrency.Results;

/// <summary>A field that holds data which the callers of a type can read.</summary>
/// <param name="Name">The name in reports.</param>
/// <param name="Field">The field.</param>
/// <param name="IsExposed">Whether callers get the field's own value, and not a value computed from it.</param>
internal sealed record DataField(string Name, FieldInfo Field, bool IsExposed);

/// <summary>Finds the public fields of a type, and the fields that its public properties read.</summary>
/// <remarks>Reading fields runs none of the type's code, which could block or have side effects.</remarks>
internal static class DataFields
{
    private const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;

    private static readonly ConditionalWeakTable<Type, DataField[]> Known = [];

    /// <summary>Returns the data fields of a type.</summary>
    public static DataField[] Of(Type type) => Known.GetOrAdd(type, Find);

    /// <summary>Returns the public properties whose getters run the user's code, except those of spans.</summary>
    public static IEnumerable<PropertyInfo> ComputedProperties(Type type) =>
        from property in type.GetProperties(Public)
        let getter = property.GetGetMethod()
        where getter is not null && !IsGenerated(getter) && !IsGenerated(type) && !CodeNames.IsOfFramework(getter)
        where property.GetIndexParameters() is [] && !property.PropertyType.IsByRefLike
        select property;

    /// <summary>Whether the author of a type has overridden a method of <see cref="object"/>.</summary>
    public static bool Overrides(Type type, string method, params Type[] parameters) =>
        type.GetMethod(method, parameters) is { } found
        && found.DeclaringType != typeof(object) && found.DeclaringType != typeof(ValueType);

    /// <summary>Whether the compiler has written a member.</summary>
    public static bool IsGenerated(MemberInfo? member) =>
        member?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) == true;

    /// <summary>Whether a type is an entry of a dictionary.</summary>
    public static bool IsPair(Type type) => type.Name is "KeyValuePair`2" or "DictionaryEntry";

    private static DataField[] Find(Type type)
    {
        // The computed properties of .NET's own classes, such as Task and Stream, show their state and not their data.
        var hasPlainGetters = IsPair(type) || IsGenerated(type);
        var readByProperties =
            from property in type.GetProperties(Public)
            let getter = property.GetGetMethod()
            where getter is not null && property.GetIndexParameters().Length == 0
            let isExposed = hasPlainGetters || IsGenerated(getter)
            where isExposed || !CodeNames.IsOfFramework(getter)
            from field in FieldsReadBy(getter, type, visited: [])
            select new DataField(isExposed ? property.Name : NameOf(field), field, isExposed);
        var publicFields = type.GetFields(Public).Select(static field => new DataField(field.Name, field, true));
        return
        [
            .. readByProperties.Concat(publicFields).OrderByDescending(static data => data.IsExposed)
                .DistinctBy(static data => data.Field.FieldHandle),
        ];
    }

    /// <summary>Follows calls to other methods of the same type, such as a private property.</summary>
    private static IEnumerable<FieldInfo> FieldsReadBy(MethodBase method, Type type, HashSet<MethodBase> visited) =>
        !visited.Add(method) ? [] : MethodBodies.MembersUsedBy(method)
            .Where(member => member.DeclaringType?.IsAssignableFrom(type) == true)
            .SelectMany(member => member switch
            {
                FieldInfo { IsStatic: false } field => [field],
                MethodInfo { IsStatic: false } called when !CodeNames.IsOfFramework(called) =>
                    FieldsReadBy(called, type, visited),
                _ => [],
            });

    /// <summary>The compiler puts the name of a property or a captured parameter in angle brackets.</summary>
    private static string NameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];
}
