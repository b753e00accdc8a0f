using System.Globalization;
using System.Text.RegularExpressions;

namespace Vigil.Tests.Summary;

/// <summary>A heading of a printed report with its lines.</summary>
/// <param name="Lines">The lines as they are printed. The first line starts with the heading.</param>
internal sealed partial record ReportSection(IReadOnlyList<string> Lines)
{
    private const int HeadingWidth = 10;

    /// <summary>The heading, such as <c>trace</c>.</summary>
    public string Heading => Lines[0][..Math.Min(HeadingWidth, Lines[0].Length)].TrimEnd();

    /// <summary>Whether its lines are commands or paths, which are useless unless they are whole.</summary>
    public bool IsVerbatim => Heading is "seed" or "replay" or "by seed" or "as test" or "report" or "details";

    /// <summary>The number of lines below the first, including the lines that were left out.</summary>
    public int Length => Lines.Skip(1).Sum(Weight);

    /// <summary>Leaves out lines. A trace keeps its marked lines, and the lines before the last of them.</summary>
    /// <param name="maxLines">The number of lines of the result; at least 4.</param>
    public ReportSection Shorten(int maxLines)
    {
        var isTrace = Heading == "trace";
        var shown = Enumerable.Range(1, Lines.Count - 1).Where(i => !Omission().IsMatch(Lines[i])).ToList();
        var end = isTrace ? shown.LastOrDefault(IsMarked, Lines.Count) : 0;
        var ranked = shown.OrderBy(i => !IsMarked(i)).ThenBy(i => i > end).ThenBy(i => Math.Abs(end - i)).ToList();

        // Each omission takes a line too.
        return Enumerable.Range(0, Math.Min(maxLines, ranked.Count + 1)).Reverse()
            .Select(count => Keep([0, .. ranked.Take(count)]))
            .First(section => section.Lines.Count <= maxLines);

        bool IsMarked(int i) => isTrace && Lines[i].StartsWith("  > ", StringComparison.Ordinal);
    }

    private static int Weight(string line) =>
        Omission().Match(line) is { Success: true } omission
            ? int.Parse(omission.Groups[1].ValueSpan, CultureInfo.InvariantCulture)
            : 1;

    [GeneratedRegex("^ +… ([0-9]{1,9}) more lines?$")]
    private static partial Regex Omission();

    private ReportSection Keep(HashSet<int> indexes)
    {
        var kept = new List<string>();
        for (var i = 0; i < Lines.Count;)
        {
            var omitted = Lines.Skip(i).TakeWhile((_, offset) => !indexes.Contains(i + offset)).ToList();
            kept.Add(omitted.Count <= 1 ? Lines[i] : $"         … {omitted.Sum(Weight)} more lines");
            i += Math.Max(1, omitted.Count);
        }

        return new ReportSection(kept);
    }
}
