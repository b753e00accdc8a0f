using Fastenshtein;

namespace Vigil.Cli;

/// <summary>Suggests corrections for unknown names. Also compiled into the simulator's command.</summary>
internal static class Spelling
{
    /// <summary>
    /// The end of an error message that suggests the most similar name; empty if none is similar. A name that starts
    /// with the given text is the most similar, otherwise the one with the smallest edit distance.
    /// </summary>
    /// <param name="name">The unknown name.</param>
    /// <param name="known">The known names.</param>
    public static string Suggestion(string name, IEnumerable<string> known)
    {
        // The dashes of flags are alike, and would make all of them similar.
        var text = name.TrimStart('-');
        var nearest = known
            .OrderBy(one => Distance(text, one.TrimStart('-')))
            .ThenBy(one => one.Length)
            .FirstOrDefault();
        return nearest is null || text.Length == 0 || Distance(text, nearest.TrimStart('-')) > text.Length / 2
            ? ""
            : $"; the closest match is {nearest}";
    }

    /// <summary>The Levenshtein distance.</summary>
    /// <returns>0 if the known name starts with the given one.</returns>
    private static int Distance(string name, string known) =>
        known.StartsWith(name, StringComparison.Ordinal) ? 0 : Levenshtein.Distance(name, known);
}
