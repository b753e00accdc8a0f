using System.Text.RegularExpressions;

namespace Vigil.Sim.Concurrency;

/// <summary>A call in a scenario.</summary>
/// <param name="Operation">The operation.</param>
/// <param name="Arguments">Its arguments.</param>
/// <param name="IsCanceled">Whether another thread cancels its token.</param>
internal sealed partial record Call(Operation Operation, Argument[] Arguments, bool IsCanceled)
{
    private const int MaxSourceLength = 70;

    /// <summary>The call as source text: <c>(map, key) => map.Remove(key)</c> becomes <c>Remove(1)</c>.</summary>
    public override string ToString()
    {
        var source = Whitespace().Replace(Operation.Source, " ");
        var arguments = string.Join(", ", Arguments.Select(static argument => argument.Text));
        if (Lambda().Match(source) is not { Success: true } lambda)
        {
            return $"{source}({arguments})";
        }

        var parameters = lambda.Groups["parameters"].Value;
        var names = ParameterName().Matches(parameters).Select(static name => name.Value).ToList();
        var body = Token().Replace(lambda.Groups["body"].Value, token =>
        {
            var index = names.IndexOf(token.Groups["name"].Value);
            var dot = token.Groups["dot"].Value;
            return index == 0 && dot.Length > 0 ? ""
                : index > 0 && index <= Arguments.Length && names[index] != "_" ? Arguments[index - 1].Text + dot
                : token.Value;
        });
        return body.Length <= MaxSourceLength + arguments.Length
            ? body
            : $"{string.Concat(body.EnumerateRunes().Take(MaxSourceLength))}…({arguments})";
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
