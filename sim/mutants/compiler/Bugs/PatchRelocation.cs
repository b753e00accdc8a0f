namespace Vigil.Sim.Mutants;

/// <summary>Follows the lines of a patch after their context, their indentation or their file has changed.</summary>
internal static class PatchRelocation
{
    private const int MinContextLines = 2;
    private const int MaxContextLines = 20;

    /// <summary>The letters and digits that must match. Fewer, as in <c>return false;</c>, match by chance.</summary>
    private const int MinMatchedCharacters = 16;

    /// <summary>Returns the patch as it applies to the sources now.</summary>
    /// <param name="patch">The patch.</param>
    /// <param name="sources">The text of every source file, by path.</param>
    /// <exception cref="FormatException">The lines that the patch changes are missing or ambiguous.</exception>
    public static BugPatch Relocate(BugPatch patch, IReadOnlyDictionary<string, string> sources)
    {
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (path, diff) in patch.Files)
        {
            if (Locate(path, diff, sources) is not [var found] || !files.TryAdd(found.Path, found.Diff))
            {
                throw new FormatException($"The lines that it changes in {path} are missing or ambiguous.");
            }
        }

        return patch with { Files = files };
    }

    private static List<(string Path, string Diff)> Locate(
        string path, string diff, IReadOnlyDictionary<string, string> sources)
    {
        if (sources.TryGetValue(path, out var text) && Rewrite(diff, text) is { } inPlace)
        {
            return [(path, inPlace)];
        }

        // A file with another name must match exactly.
        return
        [
            .. from source in sources
               where Path.GetFileName(source.Key) == Path.GetFileName(path)
                   || UnifiedDiff.Apply(diff, source.Value) is not null
               let moved = Rewrite(diff, source.Value)
               where moved is not null
               select (source.Key, moved),
        ];
    }

    /// <summary>Returns hunks that make the same changes to <paramref name="text"/>; null if there are none.</summary>
    private static string? Rewrite(string diff, string text)
    {
        if (UnifiedDiff.Apply(diff, text) is not null)
        {
            return diff;
        }

        var lines = UnifiedDiff.LinesOf(text);
        var blocks = UnifiedDiff.ReadHunks(diff).SelectMany(BlocksOf).ToList();
        var edits = blocks.Select(block => Find(block, lines)).OfType<LineEdit>()
            .OrderBy(static edit => edit.Start).ToList();
        var editsOverlap = edits.Zip(edits.Skip(1)).Any(static pair => pair.First.End > pair.Second.Start);
        if (edits.Count < blocks.Count || editsOverlap)
        {
            return null;
        }

        return Enumerable.Range(MinContextLines, MaxContextLines - MinContextLines)
            .Select(context => UnifiedDiff.Write(lines, edits, context))
            .FirstOrDefault(rewritten => UnifiedDiff.Apply(rewritten, text) is not null);
    }

    private static IEnumerable<Block> BlocksOf(string[] hunk)
    {
        for (var start = 0; start < hunk.Length; start++)
        {
            var changed = hunk.Skip(start).TakeWhile(static line => line[0] != ' ').ToArray();
            if (changed.Length > 0)
            {
                yield return new Block(
                    Above: UnifiedDiff.Original(hunk[..start]),
                    Removed: UnifiedDiff.Original(changed),
                    Added: UnifiedDiff.Patched(changed),
                    Below: UnifiedDiff.Original(hunk[(start + changed.Length)..]));
                start += changed.Length;
            }
        }
    }

    /// <summary>Finds the occurrence of the removed lines whose context matches best.</summary>
    private static LineEdit? Find(Block block, string[] lines)
    {
        var best = Enumerable.Range(0, lines.Length + 1)
            .GroupBy(start => CountMatchedCharacters(block, lines, start))
            .MaxBy(static starts => starts.Key);
        return best is { Key: >= MinMatchedCharacters } && best.ToList() is [var only]
            ? new LineEdit(only, only + block.Removed.Length, block.Added)
            : null;
    }

    private static int CountMatchedCharacters(Block block, string[] lines, int start)
    {
        var forward = CommonPrefix([.. block.Removed, .. block.Below], lines.Skip(start));
        if (forward.Count < block.Removed.Length)
        {
            return 0;
        }

        var backward = CommonPrefix(Enumerable.Reverse(block.Above), lines.Take(start).Reverse());
        return forward.Concat(backward).Sum(static line => line.Count(char.IsLetterOrDigit));
    }

    private static List<string> CommonPrefix(IEnumerable<string> expected, IEnumerable<string> actual) =>
    [
        .. expected.Zip(actual)
            .TakeWhile(static pair => pair.First.Trim() == pair.Second.Trim())
            .Select(static pair => pair.First),
    ];

    /// <summary>Consecutive changed lines of a hunk, with the original lines around them.</summary>
    private sealed record Block(string[] Above, string[] Removed, string[] Added, string[] Below);
}
