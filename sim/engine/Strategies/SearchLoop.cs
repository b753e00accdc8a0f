using Vigil.Sim.Strategies;

namespace Vigil.Sim.Engine;

/// <summary>The loop of every search: of a test, of Vigil's clusters, and of Raft alone.</summary>
/// <param name="Strategy">Makes the choices.</param>
/// <param name="Seed">The seed of the first execution; each further one adds 1.</param>
/// <param name="Executions">The maximum number of executions; at least 1.</param>
/// <param name="Clock">Measures the duration; it does not influence executions.</param>
internal sealed record SearchLoop(Strategy Strategy, ulong Seed, int Executions, TimeProvider Clock)
{
    /// <summary>The time after which the search stops, once an execution has ended; null for no limit.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>Runs the executions; null for the calling thread. The result does not depend on it.</summary>
    public IWorkers? Workers { get; init; }

    /// <summary>Makes the choices instead of <see cref="Strategy"/>; null for none.</summary>
    public ISearch? Search { get; init; }

    /// <summary>Called after each execution with the number so far; null for no callback.</summary>
    public Action<int>? OnProgress { get; init; }

    /// <summary>Stops the search after the current execution.</summary>
    public CancellationToken Stop { get; init; }

    /// <summary>Runs executions until a limit is reached, or until <paramref name="add"/> returns false.</summary>
    /// <param name="execute">
    /// Runs an execution by its chooser, its seed and its index from 0. With several workers, it is called from
    /// several threads at once, and some of its results may be discarded.
    /// </param>
    /// <param name="add">Takes each execution with its seed, in order and one at a time.</param>
    /// <returns>How long it took.</returns>
    public TimeSpan Run<T>(Func<IChooser, ulong, int, T> execute, Func<T, ulong, bool> add)
        where T : IExecution
    {
        var start = Clock.GetTimestamp();
        var done = 0;
        if (Stop.IsCancellationRequested)
        {
            return TimeSpan.Zero;
        }

        var executions = (Workers ?? OneWorker.Instance).InOrder(
            Search ?? Searches.Create(Strategy),
            Executions,
            SeedOf,
            (place, chooser) => execute(chooser, SeedOf(place), place),
            static execution => execution.Choices);
        foreach (var execution in executions)
        {
            var continues = add(execution, SeedOf(done++));
            OnProgress?.Invoke(done);
            if (!continues || Stop.IsCancellationRequested || Clock.GetElapsedTime(start) >= Time)
            {
                break;
            }
        }

        return Clock.GetElapsedTime(start);
    }

    /// <summary>Returns the seed of the execution with an index from 0.</summary>
    public ulong SeedOf(int place) => unchecked(Seed + (ulong)place);
}
