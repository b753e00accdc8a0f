using Vigil.Core;
using Vigil.Sim.Harness.Checks.History;
using Vigil.Sim.Harness.Checks.Oracle;
using Vigil.Sim.Harness.Clusters.Servers;
using Vigil.Sim.Harness.Instrumentation;
using Vigil.Sim.Harness.Workloads;
using Vigil.Sim.Harness.Workloads.Faults;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Harness.Clusters;

/// <summary>Starts the single server or the cluster that a workload runs on.</summary>
internal static class ServerFactory
{
    /// <summary>Starts the servers.</summary>
    /// <param name="world">Provides the scheduler and the network.</param>
    /// <param name="workload">The workload.</param>
    /// <param name="mutants">The seeded bugs.</param>
    /// <param name="history">Records compactions and notes.</param>
    /// <param name="onException">Reports an unhandled exception of a task.</param>
    /// <param name="fail">Reports a violation.</param>
    public static IServers Start(
        SimWorld world,
        Workload workload,
        ActiveMutant mutants,
        HistoryRecorder history,
        Action<string, Exception> onException,
        Action<Law, string> fail)
    {
        var options = workload.World;
        var newCompaction = RecordedCompactionPolicy.FactoryFor(options, history, fail);
        if (options.Members == 0)
        {
            return new ServerHost(
                world.Scheduler,
                world.Network,
                new WatchableStore(options.ToStoreOptions()),
                onException,
                options.ToServerLimits(),
                fail,
                options.ServerDrift,
                newCompaction,
                options.UsesGateway);
        }

        var plan = ClusterPlan.Of(options, mutants, onException, fail) with
        {
            MayLackMemory = workload.Faults.Any(static fault => fault.Kind == FaultKind.LowMemory),
            OnNote = history.Note,
            NewCompaction = newCompaction,
        };
        return new ClusterHost(world.Scheduler, world.Network, options, plan);
    }
}
