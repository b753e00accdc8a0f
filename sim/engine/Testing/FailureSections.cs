using System.Globalization;
using System.Text;

namespace Vigil.Sim.Engine;

/// <summary>The layout of the text of every failure: headings on the left, and their lines beside them.</summary>
internal static class FailureSections
{
    /// <summary>The space below a heading.</summary>
    public const string Indent = "          ";

    private const int FirstLines = 20;

    /// <summary>A heading with its lines beside it; empty if there are none.</summary>
    public static string Section(string heading, string text) => text.Length == 0
        ? ""
        : $"{heading.PadRight(Indent.Length)}{text.TrimEnd().ReplaceLineEndings($"\n{Indent}")}\n";

    /// <summary>What broke, and the seed that found it.</summary>
    public static string Head(IEnumerable<string> broken, string seed) =>
        string.Concat(broken.Select(static one => Section("BROKEN", one))) + "\n" + Section("seed", seed);

    /// <summary>The command that brings a failure back from its seed; empty if there is none.</summary>
    public static string BySeed(string? command) => Section("by seed", command ?? "");

    /// <summary>What is told of a failure before any other step, since that may take long or be stopped.</summary>
    public static string Found(string broken, string seed) =>
        Section("found", seed.Length > 0 ? $"{broken}\nseed {seed}" : broken);

    /// <summary>Describes a runaway execution whose schedule is not saved.</summary>
    public static string Abandoned(RunawayException runaway, FailureSeed seed) =>
        Section("BROKEN", runaway.Message) + Section("seed", seed.Text) + BySeed(seed.Command);

    /// <summary>The numbered lines of a trace, followed by an empty line.</summary>
    /// <param name="lines">The lines. Those that show the failure are marked, and never left out.</param>
    /// <param name="maxLines">The length above which the middle is left out: the end leads to the failure.</param>
    /// <param name="isDeciding">Selects further lines that are never left out, by index; null for none.</param>
    public static string Trace(
        IReadOnlyList<(string Text, bool IsMarked)> lines, int maxLines = 120, Func<int, bool>? isDeciding = null)
    {
        var text = new StringBuilder("trace\n");
        var leftOut = 0;
        foreach (var (i, (line, isMarked)) in lines.Index())
        {
            var isInMiddle = i >= FirstLines && i < FirstLines + lines.Count - maxLines;
            if (isInMiddle && !isMarked && isDeciding?.Invoke(i) != true)
            {
                leftOut++;
                continue;
            }

            text.Append(leftOut == 0 ? "" : $"         … {leftOut} more lines\n");
            text.Append(CultureInfo.InvariantCulture, $"  {(isMarked ? '>' : ' ')} {i + 1,3}  {line}\n");
            leftOut = 0;
        }

        return text.Append('\n').ToString();
    }
}
