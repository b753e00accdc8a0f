using System.Reflection;
using Vigil.Core;
using Vigil.Sim.Engine;

namespace Vigil.Sim.Harness;

/// <summary>Checks the servers at the end of an execution, when all watches are stopped.</summary>
/// <param name="world">The settings of the servers.</param>
/// <param name="servers">The servers.</param>
/// <param name="history">Receives hashes and snapshots for the oracle.</param>
/// <param name="driver">The process that runs the checks.</param>
/// <param name="fail">Reports a violation.</param>
internal sealed class FinalChecks(
    WorldOptions world, SimCluster servers, HistoryRecorder history, SimProcess driver, Action<Law, string> fail)
{
    private static readonly PropertyInfo[] Statistics = typeof(StoreStats).GetProperties();

    /// <summary>Checks the stores for leaks, statistics, retention and memory use.</summary>
    public async Task CheckStoresAsync()
    {
        LeakCheck.CheckStores(servers.Stores, fail);
        LeakCheck.CheckLeases(servers, fail);
        CheckStatistics();
        await RetentionCheck.CheckAsync(servers, driver.Clock, fail);
        foreach (var (index, store) in servers.Stores.Index())
        {
            RecordedCompactionPolicy.CheckCompactedRevisions(world, store, fail);
            HashCheck.Note($"server {index + 1}", store, history);
        }

        foreach (var store in servers.Stores)
        {
            MemoryCheck.Check(store, hasRested: servers.InMemory is { WasKilled: false }, fail);
        }
    }

    /// <summary>Checks that the members agree. Then stops each member and checks its data directory.</summary>
    public async Task CheckAndStopAsync(Func<MemberHost, Task> stop)
    {
        await RecordedCompactionPolicy.CheckRestAsync(world, servers, driver.Clock, fail);
        var compacts = world is not { KeepsMs: 0, KeepsRevisions: 0 };
        AgreementCheck.Check(servers, compacts, fail);
        LeakCheck.CheckMembers(servers, compacts || world.Tuning.HasFlag(Tuning.CorruptCheck), fail);
        await DirectoryCheck.CheckSpaceAsync(servers, driver.Clock, fail);
        foreach (var member in servers.Members.Where(static member => member.IsRunning))
        {
            await stop(member);
            await DirectoryCheck.NoteSnapshotAsync(member, driver, history);
            await DirectoryCheck.CheckDumpAsync(member, driver, fail);
        }
    }

    /// <summary>Checks the peak buffer size, and that no task or timer is left in any process.</summary>
    public void CheckProcesses(IEnumerable<SimProcess> clients)
    {
        MemoryCheck.Check(servers.Totals, world.BuffersBytesMax, fail);
        LeakCheck.CheckProcesses(clients.Concat(servers.Processes), fail);
    }

    private void CheckStatistics()
    {
        var totals = servers.Totals;
        if (Array.Find(Statistics, statistic => statistic.GetValue(totals) is < 0L or < 0) is { } negative)
        {
            fail(Law.Reported, $"The store reports {negative.GetValue(totals)} for {negative.Name}.");
        }
    }
}
