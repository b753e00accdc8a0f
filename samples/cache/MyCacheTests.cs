using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Samples.Cache;

public sealed class MyCacheTests
{
    [EtcdProperty(Faults = EtcdFaults.Recommended)]
    public async Task My_cache_follows_the_store(SimEtcd etcd, [Keys("c/")] EtcdScript script)
    {
        var cache = new MyCache();
        etcd.StartClient("app", app => cache.RunAsync(app.Client, app.Clock));
        await etcd.RunAsync(script);
        await etcd.SettleAsync();
        Assert.Equal(etcd.Contents("c/"), cache.Contents);
    }
}
