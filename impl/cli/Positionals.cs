using System.CommandLine;
using System.CommandLine.Parsing;
using Vigil.Cli.Go;

namespace Vigil.Cli;

/// <summary>A command's positional arguments. The command checks their number, with etcdctl's error texts.</summary>
/// <param name="names">The arguments as the help shows them.</param>
/// <param name="description">Their description.</param>
/// <param name="maxCount">The number beyond which arguments are rejected. etcdctl often ignores them.</param>
internal sealed class Positionals(string names, string description, int maxCount = int.MaxValue)
{
    private readonly Argument<string[]> _argument = new(names)
    {
        Description = description,
        Arity = ArgumentArity.ZeroOrMore,
    };

    /// <summary>etcdctl's error text for surplus arguments; null if it has none.</summary>
    private string? Complaint { get; init; }

    /// <summary>For commands without arguments.</summary>
    public static Positionals None(string? complaint = null) =>
        new("none", "None", maxCount: 0) { _argument = { Hidden = true }, Complaint = complaint };

    public void AddTo(Command command) => command.Arguments.Add(_argument);

    /// <summary>Reads arguments that must be UTF-8, such as names and files.</summary>
    /// <exception cref="CliException">
    /// An argument is not UTF-8, or looks like a flag and is not preceded by a double dash.
    /// </exception>
    public IReadOnlyList<string> Read(ParseResult parsed) =>
        [.. ReadKeys(parsed).Select(word => ByteText.Demand(names, word))];

    /// <summary>Reads keys and values, which may contain any bytes; see <see cref="ByteText"/>.</summary>
    /// <exception cref="CliException">An argument is surplus, or looks like a flag before any double dash.</exception>
    public IReadOnlyList<string> ReadKeys(ParseResult parsed)
    {
        var (before, after) = ReadAroundDash(parsed);
        return [.. before, .. after ?? []];
    }

    /// <summary>Like <see cref="ReadKeys"/>, but separates the arguments after a double dash.</summary>
    /// <returns>The arguments before a double dash, and those after it; null if there is none.</returns>
    /// <exception cref="CliException">An argument is surplus, or looks like a flag before any double dash.</exception>
    public (IReadOnlyList<string> Before, IReadOnlyList<string>? After) ReadAroundDash(ParseResult parsed)
    {
        // The parser treats unknown flags as arguments, since their number is not limited.
        var values = (parsed.GetResult(_argument)?.Tokens ?? []).Select(token => token.Value).ToArray();
        var fromDash = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Count();
        var before = values.SkipLast(Math.Max(0, fromDash - 1)).ToArray();
        if (before.FirstOrDefault(value => value.Length > 1 && value[0] == '-') is { } flag)
        {
            throw VigilCommand.UnknownFlag(parsed, flag);
        }

        if (values.Length > maxCount)
        {
            throw CliException.BadArguments(Complaint ?? DescribeSurplus(parsed.CommandResult.Command, values));
        }

        return (before, fromDash == 0 ? null : values[before.Length..]);
    }

    private string DescribeSurplus(Command command, string[] values) =>
        $"unexpected argument {GoQuote.Quote(values[maxCount])}: {command.Name} takes " + (maxCount == 0
            ? "no arguments"
            : $"only {names}; if a word contains spaces, enclose it in straight quotes");
}
