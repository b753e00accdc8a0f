using Vigil.Sim.Coyote;
using Vigil.Sim.Engine.Choices;
using Vigil.Sim.Engine.Determinism;
using Vigil.Sim.Strategies;
using Vigil.Sim.Strategies.Estimates;
using Vigil.Sim.World.Workloads;

namespace Vigil.Sim.World.Search;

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
        var mutants = Mutants.Find(options.Mutant)
            ?? throw new ArgumentException($"There is no mutant {options.Mutant}.", nameof(options));
        var tally = new Tally(options, time, onProgress);
        if (options.Strategy is Strategy.CoyoteRandom or Strategy.CoyoteQLearning)
        {
            CoyoteSearch.Run(
                options.Strategy,
                options.Seed,
                options.Executions,
                () => tally.MayGoOn,
                (chooser, seed) => tally.Add(Execute(chooser, options, mutants, seed, tally.Executions), seed));
            return tally.ToResult();
        }

        foreach (var report in InOrder(options, mutants, workers ?? OneWorker.Instance))
        {
            tally.Add(report, options.SeedOf(tally.Executions));
            if (!tally.MayGoOn)
            {
                break;
            }
        }

        return tally.ToResult();
    }

    /// <summary>The executions of a sweep in order, whether or not they break laws. Tier A only.</summary>
    internal static IEnumerable<ExecutionReport> InOrder(SweepOptions options, Mutants mutants, IWorkers workers) =>
        workers.InOrder(
            Searches.Create(options.Strategy),
            options.Executions,
            place => options.SeedOf(place),
            (place, chooser) => Execute(chooser, options, mutants, options.SeedOf(place), place),
            static report => report.Choices);

    /// <summary>Runs one execution. The workload is drawn first, from the same chooser.</summary>
    internal static ExecutionReport Execute(IChooser chooser, SweepOptions options, Mutants mutants) =>
        Execute(new ChoiceStream(chooser), options, mutants, trace: null);

    /// <summary>Runs the execution at an index of the sweep, and repeats some of them to check determinism.</summary>
    /// <exception cref="NotDeterministicException">It was run twice with different results.</exception>
    /// <exception cref="ExecutionFailedException">It ended with an exception.</exception>
    internal static ExecutionReport Execute(
        IChooser chooser, SweepOptions options, Mutants mutants, ulong seed, long place)
    {
        try
        {
            var report = options.CheckEvery > 0 && place % options.CheckEvery == 0
                ? DeterminismCheck.Run((choices, trace) => Execute(choices, options, mutants, trace), chooser, seed)
                : Execute(chooser, options, mutants);
            return chooser is PctChooser pct ? report with { Pct = pct.ShareOf(report.Lanes) } : report;
        }
        catch (Exception failure) when (failure is not (NotDeterministicException or OutOfMemoryException))
        {
            throw new ExecutionFailedException(seed, failure);
        }
    }

    private static ExecutionReport Execute(
        ChoiceStream choices, SweepOptions options, Mutants mutants, StepTrace? trace)
    {
        var workload = options.Workload ?? WorkloadGenerator.Draw(choices, options.Scope);
        return Execution.Run(workload, choices, mutants, log: null, trace);
    }

    private sealed class Tally(SweepOptions options, TimeProvider time, Action<int>? onProgress)
    {
        private readonly long _start = time.GetTimestamp();
        private readonly Marks _marks = new();
        private readonly SpeciesCounts _behaviours = new();
        private readonly SpeciesCounts _situations = new();
        private SweepCounts _counts;
        private ExecutionReport? _failure;
        private ulong _failureSeed;

        public bool MayGoOn =>
            _failure is null
            && _counts.Executions < options.Executions
            && (options.Time is not { } limit || time.GetElapsedTime(_start) < limit);

        public long Executions => _counts.Executions;

        /// <summary>Adds the next execution; returns whether the selected laws held.</summary>
        public bool Add(ExecutionReport report, ulong seed)
        {
            _counts = _counts.Plus(SweepCounts.Of(report));
            _marks.Add(report.Marks);
            _behaviours.Add(report.Class);
            _situations.Add(report.Situation);
            var isBroken = options.Laws.Count == 0
                ? !report.Holds
                : report.Violations.Any(violation => options.Laws.Contains(violation.Law.Name));
            if (isBroken)
            {
                _failure = report;
                _failureSeed = seed;
            }

            onProgress?.Invoke((int)_counts.Executions);
            return !isBroken;
        }

        public SweepResult ToResult() =>
            new(_counts, time.GetElapsedTime(_start), _marks, _failure, _failureSeed)
            {
                Behaviours = _behaviours,
                Situations = _situations,
            };
    }
}
