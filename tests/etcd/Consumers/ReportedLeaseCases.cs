using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Sim.Etcd;
using Xunit;
using static Vigil.Tests.Etcd.Consumers.Programs;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>Model-written leaders, locks and leases, each with the kind of bug of its public report.</summary>
/// <param name="hasBug">False for the corrected program.</param>
internal abstract class ReportedLeaseCases(bool hasBug)
{
    private static readonly string[] Both = ["a", "b"];
    private static readonly SessionOptions TenSeconds = new() { TimeToLive = 10 * Second };

    // https://github.com/etcd-io/etcd/issues/9921
    [EtcdProperty]
    public async Task AcquiresWithExpiredLease(SimEtcd etcd)
    {
        Array.ForEach(Both, name => etcd.Repeat(name, async app =>
        {
            await using var session = await Session.OpenAsync(app.Client, TenSeconds, default);
            var key = $"lock/{session.LeaseId:x}";
            var mine = (await app.TxnAsync([], Put(key, name, session.LeaseId))).Header.Revision;
            RangeResponse waiters;
            do
            {
                await app.SleepAsync(1);
                waiters = await app.Client.GetAsync(KeySelector.Prefix("lock/"), default);
            }
            while (waiters.Kvs.Any(kv => kv.CreateRevision < mine));

            if (hasBug || waiters.Kvs.Any(kv => kv.CreateRevision == mine))
            {
                Assert.Contains(key, etcd.Contents("lock/", waiters.Header.Revision));
                await app.SleepAsync(3);
            }
        }));
        await etcd.RunAsync();
        await etcd.SettleAsync();
    }

    // https://github.com/etcd-io/etcd/issues/22082
    [EtcdProperty]
    public async Task RepeatsAnUnlock(SimEtcd etcd)
    {
        Array.ForEach(Both, name => etcd.Repeat(name, async app =>
        {
            await using var session = await Session.OpenAsync(app.Client, TenSeconds, default);
            var taken = await app.TxnAsync([ModRevisionIs("lock", 0)], Put("lock", name, session.LeaseId));
            if (taken.Succeeded)
            {
                await app.SleepAsync(2);
                Compare[] isMine = [ModRevisionIs("lock", taken.Header.Revision)];
                var delete = new RequestOp { RequestDeleteRange = new() { Key = Bytes("lock") } };
                RequestOp[] unlock = [delete, Put("unlocked", name)];
                for (var guard = isMine; !await app.TryAsync(() => app.TxnAsync(guard, unlock));)
                {
                    guard = hasBug ? [] : isMine;
                    await app.SleepAsync(1);
                }
            }
        }));
        await etcd.RunAsync();
        await etcd.SettleAsync();
        Assert.All(etcd.Events("unlocked"), unlock => Assert.Equal(
            unlock.Value, etcd.Contents("lock", unlock.Revision - 1).GetValueOrDefault("lock", unlock.Value!)));
    }

    // https://github.com/kubernetes/kubernetes/issues/23731
    [EtcdProperty]
    public async Task NeverStopsLeading(SimEtcd etcd)
    {
        HashSet<EtcdApp> leaders = [];
        Dictionary<EtcdApp, (long Revision, long Since)> seen = [];
        Array.ForEach(Both, name => etcd.Repeat(name, async app =>
        {
            var record = await app.ReadAsync("leader");
            var revision = record?.ModRevision ?? 0;
            if (!seen.TryGetValue(app, out var last) || last.Revision != revision)
            {
                last = seen[app] = (revision, app.Clock.GetTimestamp());
            }

            var mayWrite = record is null || record.Value.ToStringUtf8() == name
                || app.Clock.GetElapsedTime(last.Since) > 15 * Second;
            if (mayWrite && (await app.TxnAsync([ModRevisionIs("leader", revision)], Put("leader", name))).Succeeded)
            {
                leaders.Add(app);
            }
            else if (!hasBug)
            {
                leaders.Remove(app);
            }
        }));
        await etcd.RunAsync();
        await etcd.SettleAsync();
        Assert.Single(leaders, static app => app.IsRunning);
    }

    // https://github.com/cilium/cilium/pull/42920
    [EtcdProperty]
    public async Task WorksDuringItsShutdown(SimEtcd etcd)
    {
        EtcdApp? latest = null;
        Array.ForEach(Both, name => etcd.Repeat(name, async app =>
        {
            await using var session = await Session.OpenAsync(app.Client, TenSeconds, default);
            await using var term = await new LeaderElection(session, "election").CampaignAsync(name, default);
            latest = term.IsLost ? latest : app;
            for (var hookSeconds = hasBug ? 8 : 0; !term.IsLost || hookSeconds-- > 0; await app.SleepAsync(1))
            {
                Assert.True(latest == app, "A former leader allocates an address.");
            }
        }));
        await etcd.RunAsync();
        await etcd.SettleAsync();
    }

    // https://github.com/rabbitmq/rabbitmq-server/pull/17404
    [EtcdProperty]
    public async Task RenewsWithoutItsKey(SimEtcd etcd)
    {
        Dictionary<EtcdApp, (long Lease, bool IsRegistered)> states = [];
        etcd.Repeat("node", async app =>
        {
            var (lease, isRegistered) = states.GetValueOrDefault(app);
            if (lease == 0 || (await app.Client.KeepLeaseAliveOnceAsync(lease, default)).TTL <= 0)
            {
                lease = (await app.Client.GrantLeaseAsync(10 * Second, default)).ID;
                states[app] = (lease, isRegistered &= hasBug);
            }

            if (!isRegistered)
            {
                await app.TxnAsync([], Put("nodes/one", "up", lease));
                states[app] = (lease, true);
            }
        });
        await etcd.RunAsync();
        await etcd.SettleAsync();
        Assert.Contains("nodes/one", etcd.Contents("nodes/"));
    }

    // https://github.com/etcd-io/etcd/issues/15922
    [EtcdProperty]
    public async Task ConflictsWithItsOwnSession(SimEtcd etcd)
    {
        etcd.Repeat("node", async app =>
        {
            var lease = (await app.Client.GrantLeaseAsync(10 * Second, default)).ID;
            var isNew = (await app.TxnAsync([ModRevisionIs("session", 0)], Put("session", "up", lease))).Succeeded;
            Assert.True(isNew || !hasBug, "The node exits, because its earlier registration still exists.");
            while (isNew && (await app.Client.KeepLeaseAliveOnceAsync(lease, default)).TTL > 0)
            {
                await app.SleepAsync(3);
            }
        });
        await etcd.RunAsync();
        await etcd.SettleAsync();
        Assert.Contains("session", etcd.Contents("session"));
    }
}

internal sealed class BuggyLeases() : ReportedLeaseCases(hasBug: true);

internal sealed class CorrectedLeases() : ReportedLeaseCases(hasBug: false);
