using System.Collections;
using System.Text;
using System.Text.RegularExpressions;

namespace Vigil.Sim.Engine;

/// <summary>Masks secrets in the text of a report: values from the environment, URL queries and passwords.</summary>
internal sealed partial class Secrets
{
    private const string Placeholder = "***";

    /// <summary>Shorter values occur in a report by chance.</summary>
    private const int MinLength = 6;

    /// <summary>A part of this length gives a longer secret away. Assertions and traces shorten long strings.</summary>
    private const int PartLength = 12;

    /// <summary>The values, or for long values all their parts, by length.</summary>
    private readonly Dictionary<int, HashSet<string>> _parts = [];

    /// <summary>Finds the secrets among environment variables.</summary>
    public Secrets(IEnumerable<(string Name, string Value)> variables)
    {
        foreach (var (name, value) in variables)
        {
            var inner = Credential().Matches(value).Select(static match => match.Value).ToList();
            foreach (var secret in IsSecret(name, value) ? [value, .. inner] : inner)
            {
                Add(secret);
            }
        }
    }

    /// <summary>Reads the environment of this process.</summary>
    public static Secrets OfProcess() => new(Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
        .Select(static variable => ($"{variable.Key}", $"{variable.Value}")));

    /// <summary>Returns a text without its secrets.</summary>
    public string Mask(string text)
    {
        var isSecret = new bool[text.Length];
        foreach (var (length, parts) in _parts)
        {
            var lookup = parts.GetAlternateLookup<ReadOnlySpan<char>>();
            for (var start = 0; start + length <= text.Length; start++)
            {
                if (lookup.Contains(text.AsSpan(start, length)))
                {
                    isSecret.AsSpan(start, length).Fill(true);
                }
            }
        }

        var masked = new StringBuilder();
        for (var i = 0; i < text.Length; i++)
        {
            _ = !isSecret[i] ? masked.Append(text[i]) : masked.Append(i > 0 && isSecret[i - 1] ? "" : Placeholder);
        }

        return Credential().Replace(masked.ToString(), Placeholder);
    }

    /// <summary>Returns a line of a trace without its secrets.</summary>
    public TraceLine Mask(TraceLine line) => line with
    {
        Who = Mask(line.Who),
        What = Mask(line.What),
        Message = line.Message is var (record, words) ? (record, Mask(words)) : null,
    };

    /// <summary>Paths, URLs and plain words are no secrets, and a report needs them.</summary>
    private static bool IsSecret(string name, string value) => !Path.Exists(value.Split(Path.PathSeparator)[0])
        && !Path.Exists(value)
        && (SecretName().IsMatch(name) || (!PublicName().IsMatch(name) && RandomText().IsMatch(value)));

    [GeneratedRegex("(KEY|TOKEN|SECRET|PASS(WORD|WD|PHRASE)?|_PWD|CREDENTIAL)S?($|_)", RegexOptions.IgnoreCase)]
    private static partial Regex SecretName();

    [GeneratedRegex(
        "^(DOTNET_|MSBUILD|VSTEST_|VIGIL_(TEST|SIM)_|GITHUB_|RUNNER_|LC_|LANG|LS_COLORS|TERM|HOSTNAME|PROCESSOR_)",
        RegexOptions.IgnoreCase)]
    private static partial Regex PublicName();

    /// <summary>One word that isn't a URL or a path: with letters and digits, or of 20 characters.</summary>
    [GeneratedRegex(@"^(?!/|\w+://|\w:\\)((?=.*\d)(?=.*[A-Za-z])\S{8,}|\S{20,})$")]
    private static partial Regex RandomText();

    /// <summary>A value in a URL's query, a bearer token, or a password in a URL, a setting or JSON.</summary>
    /// <remarks>A token that is a number is a fencing token, which explains a failure.</remarks>
    [GeneratedRegex(
        """
        (?<=[^\s?]\?([^\s?]*&)?[\w.%\[\]-]+=)[^\s&"',]+
        | (?<=://[^\s/:@]+:)[^\s/@]+(?=@)
        | (?<=\bBearer\ )[\w.~+/=-]{8,}
        | (?<=\b(password|pwd)=)[^\s;&"']+
        | (?<="(password|secret)":\ ?")[^"]+
        | (?<="token":\ ?")(?!\d+")[^"]+
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Credential();

    private void Add(string secret)
    {
        if (secret.Length < MinLength)
        {
            return;
        }

        var length = Math.Min(secret.Length, PartLength);
        _parts.TryAdd(length, new HashSet<string>(StringComparer.Ordinal));
        _parts[length].UnionWith(
            Enumerable.Range(0, secret.Length - length + 1).Select(start => secret.Substring(start, length)));
    }
}
