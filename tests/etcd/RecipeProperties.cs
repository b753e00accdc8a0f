using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Concurrency;
using Vigil.Sim.Etcd;
using Vigil.Sim.Strategies;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>Vigil's own consumers under the default faults, which include crashes and a lasting partition.</summary>
public sealed class RecipeProperties
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [EtcdProperty(Members = 3, Executions = 160)]
    public async Task RangeCache_follows_the_store(SimEtcd etcd, [Keys("c/")] EtcdScript script)
    {
        RangeCache? cache = null;
        etcd.StartClient("app", app => RetryAsync(
            app, async () => cache = await RangeCache.OpenAsync(app.Client, KeySelector.Prefix("c/"), default)));
        await etcd.RunAsync(script);
        await etcd.SettleAsync();

        var contents = cache?.Current.Kvs.ToDictionary(kv => kv.Key.ToStringUtf8(), kv => kv.Value.ToStringUtf8());
        Assert.Equal(etcd.Contents("c/"), contents);
        etcd.Require(Situation.ResumedAfterCompaction, percent: 10);
    }

    [EtcdProperty(Strategy = Strategy.CoyotePct, Executions = 30)]
    public Task RangeCache_follows_the_store_under_Coyote(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        RangeCache_follows_the_store(etcd, script);

    [EtcdProperty(Members = 3, OnMachines = true, Executions = 80)]
    [Trait("Category", "Slow")]
    public Task RangeCache_follows_the_store_on_machines(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        RangeCache_follows_the_store(etcd, script);

    [EtcdProperty(Members = 3, Executions = 40)]
    public async Task A_mutex_or_an_election_has_one_holder(SimEtcd etcd, bool elects)
    {
        var holders = new List<(EtcdApp App, LockHandle Handle)>();
        var first = etcd.StartClient("a", app => RetryAsync(app, () => HoldAsync(app)));
        var second = etcd.StartClient("b", app => RetryAsync(app, () => HoldAsync(app)));
        await etcd.RunAsync();
        await etcd.SettleAsync();
        Assert.True(first.Completion.IsCompleted && second.Completion.IsCompleted, "A client still waits.");
        Assert.Empty(etcd.Contents("held"));

        async Task HoldAsync(EtcdApp app)
        {
            await using var session = await Session.OpenAsync(app.Client, new() { TimeToLive = 8 * Second }, default);
            await using var handle = elects
                ? await new LeaderElection(session, "held").CampaignAsync(app.Process.Name, default)
                : await new DistributedMutex(session, "held").LockAsync(default);
            holders.Add((app, handle));
            Assert.InRange(holders.Count(holder => holder.App.IsRunning && !holder.Handle.IsLost), 0, 1);
            await Task.Delay(10 * Second, app.Clock);
            holders.Remove((app, handle));
        }
    }

    private static async Task RetryAsync(EtcdApp app, Func<Task> work)
    {
        while (true)
        {
            try
            {
                await work();
                return;
            }
            catch (Exception failure) when (failure is RpcException or SessionLostException)
            {
                await Task.Delay(Second, app.Clock);
            }
        }
    }
}
