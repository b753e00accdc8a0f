using Vigil.Sim.Engine.Determinism;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Reports;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing.Hosting;

namespace Vigil.Sim.Harness.Search.Sweeps;

/// <summary>Runs the executions of a shard in order, without stopping at violations.</summary>
/// <remarks>
/// An execution depends only on its index in the sweep. Therefore a shard can be stopped and resumed, and the results
/// of all parts add up to those of the whole sweep.
/// </remarks>
internal static class ShardSweep
{
    private const int MaxShrinking = 20_000;

    /// <summary>Runs until the shard is finished or stopped.</summary>
    /// <param name="part">The progress so far, to which each execution is added.</param>
    /// <param name="save">
    /// Saves a failure's schedule under a file name: first as it was found, with its execution; then shrunk, without.
    /// </param>
    /// <param name="afterEach">Called after each execution; false to stop.</param>
    /// <param name="stop">
    /// Cancels the run, even while a failure is being shrunk; that execution is then not counted.
    /// </param>
    /// <exception cref="ArgumentException">There is no such mutant, or the executions depend on each other.</exception>
    /// <exception cref="NotDeterministicException">The same choices produced two different executions.</exception>
    public static void Run(
        ShardResult part, Action<string, Schedule, ExecutionReport?> save, Func<bool> afterEach, CancellationToken stop)
    {
        var plan = part.Plan;
        if (plan.Strategy == Strategy.CoyoteQLearning)
        {
            throw new ArgumentException(
                "With Coyote's Q-learning an execution depends on those before it.", nameof(part));
        }

        var mutants = ActiveMutant.Find(plan.Mutant)
            ?? throw new ArgumentException($"There is no mutant {plan.Mutant}.", nameof(part));
        var options = new SweepOptions { Strategy = plan.Strategy, Scope = plan.Scope };
        var continues = true;
        while (continues && !part.IsDone && !stop.IsCancellationRequested)
        {
            // A strategy that learns restarts with each block. To resume within one, its beginning is repeated.
            var repeats = part.Next % plan.Block;
            var first = part.Next - repeats;
            var block = options with { Seed = plan.SeedOf(first), Executions = plan.Block };
            (Sweep.LoopOf(block, Watchdog.RealClock) with { Stop = stop }).Run(
                (chooser, seed, place) => Sweep.Execute(chooser, options, mutants, seed, first + place),
                (report, _) => repeats-- > 0 || (continues = Add(report) && afterEach() && !part.IsDone));
        }

        bool Add(ExecutionReport report)
        {
            FoundFailure? failure = null;
            if (!report.Holds && part.Answer.Keeps(report.Violations[0].Law.Name))
            {
                var found = Schedule.Of(report, plan.Mutant, part.NextSeed, plan.Strategy.ToString());
                save(found.FileName, found, report);
                if (Shrink(report, mutants, stop) is not { } smallest)
                {
                    return false;
                }

                save(found.FileName, found.As(smallest), null);
                failure = new FoundFailure(found.Seed, found.Law, smallest.Violations[0].Message, found.FileName);
            }

            part.Answer.Add(report, failure);
            return true;
        }
    }

    private static ExecutionReport? Shrink(ExecutionReport report, ActiveMutant mutants, CancellationToken stop)
    {
        try
        {
            return SweepFailures.Shrink(report, mutants, MaxShrinking, stop);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
