using Vigil.Sim.Engine;

namespace Vigil.Sim.RaceFinder;

/// <summary>Estimates the processor time of a search from counts, so that its budget is the same everywhere.</summary>
/// <param name="budget">The estimate at which the budget is spent.</param>
/// <param name="resetsStatics">Whether each execution loads the assemblies again.</param>
internal sealed class SearchEffort(TimeSpan budget, bool resetsStatics)
{
    /// <summary>The budget of a search without limits. It can only end a search that is complete.</summary>
    public static readonly TimeSpan Default = TimeSpan.FromSeconds(8);

    /// <summary>Typical costs, in microseconds.</summary>
    private const double PerExecution = 1000, PerReload = 300_000, PerProcess = 8000, PerStep = 10, PerUse = 0.5;

    private double _microseconds;

    /// <summary>Whether the budget is spent.</summary>
    public bool IsSpent => _microseconds >= budget.TotalMicroseconds;

    /// <summary>Adds the execution that has just ended.</summary>
    public void Add(TestReport report) => _microseconds += (resetsStatics ? PerReload : PerExecution)
        + (PerProcess * report.Processes) + (PerStep * report.Steps) + (PerUse * ControlledThreads.Uses);
}
