using System.Globalization;
using Vigil.Sim.Harness;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>The description of a deliberate bug: the text above its patch. CONTRIBUTING.md has the format.</summary>
/// <param name="Name">The name of its file, without the extension.</param>
/// <param name="Cases">The searches that must find it.</param>
/// <param name="Tests">The paths of other tests that must catch it.</param>
/// <param name="Etcd">The bug of etcd that it reproduces; null for none.</param>
internal sealed record BugHeader(
    string Name, IReadOnlyList<MutantCase> Cases, IReadOnlyList<string> Tests, KnownBug? Etcd)
{
    /// <summary>Parses the header of a file.</summary>
    /// <exception cref="FormatException">It is invalid; the message begins with the path and the line.</exception>
    public static BugHeader Parse(string path, string text)
    {
        var name = Path.GetFileNameWithoutExtension(path);
        var (cases, tests, etcd) = (new List<MutantCase>(), new List<string>(), (KnownBug?)null);
        foreach (var fields in Paragraphs(path, text))
        {
            var first = fields[0];
            switch (first.OneOf(first.Key, ["Search", "Test", "Etcd"]))
            {
                case "Search":
                    var found = ReadCase(name, fields);
                    cases.Add(cases.Exists(one => one.Suite == found.Suite || (one.IsOfSweep && found.IsOfSweep))
                        ? throw first.Error("The bug already has a search of this kind.")
                        : found);
                    break;
                case "Test":
                    Allow(fields, "Test");
                    tests.Add(first.Value);
                    break;
                default:
                    etcd = etcd is null && cases.Find(static one => one.IsOfSweep) is { } sweep
                        ? ReadEtcd(sweep, fields)
                        : throw first.Error("Etcd may occur once, after a search of Server or Clusters.");
                    break;
            }
        }

        return cases.Count + tests.Count > 0
            ? new BugHeader(name, cases, tests, etcd)
            : throw new FormatException($"{path}:1: No Search or Test follows the description and an empty line.");
    }

    private static MutantCase ReadCase(string name, List<Field> fields)
    {
        var suiteName = fields[0].OneOf(fields[0].Value, SuiteCatalog.Names);
        var suite = SuiteCatalog.All.First(known => known.Name == suiteName);
        Allow(fields, suite is TestSuite ? ["Search", "Scope", "Laws"] : ["Search", "Scope", "Option", "Laws"]);
        var laws = Required(fields, "Laws");
        return new MutantCase(name, suite)
        {
            Scope = Optional(fields, "Scope") is { } scope ? scope.OneOf(scope.Value, suite.Scopes) : "",
            Option = Optional(fields, "Option")?.As<BugOption>() ?? BugOption.None,
            Laws = [.. laws.Items.Select(law => laws.OneOf(law, suite.Laws))],
        };
    }

    private static KnownBug ReadEtcd(MutantCase sweep, List<Field> fields)
    {
        Allow(fields, "Etcd", "Title", "Group", "Place", "Issues", "Versions", "Record", "Story");
        var group = Required(fields, "Group");
        return new KnownBug(fields[0].Value, Required(fields, "Title").Value, sweep)
        {
            Group = group.OneOf(group.Value, KnownEtcdBugs.Groups),
            Place = Optional(fields, "Place") is { } place ? place.Number(place.Value) : int.MaxValue,
            Issues = Optional(fields, "Issues") is { } issues ? [.. issues.Items.Select(issues.Number)] : [],
            Versions = Required(fields, "Versions").Value,
            Record = Optional(fields, "Record")?.Value ?? "",
            Story = [.. fields.Where(static one => one.Key == "Story").Select(static one => one.Value)],
        };
    }

    /// <summary>The fields of each paragraph after the first, which says in prose what is wrong.</summary>
    private static IEnumerable<List<Field>> Paragraphs(string path, string text)
    {
        var lines = text.ReplaceLineEndings("\n").Split('\n')
            .TakeWhile(static line => line.Split(' ')[0] is not ("---" or "diff")).Append("").Index()
            .SkipWhile(static line => line.Item.Length > 0);
        var fields = new List<Field>();
        foreach (var (index, line) in lines)
        {
            if (string.IsNullOrWhiteSpace(line))
            {
                if (fields.Count > 0)
                {
                    yield return fields;
                    fields = [];
                }
            }
            else if (line[0] == ' ' && fields.Count > 0)
            {
                fields[^1] = fields[^1] with { Value = $"{fields[^1].Value} {line.Trim()}" };
            }
            else
            {
                fields.Add(line.Split(':', 2, StringSplitOptions.TrimEntries) is [var key, { Length: > 0 } value]
                    ? new Field($"{path}:{index + 1}", key, value)
                    : throw new FormatException($"{path}:{index + 1}: '{line}' is not of the form 'Name: value'."));
            }
        }
    }

    private static void Allow(List<Field> fields, params string[] keys)
    {
        foreach (var field in fields)
        {
            if (field.OneOf(field.Key, keys) != "Story" && field != Optional(fields, field.Key))
            {
                throw field.Error($"{field.Key} occurs twice in this paragraph.");
            }
        }
    }

    private static Field? Optional(List<Field> fields, string key) => fields.Find(field => field.Key == key);

    private static Field Required(List<Field> fields, string key) =>
        Optional(fields, key) ?? throw fields[0].Error($"This paragraph has no {key}.");

    private sealed record Field(string Where, string Key, string Value)
    {
        public string[] Items => Value.Split(',', StringSplitOptions.TrimEntries);

        public FormatException Error(string message) => new($"{Where}: {message}");

        public string OneOf(string word, IReadOnlyList<string> known) => known.Contains(word) ? word : throw Error(
            $"There is no '{word}' here.{(known.Count > 0 ? $" Choose one of: {string.Join(", ", known)}." : "")}");

        public T As<T>()
            where T : struct, Enum => Enum.Parse<T>(OneOf(Value, Enum.GetNames<T>()));

        public int Number(string word) =>
            int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? number
                : throw Error($"'{word}' is not a whole number.");
    }
}
