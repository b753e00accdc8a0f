using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Vigil.Cli;

namespace Vigil.Sim.Cli;

/// <summary>Explains what is wrong with a command line, in the user's words.</summary>
internal static class CommandErrors
{
    /// <summary>The first error; null if the command line is valid.</summary>
    public static string? Find(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var options = parsed.CommandResult.Children.OfType<OptionResult>();
        if (options.Select(FindInvalid).OfType<string>().FirstOrDefault() is { } invalid)
        {
            return invalid;
        }

        // The parser takes an unknown option for an argument where there may be one.
        var words = parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash).Select(token => token.Value);
        var unknown = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(result => result.Tokens)
            .Select(token => token.Value).FirstOrDefault(value => value.StartsWith('-') && words.Contains(value))
            ?? (parsed.UnmatchedTokens is [var first, ..] ? first : null);
        return unknown is null ? parsed.Errors is [var error, ..] ? error.Message : null
            : unknown.StartsWith('-') ? DescribeUnknown("option", unknown, command.Options)
            : command.Subcommands.Count > 0 ? DescribeUnknown("command", unknown, command.Subcommands)
            : $"{command.Name} takes no further argument '{unknown}'.";
    }

    private static string DescribeUnknown(string kind, string name, IEnumerable<Symbol> known) =>
        $"There is no {kind} {name}{Spelling.Suggestion(name, known.Select(one => one.Name))}.";

    /// <summary>Names a value that is not of the option's type. The parser would name the type.</summary>
    private static string? FindInvalid(OptionResult result)
    {
        var type = result.Option.ValueType.GetElementType() ?? result.Option.ValueType;
        type = Nullable.GetUnderlyingType(type) ?? type;
        return result.Tokens.FirstOrDefault(token => !IsValid(type, token.Value)) is { Value: var value }
            ? $"{result.IdentifierToken?.Value ?? result.Option.Name}: '{value}' is not "
                + (type.IsEnum ? $"known; choose one of: {string.Join(", ", Enum.GetNames(type))}."
                    : type == typeof(bool) ? "true or false."
                    : type == typeof(double) ? "a number."
                    : "a whole number, or it is too large.")
            : null;
    }

    private static bool IsValid(Type type, string value) =>
        type.IsEnum ? Enum.GetNames(type).Contains(value, StringComparer.OrdinalIgnoreCase)
        : type == typeof(bool) ? bool.TryParse(value, out _)
        : type == typeof(int) ? int.TryParse(value, CultureInfo.InvariantCulture, out _)
        : type == typeof(long) ? long.TryParse(value, CultureInfo.InvariantCulture, out _)
        : type != typeof(double) || double.TryParse(value, CultureInfo.InvariantCulture, out _);
}
