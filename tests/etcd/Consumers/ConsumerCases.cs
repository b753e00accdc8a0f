using Google.Protobuf;
using Grpc.Core;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>Model-written consumers, each with a kind of bug from the public report that its comment names.</summary>
/// <param name="hasBug">False for the corrected consumer.</param>
internal abstract class ConsumerCases(bool hasBug)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(10);

    // https://github.com/abronan/libkv/issues/15
    [EtcdProperty]
    public Task WatchesFromNow(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, new Mirror { WatchesFromNow = hasBug });

    // https://github.com/tikv/pd/issues/11032
    [EtcdProperty]
    public Task SkipsCompaction(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, new Mirror { SkipsCompaction = hasBug });

    // The symptom of https://github.com/kubernetes/kubernetes/pull/115620
    [EtcdProperty]
    public Task KeepsDeletedKeys(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, new Mirror { KeepsDeletedKeys = hasBug });

    // The symptom of https://github.com/kragniz/python-etcd3/pull/203
    [EtcdProperty]
    public Task StallsAfterCompaction(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, new Mirror { RetriesCompactedRevision = hasBug });

    // The off-by-one error of https://github.com/etcd-io/etcd/pull/15248
    [EtcdProperty]
    public Task RepeatsARevision(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, new Mirror { RepeatsListRevision = hasBug });

    // https://github.com/cilium/cilium/pull/23590
    [EtcdProperty]
    public Task StaysOnPartitionedMember(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, new Mirror(), requiresLeader: !hasBug);

    // https://github.com/gravitational/teleport/pull/16941
    [EtcdProperty]
    public async Task ReadsStaleData(SimEtcd etcd, [Keys("c/")] EtcdScript script)
    {
        var revision = 0L;
        Start(etcd, "app", async (client, _) =>
        {
            var read = await client.RangeAsync(new() { Key = ByteString.CopyFromUtf8("c/a"), Serializable = hasBug });
            Assert.True(read.Header.Revision >= revision, "The poller went back in time.");
            revision = read.Header.Revision;
            return false;
        });
        await etcd.RunAsync(script);
    }

    // https://github.com/smallnest/rpcx/issues/420
    [EtcdProperty]
    public async Task KeepsExpiredRegistration(SimEtcd etcd)
    {
        long? registered = null;
        Start(etcd, "app", async (client, app) =>
        {
            if (registered is not { } lease)
            {
                lease = await client.GrantAsync(Ttl);
                await client.PutAsync("services/app", "up", lease);
                registered = lease;
            }

            await Task.Delay(Ttl / 4, app.Clock);
            registered = await client.RenewAsync(lease) || hasBug ? lease : null;
            return false;
        });
        await etcd.RunAsync();
        await etcd.SettleAsync();
        Assert.Contains("services/app", etcd.Contents("services/"));
    }

    // https://github.com/IBM/etcd-java/issues/49
    [EtcdProperty]
    public async Task LeadsAfterExpiry(SimEtcd etcd)
    {
        var terms = new Dictionary<EtcdApp, DateTimeOffset>();
        Start(etcd, "a", CampaignAsync);
        Start(etcd, "b", CampaignAsync);
        await etcd.RunAsync();

        async Task<bool> CampaignAsync(IClient client, EtcdApp app)
        {
            if (await client.GetAsync("leader") is not null)
            {
                return false;
            }

            var renewedAt = app.Clock.GetUtcNow();
            var lease = await client.GrantAsync(Ttl);
            var leads = await client.PutIfAsync("leader", modRevision: 0, app.Process.Name, lease);
            while (leads)
            {
                // With the bug, only a response from etcd ends the term.
                terms[app] = hasBug ? DateTimeOffset.MaxValue : renewedAt + Ttl;
                var leaders = terms.Count(term => term.Key.IsRunning && term.Value > app.Clock.GetUtcNow());
                Assert.True(leaders <= 1, "Two candidates lead.");
                await Task.Delay(Ttl / 3, app.Clock);
                await RetryAsync(app, async () =>
                {
                    renewedAt = app.Clock.GetUtcNow();
                    leads = await client.RenewAsync(lease);
                });
            }

            terms.Remove(app);
            return false;
        }
    }

    // The kind of https://github.com/rabbitmq/cluster-operator/issues/782
    [EtcdProperty]
    public async Task CrashesBetweenWrites(SimEtcd etcd)
    {
        string[] keys = hasBug ? ["job/done", "job/result"] : ["job/result", "job/done"];
        Start(etcd, "app", async (client, app) =>
        {
            foreach (var key in await client.GetAsync("job/done") is null ? keys : [])
            {
                await RetryAsync(app, () => client.PutAsync(key, "1"));
            }

            return true;
        });
        await etcd.RunAsync();
        await etcd.SettleAsync();
        Assert.Equal(["job/done", "job/result"], etcd.Contents("job/").Keys);
    }

    // https://github.com/etcd-io/etcd/issues/18424
    [EtcdProperty]
    public async Task RetriesAnAppliedWrite(SimEtcd etcd)
    {
        Start(etcd, "app", async (client, app) =>
        {
            if (await client.GetAsync("orders/1") is null)
            {
                await RetryAsync(
                    app, () => hasBug ? client.PutAsync("orders/1", "new") : client.PutIfAsync("orders/1", 0, "new"));
            }

            return true;
        });
        await etcd.RunAsync();
        await etcd.SettleAsync();
        Assert.Single(etcd.Events("orders/"));
    }

    private static async Task FollowAsync(SimEtcd etcd, EtcdScript script, Mirror mirror, bool requiresLeader = true)
    {
        etcd.StartClient("app", app => mirror.RunAsync(IClient.Of(etcd, app, requiresLeader), app.Clock));
        await etcd.RunAsync(script);
        await etcd.SettleAsync();
        Assert.Equal(etcd.Contents("c/"), mirror.Contents);
        Assert.Equal(0, mirror.Repetitions);
        etcd.AssertGapFree("c/", mirror.Events);
    }

    /// <summary>Starts a client that repeats a function every second, until the function returns true.</summary>
    private static void Start(SimEtcd etcd, string name, Func<IClient, EtcdApp, Task<bool>> work) =>
        etcd.StartClient(name, async app =>
        {
            var client = IClient.Of(etcd, app);
            for (var isDone = false; !isDone; await Task.Delay(Second, app.Clock))
            {
                await RetryAsync(app, async () => isDone = await work(client, app));
            }
        });

    private static async Task RetryAsync(EtcdApp app, Func<Task> call)
    {
        while (true)
        {
            try
            {
                await call();
                return;
            }
            catch (RpcException)
            {
                await Task.Delay(Second, app.Clock);
            }
        }
    }
}

internal sealed class BuggyConsumers() : ConsumerCases(hasBug: true);

internal sealed class CorrectedConsumers() : ConsumerCases(hasBug: false);
