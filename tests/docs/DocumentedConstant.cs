using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Vigil.Tests.Docs;

/// <summary>A constant with its documentation comment.</summary>
/// <param name="Value">The value of the constant.</param>
/// <param name="Summary">The summary, as one line of Markdown.</param>
internal sealed partial record DocumentedConstant(string Value, string Summary)
{
    /// <summary>Reads the documented public constants of a type, in the order of their declaration.</summary>
    public static IEnumerable<DocumentedConstant> ReadAll(Type type)
    {
        var comments = XDocument.Load(Path.ChangeExtension(type.Assembly.Location, ".xml"));
        var constants = type.GetFields(BindingFlags.Public | BindingFlags.Static).Where(field => field.IsLiteral);
        foreach (var constant in constants.OrderBy(field => field.MetadataToken))
        {
            var id = $"F:{type.FullName}.{constant.Name}";
            var summary = comments.Descendants("member")
                .Single(member => (string?)member.Attribute("name") == id)
                .Elements("summary").Single();
            yield return new DocumentedConstant($"{constant.GetRawConstantValue()}", ToMarkdown(summary));
        }
    }

    private static string ToMarkdown(XElement summary)
    {
        var parts = summary.Nodes().Select(node => node switch
        {
            XText text => text.Value,
            XElement { Name.LocalName: "c" } code => $"`{code.Value}`",
            _ => throw new InvalidDataException($"The reference can show only text and <c> elements: {summary}"),
        });
        return Whitespace().Replace(string.Concat(parts), " ").Trim();
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Whitespace();
}
