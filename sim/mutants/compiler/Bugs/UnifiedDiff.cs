using System.Text;
using System.Text.RegularExpressions;

namespace Vigil.Sim.Mutants;

/// <summary>Replaces consecutive lines of a file.</summary>
/// <param name="Start">The index of the first replaced line.</param>
/// <param name="End">The index after the last replaced line.</param>
/// <param name="Added">The new lines.</param>
internal sealed record LineEdit(int Start, int End, IReadOnlyList<string> Added);

/// <summary>Reads, applies and writes the hunks for one file. A hunk is located by its text, not by numbers.</summary>
internal static partial class UnifiedDiff
{
    /// <summary>Returns the lines of each hunk. Every line begins with a space, a minus or a plus.</summary>
    public static IEnumerable<string[]> ReadHunks(string diff) =>
        from hunk in HunkHeader().Split(diff).Skip(1)
        select LinesOf(hunk)
            .Select(static line => line.Length == 0 ? " " : line)
            .Where(static line => line[0] is ' ' or '-' or '+')
            .ToArray();

    /// <summary>Splits a text into lines.</summary>
    public static string[] LinesOf(string text) => (text.EndsWith('\n') ? text[..^1] : text).Split('\n');

    /// <summary>Returns the lines of the original file among the lines of a hunk.</summary>
    public static string[] Original(IEnumerable<string> hunk) => Without(hunk, '+');

    /// <summary>Returns the lines of the patched file among the lines of a hunk.</summary>
    public static string[] Patched(IEnumerable<string> hunk) => Without(hunk, '-');

    /// <summary>Patches a text.</summary>
    /// <returns>Null unless the original lines of each hunk occur exactly once.</returns>
    public static string? Apply(string diff, string text)
    {
        foreach (var hunk in ReadHunks(diff))
        {
            var original = Join(Original(hunk));
            var position = text.IndexOf(original, StringComparison.Ordinal);
            if (position < 0 || text.IndexOf(original, position + 1, StringComparison.Ordinal) >= 0)
            {
                return null;
            }

            text = text[..position] + Join(Patched(hunk)) + text[(position + original.Length)..];
        }

        return text;
    }

    /// <summary>Writes the hunks for edits that are sorted and do not overlap.</summary>
    public static string Write(string[] lines, IReadOnlyList<LineEdit> edits, int context)
    {
        var diff = new StringBuilder();
        var shift = 0;
        for (var next = 0; next < edits.Count;)
        {
            var hunk = new List<string>();
            var start = Math.Max(0, edits[next].Start - context);
            var position = start;
            for (; next < edits.Count && edits[next].Start - position <= 2 * context; next++)
            {
                var edit = edits[next];
                hunk.AddRange(Marked(' ', lines[position..edit.Start]));
                hunk.AddRange(Marked('-', lines[edit.Start..edit.End]));
                hunk.AddRange(Marked('+', edit.Added));
                position = edit.End;
            }

            hunk.AddRange(Marked(' ', lines.Skip(position).Take(context)));
            var (before, after) = (Original(hunk).Length, Patched(hunk).Length);
            diff.Append(Join([$"@@ -{start + 1},{before} +{start + 1 + shift},{after} @@", .. hunk]));
            shift += after - before;
        }

        return diff.ToString();
    }

    private static IEnumerable<string> Marked(char mark, IEnumerable<string> lines) =>
        lines.Select(line => mark + line);

    private static string[] Without(IEnumerable<string> hunk, char mark) =>
        [.. hunk.Where(line => line[0] != mark).Select(static line => line[1..])];

    private static string Join(IEnumerable<string> lines) => string.Concat(lines.Select(static line => line + '\n'));

    [GeneratedRegex(@"^@@ .*\n", RegexOptions.Multiline)]
    private static partial Regex HunkHeader();
}
