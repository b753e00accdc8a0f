using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vigil.Sim.Engine;

/// <summary>Writes a page as a single, self-contained HTML file.</summary>
internal static class PageWriter
{
    /// <summary>A marker near the beginning of every page, which identifies files that may be overwritten.</summary>
    public const string Marker = "<!-- vigil-explain-page -->";

    /// <summary>The number of characters within which the marker must occur.</summary>
    public const int MarkerWithin = 200;

    /// <summary>
    /// The default encoder escapes <c>&lt;</c>, <c>&gt;</c> and <c>&amp;</c>, so that no value can close the script
    /// element around the data.
    /// </summary>
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    /// <summary>Returns the page. Equal data gives equal pages.</summary>
    public static string Write(PageData data)
    {
        var mine = typeof(PageWriter).Assembly;
        var script = Read(mine, "elements.js", "model.js", "lanes.js", "story.js", "cause.js")
            + string.Concat(data.Panels.Select(static panels => panels.Script)) + Read(mine, "page.js");
        var style = Read(mine, "page.css") + string.Concat(data.Panels.Select(static panels => panels.Style));
        return Read(mine, "page.html")
            .Replace("/*STYLE*/", style, StringComparison.Ordinal)
            .Replace("/*SCRIPT*/", script, StringComparison.Ordinal)
            .Replace("/*DATA*/", JsonSerializer.Serialize(data, Json), StringComparison.Ordinal);
    }

    /// <summary>True when the text is a page written by this class.</summary>
    public static bool IsPage(string text) =>
        text.AsSpan(0, Math.Min(text.Length, MarkerWithin)).Contains(Marker, StringComparison.Ordinal);

    /// <summary>Joins files of the page that are embedded in an assembly.</summary>
    public static string Read(Assembly assembly, params string[] names) => string.Concat(names.Select(name =>
    {
        using var reader = new StreamReader(assembly.GetManifestResourceStream($"explain/{name}")
            ?? throw new InvalidOperationException($"The HTML report resource {name} is missing from this build."));
        return reader.ReadToEnd();
    }));
}
