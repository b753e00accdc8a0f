using Vigil.Sim.Harness;

namespace Vigil.Sim.Sweeps;

/// <summary>What a sweep has simulated and checked, besides its <see cref="SweepCounts"/>.</summary>
/// <param name="Servers">The number of servers, or initial members of clusters, in all executions.</param>
/// <param name="Clients">The number of clients that ran a script.</param>
/// <param name="Calls">The number of calls that clients made.</param>
/// <param name="Writes">The number of revisions in the orders that explain the responses.</param>
/// <param name="Watches">The number of watches.</param>
internal readonly record struct SweepWork(long Servers, long Clients, long Calls, long Writes, long Watches)
{
    /// <summary>Adds an execution.</summary>
    public SweepWork Plus(ExecutionReport report) => new(
        Servers + Math.Max(1, report.Workload.World.Members),
        Clients + report.Workload.Clients.Count,
        Calls + report.History.Operations.Count(static operation => operation.IsOfClient),
        Writes + (report.Order?.LastRevision - 1 ?? 0),
        Watches + report.History.Watches.Count);
}
