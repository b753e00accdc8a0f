using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A <see cref="VigilStore"/> on the client of the simulated etcd, under the default faults.</summary>
public sealed class RemoteStoreProperties
{
    [EtcdProperty(Executions = 30)]
    [Trait("Category", "Slow")]
    public async Task A_copy_follows_the_store(SimEtcd etcd, [Keys("c/")] EtcdScript script)
    {
        var copy = new Dictionary<string, string>();
        etcd.StartClient("app", async app =>
        {
            while (true)
            {
                try
                {
                    await using var store = await VigilStore.ConnectAsync(app.Client);
                    await FollowAsync(store, copy);
                }
                catch (Exception e) when (
                    e is IOException or WatchCompactedException or StoreException { Error: StoreError.Compacted })
                {
                    await Task.Delay(TimeSpan.FromSeconds(1), app.Clock);
                }
            }
        });
        await etcd.RunAsync(script);
        await etcd.SettleAsync();

        Assert.Equal(etcd.Contents("c/"), copy);
    }

    [EtcdProperty(Members = 3, Executions = 300)]
    [Trait("Category", "Long")]
    public Task A_copy_follows_a_cluster(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        A_copy_follows_the_store(etcd, script);

    /// <summary>Has no gap only if the watch starts before the scan.</summary>
    private static async Task FollowAsync(VigilStore store, Dictionary<string, string> copy)
    {
        copy.Clear();
        var changes = store.WatchAsync(KeyRange.Prefix("c/"));
        await foreach (var pair in store.ScanAsync(KeyRange.Prefix("c/")))
        {
            copy.Add($"{pair.Key}", $"{pair.Value}");
        }

        await foreach (var change in changes)
        {
            copy.Remove($"{change.Kv.Key}");
            if (change.Type == EventType.Put)
            {
                copy.Add($"{change.Kv.Key}", $"{change.Kv.Value}");
            }
        }
    }
}
