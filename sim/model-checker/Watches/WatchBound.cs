using System.Globalization;

namespace Vigil.Sim.ModelChecker;

/// <summary>A bound of a watch scope that a user can change.</summary>
/// <param name="Name">Its name as an option, and in the name of a changed scope.</param>
/// <param name="Max">The highest value that the states can represent.</param>
/// <param name="Read">Returns the value in a scope; null if the scope doesn't have this bound.</param>
/// <param name="Write">Changes the value in a scope that has this bound.</param>
internal sealed record WatchBound(
    string Name, int Max, Func<WatchScope, int?> Read, Func<WatchScope, int, WatchScope> Write)
{
    /// <summary>All bounds that can be changed.</summary>
    public static IReadOnlyList<WatchBound> All { get; } =
    [
        new("writes", 6, static scope => scope.Writes, static (scope, count) => scope with { Writes = count }),
        new("compactions", 100, static scope => scope.Compactions,
            static (scope, count) => scope with { Compactions = count }),
        new("progress-requests", 100, static scope => scope.ProgressRequests,
            static (scope, count) => scope with { ProgressRequests = count }),
        new("breaks", 100, static scope => (scope as ClientScope)?.Breaks,
            static (scope, count) => (ClientScope)scope with { Breaks = count }),
        new("watches", 100, static scope => (scope as StreamScope)?.Watches,
            static (scope, count) => (StreamScope)scope with { Watches = count }),
    ];

    /// <summary>Applies a change as the name of a scope shows it, such as <c>writes=4</c>.</summary>
    /// <returns>The changed scope; null if the change isn't valid for it.</returns>
    public static WatchScope? Apply(WatchScope scope, string change) =>
        change.Split('=') is [var name, var value] && int.TryParse(value, CultureInfo.InvariantCulture, out var count)
            ? All.FirstOrDefault(bound => bound.Name == name)?.Apply(scope, count)
            : null;

    /// <summary>Changes this bound, and records the change in the scope's name, so that schedules replay.</summary>
    /// <returns>The changed scope; null if it doesn't have this bound, or if the count is out of range.</returns>
    public WatchScope? Apply(WatchScope scope, int count) =>
        Read(scope) is not { } before || count < 0 || count > Max ? null : Write(scope, count) with
        {
            Name = string.Create(CultureInfo.InvariantCulture, $"{scope.Name}+{Name}={count}"),

            // A lower bound can rule out a required situation.
            Required = count < before ? Situations.None : scope.Required,
        };
}
