using System.Text;
using Vigil.Core;
using Vigil.Sim.Etcd;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A <see cref="SimEtcd"/> whose members also have the settings, faults and invariants of a sweep.</summary>
/// <remarks>In most executions, the members are as weak as etcd.</remarks>
/// <param name="Etcd">Aims faults at the clients, and knows the expected contents.</param>
/// <param name="Cluster">Injects the faults of members, disks and clocks.</param>
internal sealed record ConsumerCluster(SimEtcd Etcd, VigilCluster Cluster)
{
    private const EtcdFaults ClientFaults = EtcdFaults.DelayedRead | EtcdFaults.Disconnect | EtcdFaults.Compaction
        | EtcdFaults.LostResponse | EtcdFaults.LeaseExpiry;

    /// <inheritdoc cref="VigilCluster.StartAsync" path="/summary"/>
    public static async Task<ConsumerCluster> StartAsync(SimWorld world, bool drifts = false)
    {
        var history = new StoreHistory(world) { IsTraced = false };
        var cluster = await VigilCluster.StartAsync(world, drifts, plan => plan with { OnStore = history.Observe });
        WeakEtcd.Start(world).FailsCallsOf = client => !cluster.IsCalm && client != world.Test.Name;
        var options = new EtcdOptions { Faults = cluster.IsCalm ? EtcdFaults.None : ClientFaults };
        return new(new SimEtcd(world, new EtcdServers(world, cluster.Servers, history), options), cluster);
    }

    /// <summary>Runs clients until they have returned and all faults have ended.</summary>
    /// <param name="count">The number of clients.</param>
    /// <param name="main">The program of each client, which gets its number.</param>
    /// <param name="script">The writes to make meanwhile; null for none.</param>
    public async Task RunClientsAsync(int count, Func<MachineProcess, int, Task> main, EtcdScript? script = null)
    {
        var clients = Cluster.RunClientsAsync(count, main);
        var rounds = script is not null ? 1 : Cluster.IsCalm ? 0 : Etcd.World.Choose("aimed rounds", 4);
        for (var round = 0; round < rounds && !clients.IsCompleted; round++)
        {
            await Etcd.RunAsync(script);
        }

        await clients;
    }

    /// <summary>Checks that each member at rest has the expected contents.</summary>
    public void CheckContents(string prefix)
    {
        foreach (var store in Cluster.Stores)
        {
            var stored = store.Range(new RangeOp(KeyRange.Prefix(prefix))).Value.Kvs.Select(static kv =>
                KeyValuePair.Create(Encoding.UTF8.GetString(kv.Key.Span), Encoding.UTF8.GetString(kv.Value.Span)));
            Etcd.World.Check(stored.SequenceEqual(Etcd.Contents(prefix)), "A member differs from the applied writes.");
        }
    }
}
