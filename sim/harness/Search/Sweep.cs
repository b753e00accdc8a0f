using Vigil.Sim.Coyote;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Determinism;
using Vigil.Sim.Harness.Clusters;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Harness.Search;

/// <summary>Runs executions until a law is broken or the budget is spent.</summary>
internal static class Sweep
{
    /// <summary>Runs a sweep.</summary>
    /// <param name="options">What to search, and for how long.</param>
    /// <param name="time">The clock that measures the duration; it does not influence executions.</param>
    /// <param name="onProgress">Called after each execution with the number so far; null for none.</param>
    /// <param name="workers">
    /// Runs the executions; null for the calling thread. The result does not depend on it. Strategies that learn from
    /// previous executions run one at a time, and Coyote ignores this parameter.
    /// </param>
    /// <exception cref="ArgumentException">There is no such mutant.</exception>
    /// <exception cref="NotDeterministicException">The same choices produced two different executions.</exception>
    public static SweepResult Run(
        SweepOptions options, TimeProvider time, Action<int>? onProgress = null, IWorkers? workers = null)
    {
        var mutants = ActiveMutant.Find(options.Mutant)
            ?? throw new ArgumentException($"There is no mutant {options.Mutant}.", nameof(options));
        var result = new SweepResult();
        var loop = LoopOf(options, time) with
        {
            Workers = workers,
            OnProgress = onProgress,
            Engine = CoyoteSearch.For(options.Strategy, report => result.Coyote = report),
        };
        result.Elapsed = loop.Run((chooser, seed, place) => Execute(chooser, options, mutants, seed, place), Add);
        return result;

        bool Add(ExecutionReport report, ulong seed)
        {
            result.Add(report, failure: null);
            result.Work = result.Work.Plus(report);
            if (report.Violations.Any(one => options.Laws.Count == 0 || options.Laws.Contains(one.Law.Name)))
            {
                (result.Failure, result.FailureSeed) = (report, seed);
            }

            return result.Failure is null;
        }
    }

    /// <summary>The loop that runs the executions of a sweep on the calling thread.</summary>
    public static SearchLoop LoopOf(SweepOptions options, TimeProvider time) =>
        new(options.Strategy, options.Seed, options.Executions, time)
        {
            Time = options.Time,
            Engine = CoyoteSearch.For(options.Strategy),
        };

    /// <summary>Runs one execution. The workload is drawn first, from the same chooser.</summary>
    internal static ExecutionReport Execute(IChooser chooser, SweepOptions options, ActiveMutant mutants) =>
        Execute(new ChoiceStream(chooser), options, mutants, trace: null, seed: null);

    /// <summary>Runs the execution at an index of the sweep, and repeats some of them to check determinism.</summary>
    /// <exception cref="NotDeterministicException">It was run twice with different results.</exception>
    /// <exception cref="ExecutionFailedException">It ended with an exception.</exception>
    internal static ExecutionReport Execute(
        IChooser chooser, SweepOptions options, ActiveMutant mutants, ulong seed, long place)
    {
        try
        {
            var report = options.CheckEvery > 0 && place % options.CheckEvery == 0
                ? DeterminismCheck.Run(Run, chooser, seed)
                : Run(new ChoiceStream(chooser), trace: null);
            return chooser is PctChooser pct ? report with { Pct = pct.ShareOf(report.Lanes) } : report;
        }
        catch (Exception failure) when (failure is not (NotDeterministicException or OutOfMemoryException))
        {
            throw new ExecutionFailedException(seed, failure);
        }

        ExecutionReport Run(ChoiceStream choices, StepTrace? trace) => Execute(choices, options, mutants, trace, seed);
    }

    private static ExecutionReport Execute(
        ChoiceStream choices, SweepOptions options, ActiveMutant mutants, StepTrace? trace, ulong? seed)
    {
        var workload = options.Workload ?? WorkloadGenerator.Draw(choices, options.Scope);
        return Execution.Run(workload, choices, mutants, log: null, trace, seed);
    }
}
