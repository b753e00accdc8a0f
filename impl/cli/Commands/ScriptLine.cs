using System.Text.RegularExpressions;

namespace Vigil.Cli.Commands;

/// <summary>Splits a line of a transaction or of interactive mode into words, which may be quoted.</summary>
internal static partial class ScriptLine
{
    /// <exception cref="CliException">A quote isn't closed at the end of a word, or an escape is invalid.</exception>
    public static string[] Split(string line) => [.. Word().Matches(line).Select(Read)];

    private static string Read(Match word) => word.Groups["quoted"].Success || word.Value[0] is not ('"' or '\'')
        ? TxnCompare.Unquote(word.Value)
        : throw new CliException(
            $"the quote at column {word.Index + 1} isn't closed at the end of a word; if a value contains spaces or"
            + " quotes, enclose all of it in single quotes",
            ExitCodes.InvalidInput);

    [GeneratedRegex("""
        (?<quoted>"(?:[^"\\]|\\.)*"|'[^']*')(?!\S)|\S+
        """, RegexOptions.CultureInvariant)]
    private static partial Regex Word();
}
