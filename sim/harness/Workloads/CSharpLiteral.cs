using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text;

namespace Vigil.Sim.Harness;

/// <summary>Formats values as C# expressions that create them: numbers, strings, lists and records.</summary>
/// <remarks>
/// For a record it writes the constructor arguments and the properties that differ from their defaults.
/// </remarks>
internal static class CSharpLiteral
{
    /// <summary>Formats a value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="indent">The indentation of the line in which the value starts, in spaces.</param>
    public static string Write(object? value, int indent) => value switch
    {
        null => "null",
        bool flag => flag ? "true" : "false",
        string text => Quote(text),
        Enum constant => WriteEnum(constant),
        IFormattable number when value.GetType().IsPrimitive => number.ToString(null, CultureInfo.InvariantCulture),
        IEnumerable items => WriteList(items, indent),
        _ => WriteRecord(value, indent),
    };

    /// <summary>The assignments that make one record out of another.</summary>
    public static string[] Changes(object value, object plain, int indent = 0) =>
    [
        .. value.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.CanWrite && !Equals(property.GetValue(value), property.GetValue(plain)))
            .Where(property => Write(property.GetValue(value), indent) != Write(property.GetValue(plain), indent))
            .Select(property => $"{property.Name} = {Write(property.GetValue(value), indent)}"),
    ];

    /// <summary>The type's name, qualified unless generated tests import its namespace.</summary>
    private static string NameOf(Type type) =>
        type.Namespace == typeof(Workload).Namespace ? type.Name : type.FullName ?? type.Name;

    private static string WriteEnum(Enum constant) =>
        string.Join(" | ", $"{constant}".Split(", ").Select(name => $"{NameOf(constant.GetType())}.{name}"));

    private static string Quote(string text)
    {
        var escaped = text.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal);
        return $"\"{escaped}\"";
    }

    private static string WriteList(IEnumerable items, int indent)
    {
        var written = items.Cast<object?>().Select(item => Write(item, indent + 4)).ToArray();
        if (written.All(item => item.Length < 12))
        {
            return $"[{string.Join(", ", written)}]";
        }

        var text = new StringBuilder("[\n");
        foreach (var item in written)
        {
            text.Append(' ', indent + 4).Append(item).Append(",\n");
        }

        return text.Append(' ', indent).Append(']').ToString();
    }

    private static string WriteRecord(object value, int indent)
    {
        var (arguments, plain) = RecordDefaults.Of(value);
        var set = Changes(value, plain, indent);
        var type = value.GetType();
        var names = RecordDefaults.ConstructorOf(type).GetParameters().Select(static one => one.Name);

        // A bare number or flag says nothing to a reader.
        var written = arguments.Zip(names, (one, name) => (one is int or bool ? $"{name}: " : "") + Write(one, indent));
        var made = $"new {type.Name}({string.Join(", ", written)})";
        return set.Length == 0 ? made : $"{made} {{ {string.Join(", ", set)} }}";
    }
}
