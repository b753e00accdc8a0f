using System.CommandLine;
using System.CommandLine.Parsing;

namespace Vigil.Cli;

/// <summary>Boolean flags. They never take the next word as their value, since that may be a key named true.</summary>
internal static class Flag
{
    /// <remarks>The parser always sees the flag with a value; see <see cref="InFull"/>.</remarks>
    public static Option<bool> Create(string name, string description, params string[] aliases) =>
        new(name, aliases) { Description = description, Arity = ArgumentArity.ExactlyOne };

    /// <summary>Reads the flag from the command line or the environment; the command line takes precedence.</summary>
    /// <exception cref="CliException">The environment variable is neither true nor false.</exception>
    public static bool Read(ParseResult parsed, Option<bool> flag) => parsed.GetResult(flag) is { Implicit: false }
        ? parsed.GetValue(flag)
        : Settings.Read(Settings.NameOf(flag.Name)) is var (variable, value) && Parse(variable, value);

    /// <summary>Parses a boolean like Go does.</summary>
    /// <param name="source">The name of the flag or environment variable.</param>
    /// <param name="value">The text.</param>
    /// <param name="exitCode">The exit code if the text is invalid.</param>
    /// <exception cref="CliException">The text is neither true nor false.</exception>
    public static bool Parse(string source, string value, int exitCode = ExitCodes.Error) =>
        value.ToUpperInvariant() switch
        {
            "1" or "T" or "TRUE" => true,
            "0" or "F" or "FALSE" => false,
            _ => throw new CliException($"""invalid value "{value}" for {source}: specify true or false""", exitCode),
        };

    /// <summary>Requires UTF-8 in all given flags except <see cref="KeyOption"/>.</summary>
    /// <exception cref="CliException">A value contains other bytes.</exception>
    public static void DemandText(ParseResult parsed)
    {
        for (SymbolResult? at = parsed.CommandResult; at is CommandResult command; at = at.Parent)
        {
            foreach (var flag in command.Children.OfType<OptionResult>().Where(flag => flag.Option is not KeyOption))
            {
                foreach (var token in flag.Tokens)
                {
                    ByteText.Demand(flag.Option.Name, token.Value);
                }
            }
        }
    }

    /// <summary>
    /// Writes out the values of boolean flags, such as <c>--prefix</c> as <c>--prefix=true</c>. So a value after an
    /// equals sign belongs to the flag, and the next word never does. As in Go, the last occurrence of a flag counts.
    /// </summary>
    /// <param name="command">The command; the flags of subcommands that the words name are included.</param>
    /// <param name="words">The words of the command line.</param>
    /// <exception cref="CliException">A value is neither true nor false.</exception>
    public static IReadOnlyList<string> InFull(Command command, IReadOnlyList<string> words)
    {
        var flags = command.Options.ToList();
        var full = new List<string>(words.Count);
        for (var i = 0; i < words.Count && words[i] != "--"; i++)
        {
            var parts = words[i].Split('=', 2);
            switch (flags.Find(flag => flag.Name == parts[0] || flag.Aliases.Contains(parts[0])))
            {
                case Option<bool> { Arity.MaximumNumberOfValues: > 0 } flag:
                    full.RemoveAll(word => word == $"{flag.Name}=true" || word == $"{flag.Name}=false");
                    full.Add(flag.Name + (parts.Length == 1 || Parse(parts[0], parts[1]) ? "=true" : "=false"));
                    break;
                case { Arity.MaximumNumberOfValues: > 0 } when parts.Length == 1
                    && i + 1 < words.Count && !words[i + 1].StartsWith('-'):
                    // The next word is the flag's value and not a subcommand.
                    full.AddRange([words[i], words[++i]]);
                    break;
                case null when command.Subcommands.FirstOrDefault(one => one.Name == words[i]) is { } subcommand:
                    command = subcommand;
                    flags.AddRange(subcommand.Options);
                    full.Add(words[i]);
                    break;
                default:
                    full.Add(words[i]);
                    break;
            }
        }

        return [.. full, .. words.SkipWhile(word => word != "--")];
    }
}
