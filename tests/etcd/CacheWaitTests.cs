using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Hosting;
using Vigil.Sim.Audit;
using Vigil.Sim.Etcd;
using Vigil.Sim.Harness;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>A cache has the write that it has waited for, also where progress overtakes events.</summary>
public sealed class CacheWaitTests
{
    private static readonly KeySelector Cached = KeySelector.Prefix("c/");

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 60)]
    public Task Progress_that_overtakes_a_write_does_not_end_the_wait(SimEtcd etcd) =>
        ObservedLink.RunAsync(etcd, Weakness.NoHistory, async link =>
        {
            link.ReportVersion(link.Choose("version", "3.4.23", "3.5.7", "unknown"));
            link.Withholds = static response => response.Events.Count > 0;
            await using var client = link.Connect(new() { MergeWatches = link.Choose("merges", false, true) });
            await using var cache = await RangeCache.OpenAsync(client, Cached, default);
            string? expected = null;
            for (var round = 0; round < 4; round++)
            {
                var key = link.Choose("key", "c/a", "other");
                var value = link.Choose("value", $"{round}", null);
                var written = value is null
                    ? (await client.DeleteAsync(key)).Header
                    : (await client.PutAsync(key, value)).Header;
                expected = key == "c/a" ? value : expected;
                var views = await Task.WhenAll(Enumerable.Range(0, link.Choose("waiters", 1, 3))
                    .Select(_ => cache.WaitForAsync(written.Revision, default)));
                Assert.All(views, view => Assert.Equal(expected, view.Find("c/a")?.Value.ToStringUtf8()));
            }
        });

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 20)]
    public Task A_later_version_needs_no_second_snapshot(SimEtcd etcd) =>
        ObservedLink.RunAsync(etcd, Weakness.NoHistory, async link =>
        {
            link.ReportVersion(link.Choose("version", "3.4.25", "3.5.8"));
            await using var client = link.Connect(new() { MergeWatches = link.Choose("merges", false, true) });
            await client.PutAsync("c/a", "");
            await using var cache = await RangeCache.OpenAsync(client, Cached, default);
            var pair = cache.Current.Find("c/a");
            var written = await client.PutAsync("other", "");
            Assert.Same(pair, (await cache.WaitForAsync(written.Header.Revision, default)).Find("c/a"));
        });

    [Theory]
    [Trait("Category", "Tools")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_wait_on_Debians_etcd_ends_with_the_write(bool merges)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var token = timeout.Token;
        await using var fleet = await Fleet.StartAsync(
            FleetOptions.Temporary(ServerProgram.Etcd(Tool.PathOf(Tool.Etcd)), members: 1), token);
        await using var client = VigilChannel.Connect(fleet.Urls, new() { MergeWatches = merges }, new());
        var reading = ReadOwnWritesAsync();
        while (!reading.IsCompleted)
        {
            // A watch that starts behind other writes gets its events up to 100 ms late.
            await client.PutAsync("other", "", token);
        }

        await reading;

        async Task ReadOwnWritesAsync()
        {
            for (var i = 0; i < 40; i++)
            {
                await using var cache = await RangeCache.OpenAsync(client, Cached, token);
                var put = await client.PutAsync("c/a", $"{i}", token);
                var view = await cache.WaitForAsync(put.Header.Revision, token);
                Assert.Equal($"{i}", view.Find("c/a")?.Value.ToStringUtf8());
                var delete = await client.DeleteAsync("c/a", token);
                Assert.Equal(0, (await cache.WaitForAsync(delete.Header.Revision, token)).Count);
            }
        }
    }
}
