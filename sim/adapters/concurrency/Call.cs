using System.Text.RegularExpressions;

namespace Vigil.Sim.Concurrency;

/// <summary>A call in a scenario.</summary>
/// <param name="Operation">The operation.</param>
/// <param name="Arguments">Its arguments.</param>
/// <param name="IsCanceled">Whether another thread cancels its token.</param>
internal sealed partial record Call(Operation Operation, Argument[] Arguments, bool IsCanceled)
{
    /// <summary>A longer lambda gets a short name, which the legend of the table explains.</summary>
    private const int MaxSourceLength = 50;

    /// <summary>The earlier call whose result it takes; null for none.</summary>
    public Call? Producer { get; init; }

    /// <summary>Explains the short name of a long lambda; null if the call is shown as its source.</summary>
    public string? Legend => HasShortName ? $"{ShortName} is {Source}" : null;

    private string Source => Whitespace().Replace(Operation.Source, " ");

    private string ShortName => $"op{Operation.Number}";

    private bool HasShortName => Lambda().Match(Source).Groups["body"].Length > MaxSourceLength;

    /// <summary>The call as source text: <c>(map, key) => map.Remove(key)</c> becomes <c>Remove(1)</c>.</summary>
    public override string ToString()
    {
        var arguments = Producer is null ? Array.ConvertAll(Arguments, static one => one.Text) : [$"{Producer}"];
        if (HasShortName || Lambda().Match(Source) is not { Success: true } lambda)
        {
            return $"{(HasShortName ? ShortName : Source)}({string.Join(", ", arguments)})";
        }

        var parameters = lambda.Groups["parameters"].Value;
        var names = ParameterName().Matches(parameters).Select(static name => name.Value).ToList();
        return Token().Replace(lambda.Groups["body"].Value, token =>
        {
            var index = names.IndexOf(token.Groups["name"].Value);
            var dot = token.Groups["dot"].Value;
            return index == 0 && dot.Length > 0 ? ""
                : index > 0 && index <= arguments.Length && names[index] != "_" ? arguments[index - 1] + dot
                : token.Value;
        });
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Whitespace();

    [GeneratedRegex(@"^(static |async )*(?<parameters>\w+|\(.*?\)) ?=> ?(await )?(?<body>.+)$")]
    private static partial Regex Lambda();

    /// <summary>An identifier at the end of a parameter, but not among the type arguments of its type.</summary>
    [GeneratedRegex(@"\w+(?= ?(,(?![^<]*>)|\)?$))")]
    private static partial Regex ParameterName();

    /// <summary>A string literal, or an identifier that is neither a member nor the name of an argument.</summary>
    [GeneratedRegex("""(?<!\$)"(\\.|[^"\\])*"|(?<![\w.])(?<name>\w+)\b(?!:)(?<dot>\.)?""")]
    private static partial Regex Token();
}
