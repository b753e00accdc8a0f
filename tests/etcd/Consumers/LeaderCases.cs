using Vigil.Api;
using Vigil.Client.Concurrency;
using Vigil.Sim.Etcd;
using Xunit;
using static Vigil.Tests.Etcd.Consumers.Programs;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>Model-written programs whose bugs need one certain fault at one certain call.</summary>
/// <param name="hasBug">False for the corrected program.</param>
internal abstract class LeaderCases(bool hasBug)
{
    /// <summary>The TTL is longer than any fixed duration of a fault.</summary>
    [EtcdProperty]
    public async Task WritesWithoutFence(SimEtcd etcd)
    {
        Array.ForEach(["a", "b"], name => etcd.Repeat(name, async app =>
        {
            await using var session = await Session.OpenAsync(app.Client, new() { TimeToLive = 45 * Second }, default);
            await using var term = await new LeaderElection(session, "election").CampaignAsync(name, default);
            for (; !term.IsLost; await app.SleepAsync(20))
            {
                await app.TxnAsync(hasBug ? [] : [term.IsOwner], Put("plan", name));
            }
        }));
        await etcd.RunAsync();
        await etcd.SettleAsync();

        foreach (var write in etcd.Events("plan"))
        {
            var candidates = etcd.Contents("election/", write.Revision);
            var leader = etcd.Events("election/").FirstOrDefault(one => candidates.ContainsKey(one.Key));
            Assert.Equal(leader.Value, write.Value);
        }
    }

    [EtcdProperty]
    public async Task MeasuresAgeByWallClock(SimEtcd etcd)
    {
        etcd.Repeat("app", async app =>
        {
            var (wall, timestamp) = (app.Clock.GetUtcNow(), app.Clock.GetTimestamp());
            await app.Client.GetAsync("key", default);
            await app.SleepAsync(1);
            var age = hasBug ? app.Clock.GetUtcNow() - wall : app.Clock.GetElapsedTime(timestamp);
            Assert.True(age >= TimeSpan.Zero, "The value is younger than its request.");
        });
        await etcd.RunAsync();
    }

    /// <summary>The client must leave a partitioned member, although the caller cancels each call first.</summary>
    [EtcdProperty(Faults = EtcdFaults.PartitionedMember | EtcdFaults.FrozenMember)]
    public async Task StaysOnSilentMember(SimEtcd etcd)
    {
        etcd.Repeat("app", async app =>
        {
            using var timeout = new CancellationTokenSource(2 * Second, app.Clock);
            var put = new PutRequest { Key = Bytes("beat") };
            await (hasBug
                ? new KV.KVClient(app.ConnectToEachMember()[0]).PutAsync(put, null, null, timeout.Token).ResponseAsync
                : app.Client.PutAsync(put, timeout.Token));
        });
        await etcd.RunAsync();
        var revision = etcd.Revision;
        await etcd.SettleAsync();
        Assert.True(etcd.Revision > revision + 2, "The heartbeats have stopped.");
    }
}

internal sealed class BuggyLeaders() : LeaderCases(hasBug: true);

internal sealed class CorrectedLeaders() : LeaderCases(hasBug: false);
