using System.Globalization;
using System.Text;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Vigil.Cli.Etcd;

/// <summary>
/// Reads the file of <c>--config-file</c>. Its keys are the names of flags, except for some that are grouped in
/// sections.
/// </summary>
internal static class ConfigFile
{
    /// <summary>The sections, with the flag for each key; an empty name means that the key has no effect.</summary>
    private static readonly Dictionary<string, Dictionary<string, string>> Sections = new(StringComparer.Ordinal)
    {
        ["client-transport-security"] = new(StringComparer.Ordinal)
        {
            ["cert-file"] = "--cert-file",
            ["key-file"] = "--key-file",
            ["client-cert-file"] = "--client-cert-file",
            ["client-key-file"] = "--client-key-file",
            ["client-cert-auth"] = "--client-cert-auth",
            ["trusted-ca-file"] = "--trusted-ca-file",
            ["auto-tls"] = "--auto-tls",
            ["allowed-cn"] = "--client-cert-allowed-cn",
            ["allowed-hostname"] = "--client-cert-allowed-hostname",

            // The address of a client is never compared with its certificate.
            ["skip-client-san-verification"] = "",
        },
        ["peer-transport-security"] = new(StringComparer.Ordinal)
        {
            ["cert-file"] = "--peer-cert-file",
            ["key-file"] = "--peer-key-file",
            ["client-cert-file"] = "--peer-client-cert-file",
            ["client-key-file"] = "--peer-client-key-file",
            ["client-cert-auth"] = "--peer-client-cert-auth",
            ["trusted-ca-file"] = "--peer-trusted-ca-file",
            ["auto-tls"] = "--peer-auto-tls",
            ["allowed-cn"] = "--peer-cert-allowed-cn",
            ["allowed-hostname"] = "--peer-cert-allowed-hostname",
            ["skip-client-san-verification"] = "--peer-skip-client-san-verification",
        },
        ["socket-options"] = new(StringComparer.Ordinal)
        {
            ["reuse-port"] = "--socket-reuse-port",
            ["reuse-address"] = "--socket-reuse-address",
        },
        ["discovery-config"] = new(StringComparer.Ordinal)
        {
            ["token"] = "--discovery-token",
            ["client"] = "--discovery-endpoints",
        },
    };

    /// <summary>Flags with durations, which are in nanoseconds in this file if they have no unit.</summary>
    private static readonly HashSet<string> Times = new(StringComparer.Ordinal)
    {
        "--grpc-keepalive-min-time", "--grpc-keepalive-interval", "--grpc-keepalive-timeout",
        "--watch-progress-notify-interval", "--experimental-watch-progress-notify-interval",
        "--corrupt-check-time", "--experimental-corrupt-check-time",
        "--warning-apply-duration", "--experimental-warning-apply-duration",
        "--warning-unary-request-duration", "--experimental-warning-unary-request-duration",
    };

    /// <summary>With a byte order mark, or the reader would choose a lenient encoding for a file with one.</summary>
    private static readonly UTF8Encoding StrictUtf8 =
        new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>Reads a file. Keys without a value are ignored, except for <c>data-dir</c>.</summary>
    /// <remarks>An invalid key is left out, and becomes one of the problems.</remarks>
    /// <exception cref="CliException">The file can't be read, or has no keys.</exception>
    public static IReadOnlyList<Given> Read(string path, FlagNames names, Problems problems)
    {
        string text;
        var yaml = new YamlStream();
        try
        {
            text = File.ReadAllText(path, StrictUtf8);
        }
        catch (DecoderFallbackException e)
        {
            throw CliException.BadFlag(
                $"{path} is not UTF-8: it has the byte {Convert.ToHexString(e.BytesUnknown ?? [])}; save it as UTF-8");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException($"--config-file can't be read: {e.Message}");
        }

        try
        {
            using var reader = new StringReader(text);
            yaml.Load(reader);
        }
        catch (YamlException e)
        {
            throw CliException.BadFlag($"{path}, {FindStrayText(text) ?? $"line {e.Start.Line}: {e.Message}"}");
        }

        return yaml.Documents switch
        {
            // A full disk or a failed template leaves such a file. The member would start in another directory.
            [] or [{ RootNode: YamlMappingNode { Children.Count: 0 } }] => throw CliException.BadFlag(
                $"{path} has no settings; write at least one, such as data-dir, or omit --config-file"),
            [{ RootNode: YamlMappingNode root }] =>
                [.. root.Children.SelectMany(child => problems.Read(() => Read(path, child, names, problems)))],
            _ => throw CliException.BadFlag(
                FindStrayText(text) is { } stray
                    ? $"{path}, {stray}"
                    : $"{path} is not a valid --config-file: it must be one YAML document with keys and values"),
        };
    }

