using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>
/// Uses the objects of a test framework by the names of their members, because each test assembly brings its own
/// version of its framework.
/// </summary>
internal static class Reflected
{
    private const BindingFlags All =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Weak references, so that assemblies loaded for a single execution can be unloaded.</summary>
    private static readonly ConditionalWeakTable<Type, ILookup<string, MethodBase>> Methods = [];

    private static readonly ConditionalWeakTable<Type, HashSet<string>> Names = [];

    /// <summary>Whether an object is of a class, or has an interface, with one of these full names.</summary>
    public static bool IsA(this object one, params ReadOnlySpan<string> names)
    {
        var its = NamesOf(one.GetType());
        foreach (var name in names)
        {
            if (its.Contains(name))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The full names of a type, its base classes and its interfaces, without type arguments.</summary>
    public static HashSet<string> NamesOf(Type type) => Names.GetOrAdd(type, static type =>
    [
        .. type.GetInterfaces().Append(type).Select(static one => $"{one.Namespace}.{one.Name}"),
        .. type.BaseType is { } parent ? NamesOf(parent) : [],
    ]);

    /// <summary>The value of a property; null if there is no such property.</summary>
    public static object? Get(this object one, string property) =>
        Find(one.GetType(), $"get_{property}", [])?.Invoke(one, BindingFlags.DoNotWrapExceptions, null, [], null);

    /// <summary>The value of a property that must have one.</summary>
    /// <exception cref="UncontrolledException">It has none.</exception>
    public static object Need(this object one, string property) =>
        one.Get(property) ?? throw Missing(one.GetType().Assembly, $"{one.GetType().Name}.{property}");

    /// <summary>The items of a list; none for null.</summary>
    public static IEnumerable<object> Items(this object? list) => (list as IEnumerable)?.OfType<object>() ?? [];

    /// <summary>Calls a method of an object, or a static one of a type. Optional arguments may be left out.</summary>
    /// <returns>Its result; the object itself if there is none.</returns>
    /// <exception cref="UncontrolledException">No such method takes these arguments.</exception>
    public static object Call(this object one, string name, params object?[] arguments)
    {
        var type = one as Type ?? one.GetType();
        var method = Find(type, name, arguments) ?? throw Missing(type.Assembly, $"{type.Name}.{name}");
        object?[] all = [.. arguments, .. method.GetParameters().Skip(arguments.Length).Select(_ => Type.Missing)];
        return (method is ConstructorInfo constructor
            ? constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, all, null)
            : method.Invoke(one, BindingFlags.DoNotWrapExceptions, null, all, null)) ?? one;
    }

    /// <summary>Creates an object of a type.</summary>
    public static object New(this Type type, params object?[] arguments) =>
        type.Call(ConstructorInfo.ConstructorName, arguments);

    /// <summary>A type that an assembly must have.</summary>
    /// <exception cref="UncontrolledException">It does not.</exception>
    public static Type Named(this Assembly assembly, string name) =>
        assembly.GetType(name) ?? throw Missing(assembly, name);

    /// <summary>An array of a type that is only known at run time.</summary>
    public static Array ArrayOf(this Type type, object item)
    {
        var array = Array.CreateInstance(type, 1);
        array.SetValue(item, 0);
        return array;
    }

    private static UncontrolledException Missing(Assembly assembly, string what) => new(
        $"{assembly.GetName().Name} {assembly.GetName().Version} is not supported: it has no {what}.");

    private static MethodBase? Find(Type type, string name, object?[] arguments) => Methods.GetOrAdd(
        type,
        static type => type.GetConstructors(All).Concat<MethodBase>(type.GetMethods(All))
            .Concat(type.GetInterfaces().SelectMany(static one => one.GetMethods()))
            .ToLookup(static method => method.Name, StringComparer.Ordinal))[name]
        .FirstOrDefault(method => method.GetParameters() is var parameters && parameters.Length >= arguments.Length
            && parameters.Index().All(one => one.Index >= arguments.Length ? one.Item.IsOptional
                : arguments[one.Index] is not { } given || one.Item.ParameterType.IsInstanceOfType(given)));
}
