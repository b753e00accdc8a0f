using System.Collections;
using System.Reflection;

namespace Vigil.Sim.Harness;

/// <summary>Compares a record with the one that its constructor alone would create.</summary>
internal static class RecordDefaults
{
    /// <summary>The arguments of a record's constructor, and the record that it creates from them.</summary>
    public static (object?[] Arguments, object Plain) Of(object record)
    {
        var type = record.GetType();
        var constructor = ConstructorOf(type);
        var arguments = constructor.GetParameters()
            .Select(parameter => type.GetProperty(parameter.Name ?? "")?.GetValue(record)).ToArray();
        return (arguments, constructor.Invoke(arguments));
    }

    /// <summary>The longest constructor whose parameters are all properties.</summary>
    public static ConstructorInfo ConstructorOf(Type record) => record.GetConstructors()
        .OrderByDescending(candidate => candidate.GetParameters().Length)
        .First(candidate => candidate.GetParameters().All(one => record.GetProperty(one.Name ?? "") is not null));

    /// <summary>The names of the properties that differ from their defaults, in the order of declaration.</summary>
    public static IEnumerable<string> Changed(object record)
    {
        var plain = Of(record).Plain;
        return Settable(record)
            .Where(property => property.GetValue(record) is var value
                && !Equals(value, property.GetValue(plain))
                && (value, property.GetValue(plain)) is not (ICollection { Count: 0 }, ICollection { Count: 0 }))
            .Select(property => property.Name);
    }

    /// <summary>A copy of a record in which the named properties have their defaults.</summary>
    public static T Reset<T>(T record, params IEnumerable<string> names)
        where T : class
    {
        var copy = Of(record).Plain;
        foreach (var property in Settable(record).ExceptBy(names, property => property.Name))
        {
            property.SetValue(copy, property.GetValue(record));
        }

        return (T)copy;
    }

    /// <summary>The copies of a record in which one more property has its default.</summary>
    public static IEnumerable<T> Resets<T>(T record)
        where T : class => Changed(record).Select(name => Reset(record, name));

    private static IEnumerable<PropertyInfo> Settable(object record) =>
        record.GetType().GetProperties().Where(property => property.CanWrite)
            .OrderBy(property => property.MetadataToken);
}
