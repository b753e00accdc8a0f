namespace Vigil.Sim.Engine;

/// <summary>The common uses of <see cref="IWorkers"/>.</summary>
internal static class Workers
{
    /// <summary>Runs executions that depend only on their index, and returns their results in order.</summary>
    /// <param name="workers">The workers that run the executions.</param>
    /// <param name="places">The number of executions.</param>
    /// <param name="run">Runs an execution by its index. Called from several threads at once.</param>
    public static IEnumerable<T> InOrder<T>(this IWorkers workers, int places, Func<int, T> run)
        where T : notnull => workers.InOrder(places, static _ => 0, static place => place, run);

    /// <summary>
    /// Runs the executions of a search, reports each to it, and returns their results in order.
    /// </summary>
    /// <param name="workers">The workers that run the executions.</param>
    /// <param name="search">The search, which has not begun any execution yet.</param>
    /// <param name="executions">The number of executions.</param>
    /// <param name="seedOf">Returns the seed of an execution by its index.</param>
    /// <param name="run">Runs an execution by its index and its chooser. Called from several threads at once.</param>
    /// <param name="choicesOf">Returns the choices of an execution, for the search.</param>
    public static IEnumerable<T> InOrder<T>(
        this IWorkers workers,
        ISearch search,
        int executions,
        Func<int, ulong> seedOf,
        Func<int, IChooser, T> run,
        Func<T, IReadOnlyList<Choice>> choicesOf)
        where T : notnull
    {
        var all = workers.InOrder(
            executions,
            search.EndedBefore,
            place => (Place: place, Chooser: search.Begin(seedOf(place))),
            one => (one.Chooser, Result: run(one.Place, one.Chooser)));
        foreach (var (chooser, result) in all)
        {
            search.End(chooser, choicesOf(result));
            yield return result;
        }
    }
}
