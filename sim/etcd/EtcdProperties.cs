using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Etcd;

/// <summary>
/// Checks that a store or client library has linearizable revisions, gap-free watches and correct compaction errors.
/// </summary>
/// <remarks>
/// Several clients write, read, compact and watch concurrently, each through an <see cref="IEtcdAdapter"/>. A violation
/// fails the execution. The store must be empty and at revision 1, and nothing else may write to it.
/// </remarks>
public static class EtcdProperties
{
    /// <summary>Checks your own store. Use <see cref="SimWorld.Disturb"/> to add faults.</summary>
    /// <param name="world">The world of the execution.</param>
    /// <param name="connect">Returns the adapter of a client process.</param>
    public static async Task CheckStoreAsync(SimWorld world, Func<MachineProcess, IEtcdAdapter> connect)
    {
        ArgumentNullException.ThrowIfNull(world);
        ArgumentNullException.ThrowIfNull(connect);
        world.HasStableSites = true;
        var history = new HistoryRecorder(world.Clock);
        await Task.WhenAll(DrawScripts(world).Select((script, number) => world.Start(
            AdapterCaller.NameOf(number),
            process => new AdapterCaller(world, process, connect(process), history, number, script) { IsTraced = true }
                .RunAsync()).Completion));
        await world.Delay(new EtcdOptions().SettleTime);
        Judge(world, history, hasOneMember: false);
    }

    /// <summary>Checks your own client library against a simulated etcd, with faults.</summary>
    /// <param name="etcd">The simulated etcd.</param>
    /// <param name="connect">Returns the adapter of a client program.</param>
    /// <exception cref="InvalidOperationException">The store is not at revision 1.</exception>
    public static async Task CheckClientAsync(SimEtcd etcd, Func<EtcdApp, IEtcdAdapter> connect)
    {
        ArgumentNullException.ThrowIfNull(etcd);
        ArgumentNullException.ThrowIfNull(connect);
        if (etcd.Revision > 1)
        {
            throw new InvalidOperationException("The check needs an empty store. Remove the writes before this call.");
        }

        var history = new HistoryRecorder(etcd.World.Clock);
        var clients = Task.WhenAll(DrawScripts(etcd.World).Select((script, number) => etcd.StartClient(
            AdapterCaller.NameOf(number),
            app => new AdapterCaller(etcd.World, app.Process, connect(app), history, number, script).RunAsync())
            .Completion));

        // The clients compact, because the oracle must know every write. A crash would end a recorded watch.
        await etcd.RunAsync(
            script: null, EtcdFaults.Compaction | EtcdFaults.Restore | EtcdFaults.Crash | EtcdFaults.CrashAnywhere);
        await clients;
        await etcd.SettleAsync();
        Judge(etcd.World, history, etcd.HasOneMember);
    }

    private static IReadOnlyList<ClientScript> DrawScripts(SimWorld world) =>
        WorkloadProfiles.AnyProperty.Draw(world.Scheduler.Choices).Clients;

    private static void Judge(SimWorld world, HistoryRecorder recorder, bool hasOneMember)
    {
        var history = recorder.Finish(finalRevision: null, converged: true);
        var verdict = new HistoryOracle(new OracleOptions { SingleMember = hasOneMember }).Judge(history);
        if (verdict.Violations is [var violation, ..])
        {
            world.Fail(violation.Law.Name, violation.Message);
        }

        world.Check(!verdict.IsUndecided, "Too many writes have an unknown outcome for a verdict. Use fewer faults.");
    }
}
