using System.CommandLine;
using Vigil.Api;

namespace Vigil.Cli.Commands;

/// <summary>The arguments of <c>del</c>.</summary>
internal sealed class DelSyntax : IRequestSyntax
{
    private readonly Positionals _arguments = new(
        "<key> [<range_end>]",
        "The key; with range_end and --range, all keys from key up to, but not including, range_end");
    private readonly Option<bool> _prefix = Flag.Create("--prefix", "All keys with this prefix");
    private readonly Option<bool> _fromKey = Flag.Create(
        "--from-key", "All keys greater than or equal to this one, by byte value");
    private readonly Option<bool> _prevKv = Flag.Create("--prev-kv", "Show the deleted key-value pairs");
    private readonly Option<bool> _range = Flag.Create("--range", "Confirm that the second argument ends a range");

    public void AddTo(Command command)
    {
        _arguments.AddTo(command);
        command.Options.Add(_prefix);
        command.Options.Add(_fromKey);
        command.Options.Add(_prevKv);
        command.Options.Add(_range);
    }

    public RequestOp Read(ParseResult parsed, Terminal terminal)
    {
        var arguments = _arguments.ReadKeys(parsed);
        if (arguments.Count is 0 or > 2)
        {
            throw CliException.BadArguments(
                "del command needs one argument as key and an optional argument as range_end");
        }

        var range = KeyArguments.Read(arguments, parsed.GetValue(_prefix), parsed.GetValue(_fromKey));
        if (arguments is [var first, var end] && !parsed.GetValue(_range))
        {
            throw CliException.BadArguments(
                $"del with two arguments deletes every key from {ByteText.Show(first)} up to {ByteText.Show(end)}: add"
                + " --range to delete that range, or delete one key at a time");
        }

        return new RequestOp
        {
            RequestDeleteRange = new DeleteRangeRequest
            {
                Key = range.Key,
                RangeEnd = range.RangeEnd,
                PrevKv = parsed.GetValue(_prevKv),
            },
        };
    }
}
