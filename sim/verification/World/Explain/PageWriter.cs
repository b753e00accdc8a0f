using System.Text.Json;
using System.Text.Json.Serialization;

namespace Vigil.Sim.World.Explain;

/// <summary>Writes a page as a single, self-contained HTML file.</summary>
internal static class PageWriter
{
    /// <summary>A marker near the beginning of every page, which identifies files that may be overwritten.</summary>
    public const string Marker = "<!-- vigil-explain-page -->";

    /// <summary>The number of characters within which the marker must occur.</summary>
    public const int MarkerWithin = 200;

    private static readonly string[] Scripts =
    [
        "elements.js", "model.js", "lanes.js", "matrix.js", "state.js", "story.js", "cause.js", "page.js",
    ];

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
        var script = string.Join('\n', Scripts.Select(Read));
        return Read("page.html")
            .Replace("/*STYLE*/", Read("page.css"), StringComparison.Ordinal)
            .Replace("/*SCRIPT*/", script, StringComparison.Ordinal)
            .Replace("/*DATA*/", JsonSerializer.Serialize(data, Json), StringComparison.Ordinal);
    }

    /// <summary>True when the text is a page written by this class.</summary>
    public static bool IsPage(string text) =>
        text.AsSpan(0, Math.Min(text.Length, MarkerWithin)).Contains(Marker, StringComparison.Ordinal);

    private static string Read(string name)
    {
        using var stream = typeof(PageWriter).Assembly.GetManifestResourceStream($"explain/{name}")
            ?? throw new InvalidOperationException($"The page's {name} is not in this build.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
