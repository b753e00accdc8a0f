using System.CommandLine;
using Fastenshtein;
using Vigil.Cli.Serve;

namespace Vigil.Cli.Etcd;

/// <summary>
/// The settings of <c>serve</c> from etcd's three sources: flags in Go's syntax, environment variables, or a
/// configuration file, which excludes both.
/// </summary>
internal sealed class ServeSettings
{
    private const string Prefix = "ETCD_";
    private const string ConfigFlag = "--config-file";
    private const string DirectoryFlag = "--data-dir";
    private const string MemoryFlag = "--in-memory";

    /// <summary>The most edits by which a variable differs from the one that it is taken to misspell.</summary>
    private const int MaxTypos = 2;

    /// <summary>The variables for a CA file that etcd has removed, with the flags that replace them.</summary>
    private static readonly Dictionary<string, string> RemovedVariables = new(StringComparer.Ordinal)
    {
        ["ETCD_CA_FILE"] = "--trusted-ca-file",
        ["ETCD_CLIENT_CA_FILE"] = "--trusted-ca-file",
        ["ETCD_PEER_CA_FILE"] = "--peer-trusted-ca-file",
    };

    private readonly FlagNames _names;
    private readonly SortedDictionary<string, Given> _given = new(StringComparer.Ordinal);
    private readonly List<string> _warnings = [];

    private ServeSettings(FlagNames names) => _names = names;

    /// <summary>The effective flags for the parser, each once with its value.</summary>
    public IEnumerable<string> Words => _given.Values.SelectMany(
        given => given.Value.Length == 0 ? (string[])[given.Flag, ""] : [$"{given.Flag}={given.Value}"]);

    /// <summary>Warnings about settings without effect, one sentence each.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>The settings that are invalid, or that can't be ignored safely.</summary>
    public Problems Problems { get; } = new();

    /// <summary>Whether the settings are those of a configuration file.</summary>
    public bool IsFromFile { get; private set; }

    /// <summary>Reads the settings from all sources.</summary>
    /// <param name="serve">The <c>serve</c> command with its flags.</param>
    /// <param name="words">The words after the command's name.</param>
    /// <param name="variables">The process's environment variables.</param>
    /// <exception cref="CliException">A flag is unknown or has no value, or the file can't be read.</exception>
    public static ServeSettings Read(
        Command serve, IReadOnlyList<string> words, IReadOnlyDictionary<string, string> variables)
    {
        var names = new FlagNames(serve);
        var settings = new ServeSettings(names);
        var written = GoFlags.Read(words, names).ToList();
        var set = settings.ReadVariables(variables).ToList();
        var file = (written.FindLast(IsConfig) ?? set.Find(IsConfig))?.Value;
        var printsVersion = written.Exists(static given => given.Flag == "--version");
        if (string.IsNullOrEmpty(file) || printsVersion)
        {
            set.RemoveAll(variable => written.Exists(flag => settings.Excludes(flag, variable)));
            settings.Take([.. set, .. written]);
            settings.RejectMisspelledProtection(printsVersion ? [] : variables);
            return settings;
        }

        var ignored = set.Concat(written).Where(given => !IsConfig(given)).ToList();
        if (ignored.Count > 0)
        {
            settings._warnings.Add(
                $"{ConfigFlag} is specified, so these settings are ignored, as in etcd:"
                + $" {string.Join(", ", ignored.Select(given => given.Source ?? given.Flag))}");
        }

        settings.IsFromFile = true;
        settings.Take(ConfigFile.Read(file, names, settings.Problems));
        settings.RejectMisspelledProtection(variables);
        if (settings._given.GetValueOrDefault(DirectoryFlag) is { Value: "" } empty)
        {
            // etcd's sample has such a line, but so does a template that has failed.
            settings._given.Remove(DirectoryFlag);
            settings._warnings.Add($"{empty.Place} has no value, so the member uses the default directory");
        }

        foreach (var lost in ignored.Where(settings.IsLostProtection))
        {
            settings.Problems.Add(new CliException(
                $"{lost.Place} would have no effect, because {ConfigFlag} replaces all flags and environment variables:"
                + $" move the setting to {file}"));
        }

        return settings;
    }

    /// <summary>
    /// Adds to an error message where the flags that it mentions were set, if that was not the command line.
    /// </summary>
    public string Explain(string message)
    {
        var places = _given.Values
            .Where(given => given.Source is not null && IsNamed(given.Flag, message))
            .Select(given => $"{given.Flag} is set by {given.Source}").ToList();
        return places.Count == 0 ? message : $"{message} ({string.Join("; ", places)})";
    }

    /// <summary>Removes the flags that an error message mentions, and returns whether there were any.</summary>
    public bool RemoveNamedIn(string message)
    {
        var named = _given.Keys.Where(flag => IsNamed(flag, message)).ToList();
        named.ForEach(flag => _given.Remove(flag));
        return named.Count > 0;
    }

