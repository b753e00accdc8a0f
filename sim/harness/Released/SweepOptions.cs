using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Strategies;

namespace Vigil.Sim.Harness.Search;

/// <summary>What to search, and for how long.</summary>
public sealed record SweepOptions
{
    /// <summary>The seed of the first execution; each further one adds 1.</summary>
    public ulong Seed { get; init; } = 1;

    /// <summary>The maximum number of executions; at least 1.</summary>
    public int Executions { get; init; } = 1000;

    /// <summary>The time limit; null for none. Executions that have started are finished.</summary>
    public TimeSpan? Time { get; init; }

    /// <summary>The strategy that makes the choices.</summary>
    public Strategy Strategy { get; init; }

    /// <summary>The mutant to activate in the code under test; empty for none.</summary>
    public string Mutant { get; init; } = "";

    /// <summary>
    /// The laws whose violation ends the search; empty for all. Violations of other laws are then not reported.
    /// </summary>
    public IReadOnlyList<string> Laws { get; init; } = [];

    /// <summary>The limits for the workloads that are drawn.</summary>
    internal WorkloadProfile Scope { get; init; } = new();

    /// <summary>The interval at which executions are repeated to check determinism; 0 for never.</summary>
    public int CheckEvery { get; init; } = 50;

    /// <summary>The workload of every execution; null to draw a new one each time.</summary>
    public Workload? Workload { get; init; }
}
