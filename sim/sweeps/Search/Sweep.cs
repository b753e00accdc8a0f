using Vigil.Sim.Engine.Determinism;
using Vigil.Sim.Harness.Mutation;
using Vigil.Sim.Harness.Suites;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Harness.Search;

/// <summary>A <see cref="SuiteSearch"/> of servers or clusters that also counts what was simulated.</summary>
internal static class Sweep
{
    /// <summary>Runs a sweep.</summary>
    /// <param name="options">What to search, and for how long.</param>
    /// <param name="time">The clock that measures the duration; it does not influence executions.</param>
    /// <param name="onProgress">Called after each execution with the number so far; null for none.</param>
    /// <param name="workers">Runs the executions; null for the calling thread. The result is the same.</param>
    /// <exception cref="NotDeterministicException">The same choices produced two different executions.</exception>
    public static SweepResult Run(
        SweepOptions options, TimeProvider time, Action<int>? onProgress = null, IWorkers? workers = null)
    {
        var totals = new SweepResult();
        var loop = LoopOf(options, time) with { Workers = workers, OnProgress = onProgress };
        var result = new SuiteSearch(SetupOf(options), loop) { CheckEvery = options.CheckEvery }.Run(totals.Add);
        totals.Elapsed = result.Elapsed;
        totals.Coyote = result.Coyote;
        totals.Failure = result.Failure;
        totals.FailureSeed = result.Seed;
        return totals;
    }

    /// <summary>The loop that runs the executions of a sweep on the calling thread.</summary>
    public static SearchLoop LoopOf(SweepOptions options, TimeProvider time) =>
        new(options.Strategy, options.Seed, options.Executions, time) { Time = options.Time };

    /// <summary>What the executions of a sweep run.</summary>
    public static Setup SetupOf(SweepOptions options)
    {
        var hasMembers = (options.Workload?.World.Members ?? options.Scope.Members.Count) > 0;
        var suite = hasMembers ? SuiteCatalog.Clusters : SuiteCatalog.Server;
        return new Setup(suite)
        {
            Limits = options.Scope,
            Workload = options.Workload,
            Mutant = DeliberateBugs.Activate(options.Mutant, suite),
            Laws = options.Laws,
        };
    }
}
