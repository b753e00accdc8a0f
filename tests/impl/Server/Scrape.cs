using System.Globalization;
using System.Text.RegularExpressions;

namespace Vigil.Tests.Impl.Server;

/// <summary>A parsed page in Prometheus' text format.</summary>
internal sealed partial class Scrape
{
    private readonly SortedDictionary<string, Family> _families = new(StringComparer.Ordinal);

    public Scrape(string page)
    {
        foreach (var line in page.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Split(' ') is ["#", "TYPE", var name, var type])
            {
                _families.Add(name, new Family(type));
            }
            else if (line[0] != '#')
            {
                Add(line);
            }
        }
    }

    /// <summary>The metrics by name.</summary>
    public IReadOnlyDictionary<string, Family> Families => _families;

    /// <summary>The sum of a metric's series that have all these label values.</summary>
    public double Sum(string name, params string[] labels) => Families[name].Series
        .Where(series => series.Name == name && labels.All(label => series.Labels.Contains(label)))
        .Sum(series => series.Value);

    private void Add(string line)
    {
        var parts = Line().Match(line).Groups;
        var name = parts["name"].Value;
        var family = _families.GetValueOrDefault(name) ?? _families[Suffix().Replace(name, "")];
        var labels = Label().Matches(parts["labels"].Value).ToDictionary(
            label => label.Groups[1].Value, label => label.Groups[2].Value, StringComparer.Ordinal);
        if (labels.Remove("le", out var bound))
        {
            family.Bounds.Add(bound == "+Inf" ? double.PositiveInfinity : Number(bound));
        }

        family.Labels.UnionWith(labels.Keys);
        family.Series.Add((name, [.. labels.Values], Number(parts["value"].Value)));
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex("^(?<name>[a-z_0-9]+)(\\{(?<labels>.*)\\})? (?<value>\\S+)$")]
    private static partial Regex Line();

    [GeneratedRegex("(\\w+)=\"([^\"]*)\"")]
    private static partial Regex Label();

    [GeneratedRegex("_(bucket|sum|count)$")]
    private static partial Regex Suffix();

    /// <summary>A metric.</summary>
    internal sealed record Family(string Type)
    {
        /// <summary>The label names, without <c>le</c>.</summary>
        public SortedSet<string> Labels { get; } = new(StringComparer.Ordinal);

        /// <summary>The upper bounds of a histogram's buckets.</summary>
        public SortedSet<double> Bounds { get; } = [];

        public List<(string Name, IReadOnlyList<string> Labels, double Value)> Series { get; } = [];

        /// <summary>What two metrics of the same name must have in common.</summary>
        public string Shape => $"{Type} {string.Join(',', Labels)} {string.Join(',', Bounds)}";
    }
}
