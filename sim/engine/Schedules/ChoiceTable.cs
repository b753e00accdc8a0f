using System.Globalization;
using Vigil.Sim.Engine.Schedules;

namespace Vigil.Sim.Engine;

/// <summary>Choices as text in a file: the sites, each once, and then each choice as <c>site:bound:value</c>.</summary>
internal static class ChoiceTable
{
    /// <summary>The sites, and the choices separated by spaces.</summary>
    public static (List<string> Sites, string Choices) Write(IReadOnlyList<Choice> choices)
    {
        var sites = choices.Select(choice => $"{choice.Kind}:{choice.Site}").Distinct().ToList();
        return (sites, string.Join(' ', choices.Select(choice => string.Create(
            CultureInfo.InvariantCulture,
            $"{sites.IndexOf($"{choice.Kind}:{choice.Site}")}:{choice.Bound}:{choice.Value}"))));
    }

    /// <summary>Reads the output of <see cref="Write"/>.</summary>
    /// <exception cref="ScheduleFormatException">The text has another format.</exception>
    public static List<Choice> Read(IEnumerable<string> siteTexts, string choiceText)
    {
        var sites = siteTexts.Select(ToSite).ToArray();
        var choices = new List<Choice>();
        foreach (var word in choiceText.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = word.Split(':');
            if (parts.Length != 3
                || !int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var site)
                || !int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var bound)
                || !int.TryParse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture, out var value)
                || site >= sites.Length
                || value >= bound)
            {
                throw new ScheduleFormatException($"Choice number {choices.Count}, '{word}', is not valid.");
            }

            choices.Add(new Choice(sites[site].Kind, sites[site].Site, bound, value));
        }

        return choices;
    }

    /// <summary>The values of each site as <see cref="RunLengths"/>, without trailing zeros.</summary>
    public static OrderedDictionary<string, string?> WriteValues(IReadOnlyList<Choice> choices)
    {
        var bySite = new OrderedDictionary<string, string?>(StringComparer.Ordinal);
        foreach (var site in choices.GroupBy(static choice => choice.Site))
        {
            var values = site.Select(static choice => choice.Value).ToList();
            var length = values.FindLastIndex(static value => value > 0) + 1;
            if (length > 0)
            {
                bySite.Add($"{site.First().Kind}:{site.Key}", RunLengths.Write(values[..length]));
            }
        }

        return bySite;
    }

    /// <summary>Reads the output of <see cref="WriteValues"/>. The choices are grouped by site.</summary>
    /// <exception cref="ScheduleFormatException">The text has another format.</exception>
    public static List<Choice> ReadValues(OrderedDictionary<string, string?> bySite)
    {
        var choices = new List<Choice>();
        foreach (var (name, text) in bySite)
        {
            var (kind, site) = ToSite(name);
            var values = (text is null ? null : RunLengths.Read(text))
                ?? throw new ScheduleFormatException($"The values of the site '{name}' are not a list of numbers.");
            choices.AddRange(values.Select(value => new Choice(kind, site, int.MaxValue, value)));
        }

        return choices;
    }

    /// <summary>Reads an order of events: its labels, and their indexes as <see cref="RunLengths"/>.</summary>
    /// <exception cref="ScheduleFormatException">The text has another format.</exception>
    public static EventOrder ReadOrder(IReadOnlyList<string> labels, string order)
    {
        var steps = RunLengths.Read(order);
        if (steps is null || steps.Any(step => step >= labels.Count)
            || labels.Distinct(StringComparer.Ordinal).Count() != labels.Count)
        {
            throw new ScheduleFormatException("The order of events is not valid.");
        }

        return new EventOrder(labels, steps);
    }

    /// <summary>Reads a number such as <c>0x2a</c>.</summary>
    /// <exception cref="ScheduleFormatException">The text has another format.</exception>
    public static ulong ReadNumber(string text, string what) =>
        text.StartsWith("0x", StringComparison.Ordinal)
        && ulong.TryParse(text.AsSpan(2), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new ScheduleFormatException($"The {what} '{text}' is not a number such as 0x2a.");

    private static (ChoiceKind Kind, string Site) ToSite(string text)
    {
        var parts = text.Split(':', 2);
        return parts.Length == 2 && Choice.TryParseKind(parts[0], out var kind)
            ? (kind, parts[1])
            : throw new ScheduleFormatException($"The site '{text}' is not valid.");
    }
}
