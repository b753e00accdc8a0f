using System.Text.RegularExpressions;

namespace Vigil.Sim.Mutants;

/// <summary>A deliberate bug: a patch in the unified format, below a header that the harness reads.</summary>
/// <param name="Name">The name of the patch's file, by which the bug is switched on.</param>
/// <param name="Files">The parts of the patch, by the path of the patched file.</param>
internal sealed partial record BugPatch(string Name, IReadOnlyDictionary<string, string> Files)
{
    /// <summary>The text above the first file.</summary>
    public string Header { get; init; } = "";

    /// <summary>Parses a patch.</summary>
    /// <exception cref="FormatException">It changes nothing.</exception>
    public static BugPatch Parse(string name, string text)
    {
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var parts = FileHeader().Split(text.ReplaceLineEndings("\n"));
        foreach (var part in parts.Skip(1).Chunk(2))
        {
            files.Add(part[0], part[1]);
        }

        return files.Count > 0
            ? new BugPatch(name, files) { Header = parts[0] }
            : throw new FormatException("The patch changes no file.");
    }

    /// <summary>Returns the text of the patch file.</summary>
    public string Write() =>
        Header + string.Concat(Files.Select(static file => $"--- a/{file.Key}\n+++ b/{file.Key}\n{file.Value}"));

    [GeneratedRegex(@"^--- a/.+\n\+\+\+ b/(.+)\n", RegexOptions.Multiline)]
    private static partial Regex FileHeader();
}
