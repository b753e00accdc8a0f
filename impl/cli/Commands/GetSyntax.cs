using System.CommandLine;
using Vigil.Api;
using Vigil.Cli.Go;
using SortOrder = Vigil.Api.RangeRequest.Types.SortOrder;
using SortTarget = Vigil.Api.RangeRequest.Types.SortTarget;

namespace Vigil.Cli.Commands;

/// <summary>The arguments of <c>get</c>.</summary>
internal sealed class GetSyntax : IRequestSyntax
{
    private readonly Positionals _arguments = new(
        "<key> [<range_end>]",
        "The key; with range_end, all keys from key up to, but not including, range_end",
        maxCount: 2);
    private readonly Option<bool> _prefix = Flag.Create("--prefix", "All keys with this prefix");
    private readonly Option<bool> _fromKey = Flag.Create(
        "--from-key", "All keys greater than or equal to this one, by byte value");
    private readonly Option<bool> _keysOnly = Flag.Create("--keys-only", "Omit the values");
    private readonly Option<bool> _valueOnly = Flag.Create(
        "--print-value-only",
        "Show only the values; applies to --write-out=simple");
    private readonly Option<bool> _countOnly = Flag.Create(
        "--count-only",
        "Show only the number of keys; requires --write-out=fields");
    private readonly Option<long> _limit = GoInteger.Option("--limit", "Maximum number of keys; 0 for all");
    private readonly Option<long> _revision = GoInteger.Option(
        "--rev", "The revision to read at; 0 for the current one");

    private readonly Option<long> _minCreate = GoInteger.Option(
        "--min-create-rev", "Omit keys created before this revision");
    private readonly Option<long> _maxCreate = GoInteger.Option(
        "--max-create-rev", "Omit keys created after this revision");
    private readonly Option<long> _minMod = GoInteger.Option(
        "--min-mod-rev", "Omit keys last modified before this revision");
    private readonly Option<long> _maxMod = GoInteger.Option(
        "--max-mod-rev", "Omit keys last modified after this revision");

    private readonly Option<string> _order = new("--order") { Description = "The sort order: ASCEND or DESCEND" };
    private readonly Option<string> _sortBy = new("--sort-by")
    {
        Description = "The field to sort by: CREATE, KEY, MODIFY, VALUE or VERSION",
        HelpName = "field",
    };

    private readonly Option<string> _consistency = new("--consistency")
    {
        Description = "The consistency level: l for linearizable, or s for serializable, which may be stale",
        DefaultValueFactory = _ => "l",
    };

    public void AddTo(Command command)
    {
        _order.CompletionSources.Add("ASCEND", "DESCEND");
        _sortBy.CompletionSources.Add("CREATE", "KEY", "MODIFY", "VALUE", "VERSION");
        _consistency.CompletionSources.Add("l", "s");
        _arguments.AddTo(command);
        Option[] options =
        [
            _prefix, _fromKey, _keysOnly, _valueOnly, _countOnly, _limit, _revision, _order, _sortBy, _consistency,
            _minCreate, _maxCreate, _minMod, _maxMod,
        ];
        foreach (var option in options)
        {
            command.Options.Add(option);
        }
    }

    public bool IsValueOnly(ParseResult parsed) => parsed.GetValue(_valueOnly);

    public RequestOp Read(ParseResult parsed, Terminal terminal)
    {
        var arguments = _arguments.ReadKeys(parsed);
        if (arguments.Count == 0)
        {
            throw CliException.BadArguments(
                "get command needs one argument as key and an optional argument as range_end");
        }

        if (parsed.GetValue(_keysOnly) && parsed.GetValue(_countOnly))
        {
            throw CliException.BadArguments(
                "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
        }

        var range = KeyArguments.Read(arguments, parsed.GetValue(_prefix), parsed.GetValue(_fromKey));
        var request = new RangeRequest
        {
            Key = range.Key,
            RangeEnd = range.RangeEnd,
            Serializable = IsSerializable(parsed.GetRequiredValue(_consistency)),
            Limit = parsed.GetValue(_limit),
            Revision = Math.Max(0, parsed.GetValue(_revision)),
            KeysOnly = parsed.GetValue(_keysOnly),
            CountOnly = parsed.GetValue(_countOnly),
            SortOrder = ReadOrder(parsed.GetValue(_order) ?? ""),
            SortTarget = ReadTarget(parsed.GetValue(_sortBy) ?? ""),
        };
        (request.MinCreateRevision, request.MaxCreateRevision) = ReadBounds(parsed, _minCreate, _maxCreate);
        (request.MinModRevision, request.MaxModRevision) = ReadBounds(parsed, _minMod, _maxMod);
        if (request is { SortTarget: SortTarget.Key, SortOrder: SortOrder.Ascend })
        {
            // This is the default order. An explicit sort would read all keys before it applies the limit.
            request.SortOrder = SortOrder.None;
        }

        return new RequestOp { RequestRange = request };
    }

    /// <returns>Both bounds, inclusive; 0 for none.</returns>
    private static (long Min, long Max) ReadBounds(ParseResult parsed, Option<long> min, Option<long> max)
    {
        var (from, to) = (Math.Max(0, parsed.GetValue(min)), Math.Max(0, parsed.GetValue(max)));
        return to == 0 || from <= to
            ? (from, to)
            : throw new CliException($"{min.Name} ({from}) is above {max.Name} ({to})", ExitCodes.BadFeature);
    }

    /// <summary>Whether a serializable read was requested, which may be stale.</summary>
    /// <exception cref="CliException">The flag is neither s nor l.</exception>
    internal static bool IsSerializable(string consistency) => consistency switch
    {
        "s" => true,
        "l" => false,
        var other => throw new CliException($"""unknown consistency flag "{other}" """.TrimEnd(), ExitCodes.BadFeature),
    };

    private static SortOrder ReadOrder(string text) => text.ToUpperInvariant() switch
    {
        "" => SortOrder.None,
        "ASCEND" => SortOrder.Ascend,
        "DESCEND" => SortOrder.Descend,
        _ => throw new CliException($"bad sort order {text}", ExitCodes.BadFeature),
    };

    private static SortTarget ReadTarget(string text) => text.ToUpperInvariant() switch
    {
        "" or "KEY" => SortTarget.Key,
        "CREATE" => SortTarget.Create,
        "MODIFY" => SortTarget.Mod,
        "VALUE" => SortTarget.Value,
        "VERSION" => SortTarget.Version,
        _ => throw new CliException($"bad sort target {text}", ExitCodes.BadFeature),
    };
}
