using System.Collections;
using System.Reflection;
using FsCheck;
using FsCheck.Fluent;

namespace Vigil.Properties.Store;

/// <summary>Shrinks and prints cases that are made of records and lists, such as requests and commands.</summary>
/// <remarks>An option is a property that a record's constructor does not set.</remarks>
internal static class Records
{
    /// <summary>Longer lists are printed as their length.</summary>
    private const int PrintedMax = 20;

    /// <summary>The cases of a generator, which shrink by losing list elements, options and size.</summary>
    public static Arbitrary<T> Shrinking<T>(this Gen<T> cases)
        where T : notnull =>
        Arb.From(cases, large => Smaller(large).Cast<T>());

    /// <summary>A record with the options that are set, and with its lists.</summary>
    public static string Describe(object? value) => value switch
    {
        IList { Count: > PrintedMax } list => $"[{list.Count} elements]",
        IList list => $"[{string.Join(", ", list.Cast<object>().Select(Describe))}]",
        not null when CloneMethod(value) is not null => $"{value.GetType().Name}({string.Join(", ", Parts(value)
            .Where(part => !IsOption(value, part) || IsSet(value, part))
            .Select(part => $"{part.Name}: {Describe(part.GetValue(value))}"))})",
        _ => $"{value}",
    };

    private static IEnumerable<object> Smaller(object? value) => value switch
    {
        IList list => SmallerLists(list),
        not null when CloneMethod(value) is not null => SmallerRecords(value),
        _ => [],
    };

    /// <summary>Removes all, halves, quarters and so on, from the end; then shrinks each element.</summary>
    private static IEnumerable<object> SmallerLists(IList list)
    {
        var items = list.Cast<object>().ToArray();
        for (var length = items.Length; length > 0; length /= 2)
        {
            for (var end = items.Length; end >= length; end -= length)
            {
                yield return Like(list, [.. items[..(end - length)], .. items[end..]]);
            }
        }

        for (var i = 0; i < items.Length; i++)
        {
            foreach (var smaller in Smaller(items[i]))
            {
                yield return Like(list, [.. items[..i], smaller, .. items[(i + 1)..]]);
            }
        }
    }

    private static IEnumerable<object> SmallerRecords(object record)
    {
        foreach (var part in Parts(record))
        {
            foreach (var smaller in SmallerParts(record, part))
            {
                var copy = CloneMethod(record)!.Invoke(record, null)!;
                part.SetValue(copy, smaller);
                yield return copy;
            }
        }
    }

    private static IEnumerable<object?> SmallerParts(object record, PropertyInfo part)
    {
        var value = part.GetValue(record);
        var canReset = value is ValueType || (DefaultOf(record, part) is { } plain && CloneMethod(plain) is not null);
        if (canReset && IsOption(record, part) && IsSet(record, part))
        {
            yield return DefaultOf(record, part);
        }

        var isSize = part.IsDefined(typeof(SizeAttribute));
        foreach (var smaller in isSize && value is int size ? SmallerSizes(size) : Smaller(value))
        {
            yield return smaller;
        }
    }

    /// <summary>Starts at 1, and halves the distance to the size.</summary>
    private static IEnumerable<object> SmallerSizes(int size)
    {
        for (var distance = size - 1; distance > 0; distance /= 2)
        {
            yield return size - distance;
        }
    }

    /// <summary>An array with the element type of a list.</summary>
    private static Array Like(IList list, object[] items)
    {
        var type = list.GetType();
        var array = Array.CreateInstance(type.GetElementType() ?? type.GenericTypeArguments[0], items.Length);
        items.CopyTo(array, 0);
        return array;
    }

    /// <summary>What the compiler calls for a <c>with</c> expression; null except for a record class.</summary>
    private static MethodInfo? CloneMethod(object value) => value.GetType().GetMethod("<Clone>$");

    private static IEnumerable<PropertyInfo> Parts(object record) =>
        record.GetType().GetProperties().Where(part => part.CanWrite);

    private static bool IsOption(object record, PropertyInfo part) =>
        !record.GetType().GetConstructors()[0].GetParameters().Any(parameter => parameter.Name == part.Name);

    private static bool IsSet(object record, PropertyInfo part) =>
        part.GetValue(record) is var value and not IList { Count: 0 } && !Equals(value, DefaultOf(record, part));

    /// <summary>The initial value in a record without constructor parameters; otherwise, zero or null.</summary>
    private static object? DefaultOf(object record, PropertyInfo part)
    {
        if (record.GetType().GetConstructor(Type.EmptyTypes) is { } constructor)
        {
            return part.GetValue(constructor.Invoke(null));
        }

        return part.PropertyType.IsValueType ? Activator.CreateInstance(part.PropertyType) : null;
    }
}
