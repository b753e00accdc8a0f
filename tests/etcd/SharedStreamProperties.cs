using Vigil.Client;
using Vigil.Embedded;
using Vigil.Sim.Etcd;
using Xunit;

namespace Vigil.Tests.Etcd;

/// <summary>The watches of a client share a stream, and don't affect each other.</summary>
public sealed class SharedStreamProperties
{
    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 5)]
    public Task Idle_watches_have_one_stream_and_one_check(SimEtcd etcd) => ObservedLink.RunAsync(etcd, async link =>
    {
        await using var client = link.Connect();
        await using var store = await VigilStore.ConnectAsync(client);
        var keys = Enumerable.Range(0, 30).Select(static number => $"flags/{number}").ToList();
        var changes = keys.ConvertAll(key => store.WatchAsync(key).FirstAsync().AsTask());
        await link.WaitAsync(seconds: 1);
        await store.PutAsync("other", "1");
        link.BreakStreams();
        await link.WaitAsync(seconds: 1);

        var reads = link.Reads;
        await link.WaitAsync(seconds: 30);

        Assert.Equal(1, link.OpenStreams);
        Assert.Equal(3, link.Reads - reads);
        foreach (var (key, change) in keys.Zip(changes))
        {
            await store.PutAsync(key, key);
            Assert.Equal(key, (await change).Kv.Value.ToStringUtf8());
        }
    });

    [EtcdProperty(Members = 1, Faults = EtcdFaults.None, Executions = 20)]
    public Task An_absent_consumer_delays_nobody_and_misses_nothing(SimEtcd etcd) =>
        ObservedLink.RunAsync(etcd, async link =>
        {
            const int Writes = 30, Buffered = 3;
            await using var client = link.Connect(new() { SharedEventsMax = Buffered });
            var options = ClientWatchOptions.For("key") with { CreatedNotify = true };
            await using var absent = client.WatchAsync(options).GetAsyncEnumerator();
            await using var prompt = client.WatchAsync(options).GetAsyncEnumerator();
            await absent.MoveNextAsync();
            await prompt.MoveNextAsync();
            var written = new List<long>();
            while (written.Count < Writes)
            {
                written.Add((await client.PutAsync("key", "value")).Header.Revision);
                await prompt.MoveNextAsync();
                Assert.Equal(written[^1], Assert.Single(prompt.Current.Events).Kv.ModRevision);
            }

            Assert.InRange(link.WatchEvents, Writes, Writes + (3 * Buffered));

            var delivered = new List<long>();
            while (delivered.Count < Writes && await absent.MoveNextAsync())
            {
                delivered.AddRange(absent.Current.Events.Select(static change => change.Kv.ModRevision));
            }

            Assert.Equal(written, delivered);
            Assert.Equal(2, link.OpenStreams);

            var next = absent.MoveNextAsync().AsTask();
            await link.WaitAsync(seconds: 25);
            Assert.Equal(1, link.OpenStreams);
            await client.PutAsync("key", "last");
            Assert.True(await next);
        });
}
