namespace Vigil.Sim.Engine;

/// <summary>
/// Runs executions that depend only on their index, and on earlier results that they wait for. How many run at once,
/// and on which threads, does not change any result.
/// </summary>
internal interface IWorkers
{
    /// <summary>Runs executions 0, 1, 2, … and returns their results in that order.</summary>
    /// <param name="places">The number of executions.</param>
    /// <param name="takenBefore">
    /// Returns how many results the caller must have taken before an execution begins: at most its index, and no
    /// fewer than for the one before.
    /// </param>
    /// <param name="begin">
    /// Begins an execution. Called in order, on the thread that takes the results, between two of them.
    /// </param>
    /// <param name="run">
    /// Runs an execution that has begun. Called from several threads at once. Its exceptions are thrown in place of
    /// the result. Executions after the last one whose result is taken may run for nothing.
    /// </param>
    IEnumerable<TResult> InOrder<TWork, TResult>(
        int places, Func<int, int> takenBefore, Func<int, TWork> begin, Func<TWork, TResult> run)
        where TWork : notnull
        where TResult : notnull;
}
