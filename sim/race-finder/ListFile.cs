namespace Vigil.Sim.RaceFinder;

/// <summary>Reads a file that users edit, with one entry on each line and comments that start with #.</summary>
internal static class ListFile
{
    /// <summary>Returns the entries, each with its location as <c>file:line</c>.</summary>
    public static IEnumerable<(string Text, string Location)> Read(string path) => File.ReadLines(path)
        .Select((line, index) => (Text: line.Trim(), Location: $"{path}:{index + 1}"))
        .Where(static entry => entry.Text is not ("" or ['#', ..]));

    /// <summary>Advice for an entry that was saved in a legacy code page; empty for any other entry.</summary>
    public static string EncodingAdvice(string entry) =>
        entry.Contains('\uFFFD') ? " The line is not valid UTF-8. Save the file as UTF-8." : "";
}
