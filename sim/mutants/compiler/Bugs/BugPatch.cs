using System.Text.RegularExpressions;

namespace Vigil.Sim.Mutation.Bugs;

/// <summary>A deliberate bug: a patch in the unified format, below a header that the harness reads.</summary>
/// <param name="Name">The name of the patch's file, by which the bug is switched on.</param>
/// <param name="Files">The parts of the patch, by the path of the patched file.</param>
internal sealed partial record BugPatch(string Name, IReadOnlyDictionary<string, string> Files)
{
    /// <summary>Reads all patches of a folder, in the order of their names.</summary>
    public static IReadOnlyList<BugPatch> ReadAll(string folder) =>
    [
        .. Directory.EnumerateFiles(folder, "*.patch")
            .Order(StringComparer.Ordinal)
            .Select(file => Parse(Path.GetFileNameWithoutExtension(file), File.ReadAllText(file))),
    ];

    /// <summary>Parses a patch.</summary>
    /// <exception cref="FormatException">It changes nothing.</exception>
    public static BugPatch Parse(string name, string text)
    {
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var part in FileHeader().Split(text.ReplaceLineEndings("\n")).Skip(1).Chunk(2))
        {
            files.Add(part[0], part[1]);
        }

        return files.Count > 0 ? new BugPatch(name, files) : throw new FormatException($"{name} changes no file.");
    }

    /// <summary>Patches a file.</summary>
    /// <param name="file">The path of the file.</param>
    /// <param name="text">Its text.</param>
    /// <exception cref="FormatException">
    /// The replaced lines are not in the file, or the lines around them occur more than once.
    /// </exception>
    public string Apply(string file, string text)
    {
        foreach (var hunk in HunkHeader().Split(Files[file]).Skip(1))
        {
            var lines = hunk.Split('\n', StringSplitOptions.None);
            lines = lines[^1].Length == 0 ? lines[..^1] : lines;
            var before = Join(lines, added: '-');
            var place = text.IndexOf(before, StringComparison.Ordinal);
            if (place < 0 || text.IndexOf(before, place + 1, StringComparison.Ordinal) >= 0)
            {
                var trouble = place < 0 ? "are not in" : "occur more than once in";
                throw new FormatException(
                    $"{Name}.patch does not apply: these lines {trouble} {file}. Write the patch anew.\n{before}");
            }

            text = string.Concat(text.AsSpan(0, place), Join(lines, added: '+'), text.AsSpan(place + before.Length));
        }

        return text;
    }

    private static string Join(IEnumerable<string> lines, char added) => string.Concat(lines
        .Where(line => line.Length == 0 || line[0] == ' ' || line[0] == added)
        .Select(static line => $"{(line.Length == 0 ? "" : line[1..])}\n"));

    [GeneratedRegex(@"^--- a/.+\n\+\+\+ b/(.+)\n", RegexOptions.Multiline)]
    private static partial Regex FileHeader();

    [GeneratedRegex(@"^@@ .*\n", RegexOptions.Multiline)]
    private static partial Regex HunkHeader();
}
