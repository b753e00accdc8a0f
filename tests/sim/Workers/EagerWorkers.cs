using Vigil.Sim.Engine;

namespace Vigil.Tests.Sim.Workers;

/// <summary>
/// The opposite of <see cref="OneWorker"/>: starts everything that may start, and runs the latest first. It uses a
/// single thread, so that the result doesn't depend on timing.
/// </summary>
internal sealed class EagerWorkers : IWorkers
{
    /// <summary>The maximum number of executions that were open at once.</summary>
    public int OpenMost { get; private set; }

    public IEnumerable<TResult> InOrder<TWork, TResult>(
        int places, Func<int, int> takenBefore, Func<int, TWork> begin, Func<TWork, TResult> run)
        where TWork : notnull
        where TResult : notnull
    {
        var begun = 0;
        var results = new Dictionary<int, TResult>();
        for (var taken = 0; taken < places; taken++)
        {
            var open = new Stack<(int Place, TWork Work)>();
            for (; begun < places && takenBefore(begun) <= taken; begun++)
            {
                open.Push((begun, begin(begun)));
            }

            foreach (var (place, work) in open)
            {
                results.Add(place, run(work));
            }

            OpenMost = Math.Max(OpenMost, results.Count);
            results.Remove(taken, out var result);
            yield return result ?? throw new InvalidOperationException($"Nothing may begin after {taken} results.");
        }
    }
}
