namespace Vigil.Sim.Cli;

/// <summary>Expands wildcards in the names of JSON files, which the shells of Windows leave to the program.</summary>
internal static class Wildcards
{
    /// <summary>Replaces each pattern with its matching files. A pattern without matches stays as it is.</summary>
    public static string[] Expand(IEnumerable<string> arguments) =>
        [.. arguments.SelectMany(static argument => Match(argument).DefaultIfEmpty(argument))];

    private static IEnumerable<string> Match(string argument)
    {
        var pattern = Path.GetFileName(argument);
        var isPattern = pattern.Contains('*', StringComparison.Ordinal) && Path.GetExtension(pattern) == ".json";
        var folder = Path.GetDirectoryName(argument) is { Length: > 0 } given ? given : ".";
        return isPattern && Directory.Exists(folder)
            ? Directory.EnumerateFiles(folder, pattern, new EnumerationOptions()).Order(StringComparer.Ordinal)
            : [];
    }
}
