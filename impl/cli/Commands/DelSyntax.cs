using System.CommandLine;
using Vigil.Api;

namespace Vigil.Cli.Commands;

/// <summary>The arguments of <c>del</c>.</summary>
internal sealed class DelSyntax : IRequestSyntax
{
    private readonly Positionals _arguments = new(
        "<key> [<range_end>]",
        "The key; with range_end, all keys from key up to, but not including, range_end");
    private readonly Option<bool> _prefix = Flag.Create("--prefix", "All keys with this prefix");
    private readonly Option<bool> _fromKey = Flag.Create(
        "--from-key", "All keys greater than or equal to this one, by byte value");
    private readonly Option<bool> _prevKv = Flag.Create("--prev-kv", "Show the deleted key-value pairs");

    private readonly Option<bool> _range = Flag.Create(
        "--range", "Has no effect; it skips a delay of 2 seconds in etcdctl 3.6, which vigil does not have");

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
