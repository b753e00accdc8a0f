using System.Globalization;

namespace Vigil.Sim.Engine;

/// <summary>Represents one decision that the search made in an execution.</summary>
/// <param name="Kind">The kind of decision.</param>
/// <param name="Site">The label of the code that asked for the decision, in the form <c>area.what</c>.</param>
/// <param name="Bound">The number of possible values.</param>
/// <param name="Value">The chosen value, in [0, <paramref name="Bound"/>).</param>
internal readonly record struct Choice(ChoiceKind Kind, string Site, int Bound, int Value)
{
    /// <summary>
    /// Returns the choice in the format that <see cref="ParseAll"/> reads, such as <c>Step:step:3:1</c>.
    /// </summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Kind}:{Site}:{Bound}:{Value}");

    /// <summary>Parses a comma-separated list of choices. An empty string yields an empty list.</summary>
    /// <exception cref="FormatException">The text is not a list of choices.</exception>
    public static IReadOnlyList<Choice> ParseAll(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return
        [
            .. text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(Parse),
        ];
    }

    /// <summary>Parses a kind. Stored schedules also use the name Addition for a workload's choice.</summary>
    internal static bool TryParseKind(string name, out ChoiceKind kind) =>
        Enum.TryParse(name == "Addition" ? nameof(ChoiceKind.Workload) : name, out kind);

    private static Choice Parse(string text)
    {
        var parts = text.Split(':');
        return parts.Length == 4
            && TryParseKind(parts[0], out var kind)
            && int.TryParse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture, out var bound)
            && int.TryParse(parts[3], NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            && value < bound
            ? new Choice(kind, parts[1], bound, value)
            : throw new FormatException($"'{text}' is not a choice such as Step:step:3:1.");
    }
}
