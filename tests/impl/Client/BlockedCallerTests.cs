using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Concurrency;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;
using ClientWatchOptions = Vigil.Client.ClientWatchOptions;

namespace Vigil.Tests.Impl.Client;

/// <summary>Callers may block on a result: the library never needs the caller's context to complete a call.</summary>
public sealed class BlockedCallerTests
{
    private static readonly VigilServerOptions Server =
        new() { InMemory = true, ListenClientUrls = ["http://127.0.0.1:0"] };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_complete_when_the_callers_synchronization_context_is_blocked(bool merges)
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartAsync(Server, timeout.Token);
        string[] urls = [.. host.Urls];
        Assert.Equal(0, await Task.Run(() => Blocked.Run(() => UseAll(urls, merges, timeout.Token))));
    }

    [Fact]
    public async Task Calls_complete_on_an_exclusive_task_scheduler()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartAsync(Server, timeout.Token);
        string[] urls = [.. host.Urls];
        var one = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
        await Task.Factory.StartNew(
            () => UseAll(urls, merges: false, timeout.Token), timeout.Token, TaskCreationOptions.None, one);
    }

    [Fact]
    public async Task A_server_starts_and_stops_under_a_blocked_synchronization_context() =>
        Assert.Equal(0, await Task.Run(() => Blocked.Run(() =>
        {
            var host = Blocked.Get(VigilHost.StartAsync(Server, CancellationToken.None));
            Blocked.Wait(host.DisposeAsync().AsTask());
        })));

    [Fact]
    public async Task Watch_positions_are_saved_under_a_blocked_synchronization_context()
    {
        var folder = Directory.CreateTempSubdirectory("vigil-blocked-");
        try
        {
            var store = new FileCursorStore(folder.FullName);
            var posts = await Task.Run(() => Blocked.Run(() =>
            {
                Blocked.Wait(store.SaveAsync("w", new(7), CancellationToken.None).AsTask());
                Assert.Equal(new(7), Blocked.Get(store.LoadAsync("w", CancellationToken.None).AsTask()));
            }));
            Assert.Equal(0, posts);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static void UseAll(string[] urls, bool merges, CancellationToken timeout)
    {
        var client = VigilChannel.Connect(
            urls, new VigilClientOptions { MergeWatches = merges }, new VigilChannelOptions());
        Assert.Equal(2, Blocked.Get(client.PutAsync("k", "v", timeout)).Header.Revision);
        Assert.Equal("v", Blocked.Get(client.GetAsync("k", timeout)).Kvs[0].Value.ToStringUtf8());
        var watch = client.Watch(ClientWatchOptions.For("k") with { StartRevision = 2 }, timeout);
        Blocked.Wait(watch.RequestProgressAsync());
        var responses = watch.GetAsyncEnumerator(CancellationToken.None);
        Assert.True(Blocked.Get(responses.MoveNextAsync().AsTask()));
        Assert.Equal("v", responses.Current.Events[0].Kv.Value.ToStringUtf8());
        Blocked.Wait(responses.DisposeAsync().AsTask());

        var lease = Blocked.Get(client.GrantLeaseAsync(TimeSpan.FromSeconds(60), timeout)).ID;
        Assert.Equal(60, Blocked.Get(client.KeepLeaseAliveOnceAsync(lease, timeout)).TTL);
        var renewals = client.KeepLeaseAliveAsync(lease, timeout).GetAsyncEnumerator(CancellationToken.None);
        Assert.True(Blocked.Get(renewals.MoveNextAsync().AsTask()));
        Blocked.Wait(renewals.DisposeAsync().AsTask());
        Blocked.Get(client.RevokeLeaseAsync(lease, timeout));

        var session = Blocked.Get(Session.OpenAsync(client, timeout));
        var held = Blocked.Get(new DistributedMutex(session, "m").LockAsync(timeout));
        Blocked.Wait(held.DisposeAsync().AsTask());
        var leads = Blocked.Get(new LeaderElection(session, "e").CampaignAsync("me", timeout));
        Blocked.Wait(leads.ProclaimAsync("still me", timeout));
        Blocked.Wait(leads.DisposeAsync().AsTask());
        var queue = new DistributedQueue(session, "q");
        Blocked.Get(queue.EnqueueAsync("item"u8.ToArray(), timeout));
        Blocked.Wait(queue.ProcessNextAsync(
            async (item, token) => await client.PutAsync("processed", item.Value.ToArray(), token), timeout));
        Assert.Equal("item", Blocked.Get(client.GetStringAsync("processed", timeout)));
        var barrier = new DistributedBarrier(session, "b");
        Assert.True(Blocked.Get(barrier.CloseAsync(timeout)));
        Blocked.Wait(barrier.OpenAsync(timeout));
        Blocked.Wait(barrier.WaitAsync(timeout));
        Blocked.Wait(new Stm(session).RunAsync(
            async keys => keys.Put("copy", (await keys.GetAsync("k"))?.ToStringUtf8() ?? ""), timeout));
        Blocked.Wait(session.DisposeAsync().AsTask());
        var cache = Blocked.Get(RangeCache.OpenAsync(client, "copy", timeout));
        var view = Blocked.Get(cache.WaitForAsync(cache.Current.Revision, timeout));
        Assert.Equal("v", view.Find("copy")?.Value.ToStringUtf8());
        Blocked.Wait(cache.DisposeAsync().AsTask());
        var snapshot = client.SnapshotAsync(timeout).GetAsyncEnumerator(CancellationToken.None);
        Assert.True(Blocked.Get(snapshot.MoveNextAsync().AsTask()));
        Blocked.Wait(snapshot.DisposeAsync().AsTask());
        Assert.Single(Blocked.Get(client.ListMembersAsync(timeout)).Members);

        // Must be the last call: the server advertises the address that it was configured with, which has port 0.
        Assert.Single(Blocked.Get(client.SyncEndpointsAsync(timeout)));
        Blocked.Wait(client.DisposeAsync().AsTask());
    }
}
