using Vigil.Sim.Engine.Network;

namespace Vigil.Sim.Etcd;

/// <summary>A client library, which calls a simulated etcd that has faults of its own.</summary>
/// <param name="etcd">The simulated etcd.</param>
/// <param name="connect">Returns the adapter of a client program.</param>
internal sealed class ClientSubject(SimEtcd etcd, Func<EtcdApp, IEtcdAdapter> connect) : AdapterSubject(
    etcd.World,
    (name, serve) => etcd.StartClient(name, app =>
    {
        serve(app.Process, connect(app));
        return Task.CompletedTask;
    }))
{
    /// <inheritdoc/>
    public override int MaxBurst => Math.Min(70, base.MaxBurst);

    /// <inheritdoc/>
    public override bool HasOtherFaults => true;

    /// <inheritdoc/>
    public override (AdapterFeatures, string) Impossible => etcd.HasOneMember
        ? base.Impossible
        : (AdapterServices.Impossible | AdapterFeatures.FreshWatches, "an adapter of a cluster can't have them");

    /// <summary>The simulated etcd keeps its own network.</summary>
    public override void Configure(LinkOptions link) => (Network.Options, Network.CancelsAbortedCalls) = (link, true);

    /// <summary>The clients compact, because the oracle must know every write. A crash would end an adapter.</summary>
    public override void Begin() => _ = etcd.RunAsync(
        script: null, EtcdFaults.Compaction | EtcdFaults.Restore | EtcdFaults.Crash | EtcdFaults.CrashAnywhere);

    /// <inheritdoc/>
    public override async Task SettleAsync()
    {
        await base.SettleAsync();
        await etcd.SettleAsync();
    }
}
