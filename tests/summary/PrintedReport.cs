using System.Text.RegularExpressions;

namespace Vigil.Tests.Summary;

/// <summary>The message of a failed test, as the sections that the simulator's <c>FailureSections</c> writes.</summary>
/// <param name="Sections">The sections, without empty lines. Any other message is one section.</param>
internal sealed partial record PrintedReport(IReadOnlyList<ReportSection> Sections)
{
    private const int MaxLineLength = 480;
    private const int MinSectionLines = 4;

    /// <summary>The name of the first violated guarantee; null if the message names none.</summary>
    public string? Guarantee =>
        Find("BROKEN") is { } broken && GuaranteeName().Match(broken.Lines[0]) is { Success: true } name
            ? name.Groups[1].Value
            : null;

    /// <summary>Whether it has a command that replays the failure.</summary>
    public bool HasReplay => Find("replay") is not null;

    /// <summary>The length of the trace, or of an input that lists numbered steps; null if it has neither.</summary>
    public int? Steps => Find("trace")?.Length
        ?? (Find("input") is { Lines: [_, var step, ..] } input && FirstStep().IsMatch(step) ? input.Length : null);

    private int LineCount => Sections.Sum(static section => section.Lines.Count);

    /// <summary>Splits a message into its sections. The type of an exception before the report is left out.</summary>
    public static PrintedReport Parse(string message)
    {
        var start = Start().Match(message);
        var sections = new List<List<string>>();
        foreach (var line in message[start.Index..].ReplaceLineEndings("\n").Split('\n'))
        {
            if (line.Trim().Length == 0)
            {
                continue;
            }

            if (sections.Count == 0 || (start.Success && line[0] != ' '))
            {
                sections.Add([]);
            }

            sections[^1].Add(line);
        }

        return new PrintedReport([.. sections.Select(static lines => new ReportSection(lines))]);
    }

    /// <summary>Leaves out the least important lines, and cuts long lines. Commands and paths stay whole.</summary>
    public PrintedReport Shorten(int maxLines)
    {
        var sections = Sections.Select(CutLongLines).ToList();

        // A trace shows what the input did, and further violations are usually consequences of the first.
        var hasTrace = Find("trace") is not null;
        sections.RemoveAll(section => LineCount > maxLines && hasTrace && section.Heading == "input");
        while (Excess() > 0 && sections.FindLastIndex(static one => one.Heading == "BROKEN") is > 0 and var further)
        {
            sections.RemoveAt(further);
        }

        // A limit applies to all sections, so the longest ones lose lines first.
        var whole = sections.ToList();
        for (var limit = maxLines; Excess() > 0 && limit >= MinSectionLines; limit--)
        {
            sections = whole.ConvertAll(one => one.IsVerbatim || one.Lines.Count <= limit ? one : one.Shorten(limit));
        }

        return new PrintedReport(sections);

        int Excess() => sections.Sum(static section => section.Lines.Count) - maxLines;
    }

    /// <inheritdoc/>
    public override string ToString() => string.Join('\n', Sections.SelectMany(static section => section.Lines));

    private static ReportSection CutLongLines(ReportSection section) => section.IsVerbatim
        ? section
        : new([.. section.Lines.Select(Cut)]);

    /// <summary>A violation begins with its subject, and ends with the field that differs.</summary>
    private static string Cut(string line)
    {
        return line.Length <= MaxLineLength
            ? line
            : $"{line[..Boundary(MaxLineLength / 2)]} … {line[Boundary(line.Length - (MaxLineLength / 3))..]}";

        int Boundary(int index) => char.IsLowSurrogate(line[index]) ? index - 1 : index;
    }

    [GeneratedRegex(@"(?<=^|^[\w.]+ : )BROKEN {4}", RegexOptions.Multiline)]
    private static partial Regex Start();

    [GeneratedRegex(@"^BROKEN +([A-Z]\w+): ")]
    private static partial Regex GuaranteeName();

    [GeneratedRegex("^ +1  ")]
    private static partial Regex FirstStep();

    private ReportSection? Find(string heading) => Sections.FirstOrDefault(section => section.Heading == heading);
}
