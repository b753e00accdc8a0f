namespace Vigil.Sim.Engine;

/// <summary>A search strategy: provides the chooser of each execution, and learns from the results.</summary>
/// <remarks>
/// Deterministic: the same seeds and the same program give the same executions. It is called from one thread at a
/// time; the choosers of executions that are open at the same time may run on different threads.
/// </remarks>
internal interface ISearch
{
    /// <summary>
    /// The number of executions that must have ended before one begins. Whether more have ended makes no difference.
    /// </summary>
    /// <param name="place">The index of the execution, from 0.</param>
    /// <returns>At most <paramref name="place"/>, and no fewer than for the execution before.</returns>
    int EndedBefore(int place) => place;

    /// <summary>Creates the chooser of the next execution.</summary>
    /// <param name="seed">The seed of its random choices.</param>
    IChooser Begin(ulong seed);

    /// <summary>
    /// Reports the choices of an execution. Executions are reported in the order in which they began.
    /// </summary>
    /// <param name="chooser">The chooser that <see cref="Begin"/> returned for it.</param>
    /// <param name="choices">The choices that were made.</param>
    void End(IChooser chooser, IReadOnlyList<Choice> choices)
    {
    }
}
