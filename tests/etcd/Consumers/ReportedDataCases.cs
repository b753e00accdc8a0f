using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Client;
using Vigil.Sim.Etcd;
using Xunit;
using static Vigil.Tests.Etcd.Consumers.Programs;

namespace Vigil.Tests.Etcd.Consumers;

/// <summary>Model-written readers and writers, each with the kind of bug that its public report describes.</summary>
/// <param name="hasBug">False for the corrected program.</param>
internal abstract class ReportedDataCases(bool hasBug)
{
    private static readonly KeySelector Prefix = KeySelector.Prefix("c/");

    private readonly SortedDictionary<string, string> _copy = new(StringComparer.Ordinal);

    // https://github.com/cilium/cilium/pull/34091
    [EtcdProperty]
    public Task PagesThroughRevisions(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, async app =>
        {
            _copy.Clear();
            var request = new RangeRequest { Key = Prefix.Key, RangeEnd = Prefix.RangeEnd, Limit = 2 };
            RangeResponse page;
            do
            {
                page = await app.Client.GetAsync(request, default);
                Apply(page.Kvs);
                request.Revision = hasBug || request.Revision == 0 ? page.Header.Revision : request.Revision;
                request.Key = page.More ? Bytes($"{page.Kvs[^1].Key.ToStringUtf8()}\0") : request.Key;
            }
            while (page.More);

            var watch = ClientWatchOptions.For(Prefix) with { StartRevision = request.Revision + 1 };
            await foreach (var response in app.Client.WatchAsync(watch, default))
            {
                Apply(response.Events.Select(static change => change.Kv));
            }
        });

    // https://github.com/apache/apisix/pull/13721
    [EtcdProperty]
    public Task SkipsAheadAfterSilence(SimEtcd etcd, [Keys("c/")] EtcdScript script) =>
        FollowAsync(etcd, script, async app =>
        {
            var list = await app.Client.GetAsync(Prefix, default);
            _copy.Clear();
            Apply(list.Kvs);
            for (var position = list.Header.Revision; ; await app.SleepAsync(1))
            {
                var sampled = (await app.Client.GetAsync(KeySelector.Exactly("phantom"), default)).Header.Revision;
                using var timeout = new CancellationTokenSource(10 * Second, app.Clock);
                var watch = ClientWatchOptions.For(Prefix) with { StartRevision = position + 1 };
                try
                {
                    await foreach (var response in app.Client.WatchAsync(watch, timeout.Token))
                    {
                        Apply(response.Events.Select(static change => change.Kv));
                        position = response.Events.LastOrDefault()?.Kv.ModRevision ?? position;
                    }
                }
                catch (OperationCanceledException)
                {
                    position = hasBug ? Math.Max(position, sampled) : position;
                }
            }
        });

    // https://github.com/portworx/kvdb/pull/18
    [EtcdProperty]
    public async Task TakesTimeoutForFailure(SimEtcd etcd)
    {
        var isDone = false;
        etcd.Repeat("app", async app =>
        {
            var counter = isDone ? null : await app.ReadAsync("counter");
            var value = counter?.Value.ToStringUtf8() ?? "";
            if (!isDone && (hasBug || !value.Contains("order", StringComparison.Ordinal)))
            {
                Compare[] isUnchanged = [ModRevisionIs("counter", counter?.ModRevision ?? 0)];
                isDone = (await app.TxnAsync(isUnchanged, Put("counter", $"{value}order;"))).Succeeded;
            }
        });
        await etcd.RunAsync();
        await etcd.SettleAsync();
        Assert.Equal("order;", etcd.Contents("counter")["counter"]);
    }

    // https://github.com/pingcap/tiflow/pull/3667
    [EtcdProperty]
    public async Task CommitsWithoutTimeout(SimEtcd etcd)
    {
        var turn = 0;
        etcd.Repeat("owner", async app =>
        {
            using var channel = GrpcChannel.ForAddress(app.Urls[turn++ % app.Urls.Count]);
            for (var kv = new KV.KVClient(channel); ; await app.SleepAsync(5))
            {
                DateTime? deadline = hasBug ? null : DateTime.UtcNow.AddSeconds(5);
                await kv.TxnAsync(new TxnRequest { Success = { Put("checkpoint", "1") } }, deadline: deadline);
            }
        });
        await etcd.RunAsync();
        await etcd.SettleAsync();
        var revision = etcd.Revision;
        await etcd.World.Delay(20 * Second);
        Assert.True(etcd.Revision > revision, "The owner is stuck.");
    }

    private async Task FollowAsync(SimEtcd etcd, EtcdScript script, Func<EtcdApp, Task> program)
    {
        etcd.Repeat("app", program);
        await etcd.RunAsync(script);
        await etcd.SettleAsync();
        Assert.Equal(etcd.Contents("c/"), _copy);
    }

    private void Apply(IEnumerable<KeyValue> versions)
    {
        foreach (var kv in versions)
        {
            _copy.Remove(kv.Key.ToStringUtf8());
            if (kv.Version > 0)
            {
                _copy.Add(kv.Key.ToStringUtf8(), kv.Value.ToStringUtf8());
            }
        }
    }
}

internal sealed class BuggyData() : ReportedDataCases(hasBug: true);

internal sealed class CorrectedData() : ReportedDataCases(hasBug: false);
