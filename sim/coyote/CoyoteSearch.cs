using Microsoft.Coyote;
using Microsoft.Coyote.SystematicTesting;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Schedules;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Coyote;

/// <summary>Runs each execution of a search as an iteration of Coyote's testing engine.</summary>
/// <remarks>All strategies but Q-learning use the loop's workers. No result depends on their number.</remarks>
internal static class CoyoteSearch
{
    /// <summary>The assumed <see cref="CoyoteIteration.Length"/> of a small test.</summary>
    public const int TypicalLength = 100;

    /// <summary>The engine for one of Coyote's strategies; null for any other.</summary>
    /// <param name="strategy">The strategy.</param>
    /// <param name="onReport">Receives Coyote's statistics at the end of a search; null for no callback.</param>
    /// <param name="estimatedLength">
    /// The number of decisions over which the first iteration spreads its priority changes or delays. Without an
    /// estimate, Coyote would make none. Later iterations use measured lengths.
    /// </param>
    public static SearchEngine? For(
        Strategy strategy, Action<CoyoteReport>? onReport = null, int estimatedLength = TypicalLength) =>
        Searches.OfCoyote.Contains(strategy)
            ? (loop, execute, add) => Run(loop, execute, add, onReport, estimatedLength)
            : null;

    private static void Run(
        SearchLoop loop,
        Func<IChooser, int, IExecution> execute,
        Predicate<IExecution> add,
        Action<CoyoteReport>? onReport,
        int estimatedLength)
    {
        var total = new TestReport(Configuration.Create());
        var iterations = loop.Strategy == Strategy.CoyoteQLearning
            ? RunOnOneEngine(loop, execute)
            : RunOnWorkers(loop, execute, estimatedLength);
        foreach (var iteration in iterations)
        {
            total.Merge(iteration.Report);
            if (!add(iteration.Execution))
            {
                break;
            }
        }

        onReport?.Invoke(CoyoteReport.Of(total));
    }

    /// <summary>Runs one iteration at a time, so that the strategy can learn from each.</summary>
    private static IEnumerable<CoyoteIteration> RunOnOneEngine(SearchLoop loop, Func<IChooser, int, IExecution> execute)
    {
        using var engine = new CoyoteEngine(loop.Strategy);
        foreach (var place in Enumerable.Range(0, loop.Executions))
        {
            yield return engine.Run(loop.SeedOf(place), maxLength: 0, chooser => execute(chooser, place));
        }
    }

    /// <summary>Runs each iteration on a new engine, and returns the iterations in order.</summary>
    /// <remarks>
    /// PCT and delay bounding depend on earlier iterations only through the length of the longest. Workers run ahead
    /// with the current maximum. When an iteration exceeds it, which happens about ln(n) times in n iterations, the
    /// later ones are discarded and run again.
    /// </remarks>
    private static IEnumerable<CoyoteIteration> RunOnWorkers(
        SearchLoop loop, Func<IChooser, int, IExecution> execute, int estimatedLength)
    {
        var workers = loop.Workers ?? OneWorker.Instance;
        var done = 0;
        var longest = 0;
        while (done < loop.Executions)
        {
            foreach (var iteration in RunFrom(done, longest))
            {
                yield return iteration;
                done++;
                if (iteration.Length > longest)
                {
                    longest = iteration.Length;
                    break;
                }
            }
        }

        IEnumerable<CoyoteIteration> RunFrom(int first, int maxLength) =>
            workers.InOrder(loop.Executions - first, offset =>
            {
                var place = first + offset;
                using var engine = new CoyoteEngine(loop.Strategy);
                var length = place == 0 ? estimatedLength : maxLength;
                return engine.Run(loop.SeedOf(place), length, chooser => execute(chooser, place));
            });
    }
}
