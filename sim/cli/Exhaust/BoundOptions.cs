using System.CommandLine;
using Vigil.Sim.ModelChecker;

namespace Vigil.Sim.Cli;

/// <summary>The options of <c>exhaust</c> that change the bounds of a watch scope.</summary>
internal static class BoundOptions
{
    private static readonly (WatchBound Bound, Option<int?> Option)[] All =
    [
        .. WatchBound.All.Select(static bound => (bound, new Option<int?>($"--{bound.Name}")
        {
            Description = $"The number of {bound.Name.Replace('-', ' ')} in a watch scope, from 0 to {bound.Max}.",
            HelpName = "count",
        })),
    ];

    /// <summary>Adds the options to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="scope">The option that selects the scope.</param>
    public static void AddTo(Command command, Option scope)
    {
        foreach (var (_, option) in All)
        {
            command.Add(option);
            command.Needs(scope, "changes one scope. Select it with --scope.", option);
        }
    }

    /// <summary>Explains why an option can't be applied; null if all options can.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="scope">The selected scope; null if no single state search is selected.</param>
    public static string? FindError(ParseResult parsed, IStateScope? scope) => Given(parsed)
        .Select(given => scope is not WatchScope watch || given.Bound.Read(watch) is null
            ? $"--{given.Bound.Name} doesn't apply to this scope. The bounds apply to scopes that start with "
                + "'watch-' or 'stream-'. Only the former have --breaks, and only the latter have --watches."
            : given.Bound.Apply(watch, given.Count) is null
                ? $"--{given.Bound.Name} must be from 0 to {given.Bound.Max}."
                : null)
        .FirstOrDefault(static error => error is not null);

    /// <summary>Applies the options, which must have no error.</summary>
    public static WatchScope Apply(ParseResult parsed, WatchScope scope) =>
        Given(parsed).Aggregate(scope, static (changed, given) => given.Bound.Apply(changed, given.Count) ?? changed);

    private static IEnumerable<(WatchBound Bound, int Count)> Given(ParseResult parsed) =>
        from one in All
        let count = parsed.GetValue(one.Option)
        where count is not null
        select (one.Bound, count.Value);
}