    private static bool IsConfig(Given given) => given.Flag == ConfigFlag;

    private static string VariableOf(string flag) => Prefix + Settings.NameOf(flag);

    private static bool IsNamed(string flag, string message)
    {
        var at = message.IndexOf(flag, StringComparison.Ordinal);
        var end = at + flag.Length;
        return at >= 0 && (end == message.Length || message[end] is not ('-' or (>= 'a' and <= 'z')));
    }

    /// <summary>Whether a flag contradicts a variable about keeping the data in memory or on a disk.</summary>
    private bool Excludes(Given flag, Given variable) => flag.Flag == MemoryFlag
        ? flag.Value == "true" && IsDurable(variable)
        : variable.Flag == MemoryFlag && IsDurable(flag);

    private bool IsDurable(Given given) => ServeClusterSyntax.DurableFlags.Contains(_names[given.Flag].Name);

    /// <summary>Rejects an unknown variable that is close to that of a protection which the member lacks.</summary>
    private void RejectMisspelledProtection(IEnumerable<KeyValuePair<string, string>> variables)
    {
        var unknown = variables.Where(static one => one.Value.Length > 0).Select(static one => one.Key)
            .Where(static variable => variable.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
            .Except(_names.All.Select(VariableOf));
        foreach (var variable in unknown.Order(StringComparer.Ordinal))
        {
            if (FindMeantProtection(variable) is { } flag
                && _given.GetValueOrDefault(flag) is not { Value.Length: > 0 })
            {
                Problems.Add(CliException.BadFlag(
                    $"{variable} is unknown, so the member would run without {flag}: rename the variable to"
                    + $" {VariableOf(flag)}, or remove it"));
            }
        }
    }

    /// <summary>The flag of the protection that an unknown variable stands for; null if there is none.</summary>
    private static string? FindMeantProtection(string variable)
    {
        var name = Settings.NameOf(variable);
        var (typos, flag) = ServeHelp.Protecting
            .Select(flag => (Typos: Levenshtein.Distance(name, VariableOf(flag)), Flag: flag))
            .MinBy(static match => match.Typos);
        return RemovedVariables.GetValueOrDefault(name) ?? (typos <= MaxTypos ? flag : null);
    }

    /// <summary>Whether an ignored setting asks for a protection that the effective settings lack.</summary>
    private bool IsLostProtection(Given ignored)
    {
        var known = _names[ignored.Flag];
        if (ignored.Value.Length == 0 || !ServeHelp.Protecting.Contains(known.Name))
        {
            return false;
        }

        var value = known.IsSwitch ? GoFlags.Truth(ignored.Place, ignored.Value) : ignored.Value;
        return value != "false" && value != _given.GetValueOrDefault(known.Name)?.Value;
    }

    /// <summary>Empty variables count as not set, as in etcd.</summary>
    private IEnumerable<Given> ReadVariables(IReadOnlyDictionary<string, string> variables)
    {
        var flags = _names.All.Where(name => name[0] == '-')
            .ToDictionary(VariableOf, StringComparer.Ordinal);
        var unknown = new List<string>();
        foreach (var (variable, value) in variables.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (!variable.StartsWith(Prefix, StringComparison.Ordinal) || value.Length == 0)
            {
                continue;
            }

            if (!flags.TryGetValue(variable, out var name))
            {
                unknown.Add(variable);
                continue;
            }

            yield return new Given(name, value, variable);
        }

        if (unknown.Count > 0)
        {
            _warnings.Add($"{string.Join(", ", unknown)}: ignored, since there is no such flag");
        }
    }

    /// <summary>Separates effective flags from those without effect. The last occurrence of a flag counts.</summary>
    private void Take(IEnumerable<Given> all)
    {
        var last = new SortedDictionary<string, Given>(StringComparer.Ordinal);
        foreach (var given in all.SelectMany(
            one => one.Flag == GateList.Flag ? Problems.Read(() => GateList.Open(one, _names)) : [one]))
        {
            last[_names[given.Flag].Name] = given;
        }

        foreach (var given in last.Values.SelectMany(one => Problems.Read<Given>(() => [WithTruth(one)])))
        {
            var known = _names[given.Flag];
            if (known.Etcd is not { } flag)
            {
                _given[known.Name] = given with { Flag = known.Name };
            }
            else if (given.Value.Length > 0 && !flag.Holds(given.Value))
            {
                var sentence = $"{given.Place}: {flag.Here}";
                if (flag.IsRefused)
                {
                    Problems.Add(new CliException(sentence));
                    continue;
                }

                _warnings.Add(sentence);
            }
        }
    }

    /// <summary>Replaces the value of a Boolean flag with <c>true</c> or <c>false</c>.</summary>
    private Given WithTruth(Given given) => _names[given.Flag].IsSwitch && given.Value.Length > 0
        ? given with { Value = GoFlags.Truth(given.Place, given.Value) }
        : given;
}
