using Vigil.Sim.Engine;
using Vigil.Sim.Suites;

namespace Vigil.Sim.Sweeps;

/// <summary>Runs the executions of a shard in order, and stops at no violation except a runaway.</summary>
/// <remarks>
/// An execution depends only on its index in the sweep. Therefore a shard can be stopped and resumed, and the results
/// of all parts add up to those of the whole sweep.
/// </remarks>
internal static class ShardSweep
{
    /// <summary>Runs until the shard is finished or stopped.</summary>
    /// <param name="part">The progress so far, to which each execution is added.</param>
    /// <param name="failures">Saves and shrinks the failures.</param>
    /// <param name="afterEach">Called after each execution; false to stop.</param>
    /// <param name="stop">
    /// Cancels the run, even while a failure is being shrunk; that execution is then not counted.
    /// </param>
    /// <exception cref="NotDeterministicException">The same choices produced two different executions.</exception>
    public static void Run(ShardResult part, SuiteFailures failures, Func<bool> afterEach, CancellationToken stop)
    {
        failures = failures with { Shrinker = new() { Limits = new() { Stop = stop } } };
        var continues = true;
        while (continues && !part.IsDone && !stop.IsCancellationRequested)
        {
            // A strategy that learns restarts with each block. To resume within one, its beginning is repeated.
            var search = part.Plan.SearchOf(part.Next);
            var repeats = part.Next - search.Offset;
            search = search with { Loop = search.Loop with { Stop = stop } };
            search.RunWhile((run, _) =>
            {
                var isRepeated = repeats-- > 0;
                continues = isRepeated || (Add(search, run) && afterEach() && !part.IsDone && !run.IsRunaway);
                return continues;
            });
        }

        bool Add(SuiteSearch search, SuiteRun run)
        {
            FoundFailure? found = null;
            if (run.Failure is { } failure && part.Answer.Keeps(failure.Law))
            {
                try
                {
                    var saved = search.Report(run, part.NextSeed, failures);
                    var message = (saved.Run.Failure ?? failure).Message;
                    found = new FoundFailure(part.NextSeed, failure.Law, message, Path.GetFileName(saved.Path) ?? "");
                }
                catch (OperationCanceledException) when (stop.IsCancellationRequested)
                {
                    return false;
                }
            }

            part.Answer.Add(run, found);
            return true;
        }
    }
}
