using Vigil.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Checks that no resources are left once every watch has been stopped.</summary>
internal static class LeakCheck
{
    /// <summary>Checks that stores without watches hold no streams and no watchers.</summary>
    public static void CheckStores(IEnumerable<WatchableStore> stores, Action<Law, string> fail)
    {
        foreach (var stats in stores.Select(store => store.ReadStats()))
        {
            if (stats.Streams + stats.Watchers + stats.SyncedWatchers > 0)
            {
                fail(
                    Law.NoLeak,
                    $"After all watches ended, a store has {stats.Streams} streams, {stats.Watchers} watchers and "
                    + $"{stats.SyncedWatchers} synced watchers.");
            }
        }
    }

    /// <summary>Checks that the lessors track no leases that no longer exist.</summary>
    public static void CheckLeases(SimCluster servers, Action<Law, string> fail)
    {
        foreach (var (store, lessor) in servers.Assemblies.Select(one => (one.Member.Store, one.Member.Lessor)))
        {
            var leases = store.ListLeases().Count;
            if (lessor.Measured > leases)
            {
                fail(Law.NoLeak, $"The lessor tracks {lessor.Measured} leases, but {leases} exist.");
            }
        }
    }

    /// <summary>Checks that members without callers hold no pending or abandoned requests.</summary>
    /// <param name="cluster">The cluster to check.</param>
    /// <param name="hasUpkeep">Whether the members compact or compare by themselves, which may be pending.</param>
    /// <param name="fail">Called for each leak.</param>
    public static void CheckMembers(SimCluster cluster, bool hasUpkeep, Action<Law, string> fail)
    {
        foreach (var member in cluster.Members)
        {
            if (member.Node?.Unanswered is { } left && (left.Forgotten > 0 || (left.Waiting > 0 && !hasUpkeep)))
            {
                fail(
                    Law.NoLeak,
                    $"{member.Name} has no callers, but holds {left.Waiting} pending and {left.Forgotten} abandoned "
                    + "requests.");
            }
        }
    }

    /// <summary>Checks that idle processes have no running tasks and no timers.</summary>
    public static void CheckProcesses(IEnumerable<SimProcess> processes, Action<Law, string> fail)
    {
        foreach (var process in processes)
        {
            var running = process.Running.ToArray();
            if (running.Length > 0)
            {
                fail(Law.NoLeak, $"{process.Name} still runs {string.Join(", ", running)}.");
            }

            if (process.Scheduler.CountTimers(process) is > 0 and var timers)
            {
                fail(Law.NoLeak, $"{process.Name} is idle, but {timers} of its timers are still pending.");
            }
        }
    }
}