    /// <summary>Names the first line with what editors and web pages add unseen; null if there is none.</summary>
    private static string? FindStrayText(string text) => text.Split('\n')
        .Select(static (line, i) => StrayTextOf(line) is { } what ? $"line {i + 1}: {what}" : null)
        .FirstOrDefault(static found => found is not null);

    private static string? StrayTextOf(string line) =>
        line.TrimStart(' ').StartsWith('\t') && line.Trim().Length > 0
            ? "it is indented with a tab, which YAML does not allow; use spaces"
            : line.StartsWith("```", StringComparison.Ordinal) ? "it is a Markdown code fence; remove it"
            : line.Contains(":\u00a0", StringComparison.Ordinal) ? "a no-break space follows its key; use a plain space"
            : null;

    private static IEnumerable<Given> Read(
        string path, KeyValuePair<YamlNode, YamlNode> child, FlagNames names, Problems problems)
    {
        var key = TextOf(child.Key);
        if (!Sections.TryGetValue(key, out var section))
        {
            // In etcd 3.5 this key differs from its flag.
            var name = key == "experimental-snapshot-catch-up-entries" ? "--snapshot-catchup-entries" : $"--{key}";
            return names.Find(name) is not null
                ? ReadValue(path, child, name, names)
                : throw Unknown(path, child.Key, names.Suggestion(name).Replace("--", "", StringComparison.Ordinal));
        }

        return child.Value is YamlMappingNode keys
            ? keys.Children.SelectMany(one => problems.Read(() => ReadValue(
                path, one,
                section.TryGetValue(TextOf(one.Key), out var name)
                    ? name
                    : throw Unknown(path, one.Key, $"; the valid keys are {string.Join(", ", section.Keys)}"),
                names)))
            : TextOf(child.Value).Length == 0 ? []
            : throw CliException.BadFlag(
                $"{path}, line {child.Key.Start.Line}: {key} must have nested keys, not a value");
    }

    private static IEnumerable<Given> ReadValue(
        string path, KeyValuePair<YamlNode, YamlNode> child, string flag, FlagNames names)
    {
        var value = TextOf(child.Value);
        if ((value.Length == 0 && flag != "--data-dir") || names.Find(flag) is not { } known)
        {
            return [];
        }

        var isPlain = child.Value is YamlScalarNode { Style: ScalarStyle.Plain };
        return
        [
            new Given(
                flag,
                isPlain && known.IsSwitch ? TruthOf(value)
                : Times.Contains(flag) ? TimeOf(NumberOf(value))
                : isPlain && known.IsNumber ? NumberOf(value)
                : value,
                $"line {child.Key.Start.Line} of {path}"),
        ];
    }

    /// <summary>The further words for true and false in YAML 1.1, which etcd reads.</summary>
    private static string TruthOf(string value) => value.ToUpperInvariant() switch
    {
        "Y" or "YES" or "ON" => "true",
        "N" or "NO" or "OFF" => "false",
        _ => value,
    };

    /// <summary>Converts the further forms of whole numbers in YAML 1.1, such as 10_000 and 2e9.</summary>
    private static string NumberOf(string value) =>
        decimal.TryParse(
            value.Replace("_", "", StringComparison.Ordinal), NumberStyles.Float, CultureInfo.InvariantCulture,
            out var number)
        && decimal.IsInteger(number)
            ? number.ToString("0", CultureInfo.InvariantCulture)
            : value;

    private static string TimeOf(string value) =>
        long.TryParse(value, CultureInfo.InvariantCulture, out var nanoseconds)
            ? $"{TimeSpan.FromMicroseconds(nanoseconds / 1000).TotalSeconds.ToString(CultureInfo.InvariantCulture)}s"
            : value;

    private static CliException Unknown(string path, YamlNode key, string instead) =>
        CliException.BadFlag($"{path}, line {key.Start.Line}: unknown key {TextOf(key)}{instead}");

    /// <summary>The value in the format of a flag, where lists are separated by commas.</summary>
    private static string TextOf(YamlNode node) => node switch
    {
        YamlScalarNode { Style: ScalarStyle.Plain, Value: "null" or "~" or null } => "",
        YamlScalarNode scalar => scalar.Value ?? "",
        YamlSequenceNode list => string.Join(',', list.Children.Select(TextOf)),
        YamlMappingNode map => string.Join(',', map.Children.Select(child => $"{child.Key}={TextOf(child.Value)}")),
        _ => "",
    };
}
