using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Vigil.Sim.Engine;

/// <summary>Formats values completely, so that their texts can be compared.</summary>
/// <param name="formatScalar">Formats a value that has a custom ToString or no public data.</param>
internal sealed class ValueText(Func<object, string> formatScalar)
{
    /// <summary>Formats a value with its elements and public data, unless its type has a custom ToString.</summary>
    public string Of(object? value) => Format(value, []);

    private string Format(object? value, object?[] parents)
    {
        if (parents.Contains(value, ReferenceEqualityComparer.Instance))
        {
            return "(cycle)";
        }

        return value switch
        {
            null => "null",
            byte number => $"{number}",
            string or int or long or bool => formatScalar(value),
            ITuple tuple => $"({Join(Enumerable.Range(0, tuple.Length).Select(i => tuple[i]))})",
            _ when HasCustomText(value.GetType()) => formatScalar(value),
            IEnumerable items when IsCollection(items) => $"[{Join(items.Cast<object?>())}]",
            _ when DataOf(value).ToList() is [_, ..] data =>
                $"{value.GetType().Name} {{ {string.Join(", ", data.Select(FormatMember))} }}",
            _ => formatScalar(value),
        };

        string FormatChild(object? child) => Format(child, [.. parents, value]);

        string FormatMember((string Name, object? Value) member) => $"{member.Name} = {FormatChild(member.Value)}";

        string Join(IEnumerable<object?> items) => string.Join(", ", items.Select(FormatChild));
    }

    private static bool HasCustomText(Type type) =>
        type.GetMethod(nameof(ToString), Type.EmptyTypes) is { } method
        && method.DeclaringType != typeof(object)
        && method.DeclaringType != typeof(ValueType)
        && !IsGenerated(method);

    // Other sequences may be infinite.
    private static bool IsCollection(IEnumerable items) => items is ICollection || items.GetType().GetInterfaces()
        .Any(static type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyCollection<>));

    /// <summary>Reads the public auto-properties and fields, which runs none of the type's own code.</summary>
    private static IEnumerable<(string Name, object? Value)> DataOf(object value)
    {
        const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
        var properties = value.GetType().GetProperties(Public)
            .Where(static property => property.GetMethod is { } getter && IsGenerated(getter))
            .Select(property => (property.Name, property.GetValue(value)));
        var fields = value.GetType().GetFields(Public).Select(field => (field.Name, field.GetValue(value)));
        return properties.Concat(fields);
    }

    private static bool IsGenerated(MethodInfo method) =>
        method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);
}
