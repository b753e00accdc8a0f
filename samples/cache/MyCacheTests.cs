using Vigil.Sim.Etcd;
using Vigil.Simulation.Xunit;
using Xunit;

namespace Vigil.Samples.Cache;

public sealed class MyCacheTests
{
    [Simulated]
    public async Task My_cache_follows_the_store(SimEtcd etcd, [Keys("c/")] EtcdScript script)
    {
        MyCache? cache = null; // The app starts with a new cache after each crash.
        etcd.StartClient("app", app => (cache = new MyCache()).RunAsync(app.Client, app.Clock));
        await etcd.RunAsync(script);
        await etcd.SettleAsync();
        Assert.Equal(etcd.Contents("c/"), cache?.Contents);
    }
}
