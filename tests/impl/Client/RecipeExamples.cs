using System.Reflection;
using System.Text;
using Google.Protobuf;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Client.Concurrency;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>The recipes as the docs show them, against a real server: Vigil, and etcd.</summary>
[Trait("Category", "Slow")]
public sealed class RecipeExamples
{
    /// <summary>The server's URL.</summary>
    private string _url = "";

    /// <summary>Whether the server is an external one that is already running.</summary>
    private bool _isRunning;

    [Fact]
    [Trait("Category", "Tools")]
    public async Task All_recipes_work_with_etcd()
    {
        var folder = Directory.CreateTempSubdirectory("vigil-recipes-");
        try
        {
            var program = ServerProgram.Etcd(Tool.PathOf(Tool.Etcd));
            await using var etcd = await Fleet.StartAsync(new FleetOptions(program, Members: 1, folder.FullName));
            (_url, _isRunning) = (etcd.Urls[0], true);

            foreach (var example in typeof(RecipeExamples).GetMethods()
                .Where(method => method.IsDefined(typeof(FactAttribute)))
                .Where(method => method.Name != nameof(All_recipes_work_with_etcd)))
            {
                await (Task)(example.Invoke(this, null) ?? throw new InvalidOperationException(example.Name));
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public Task A_mutex_is_held_by_one_session_at_a_time() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        var mutex = new DistributedMutex(session, "locks/report");
        await using (var held = await mutex.LockAsync(token))
        {
            // Written only while the lock is held, however long this process was paused before.
            var write = new TxnRequest { Compare = { held.IsOwner }, Success = { Put("report", "done") } };
            var written = await session.CommitAsync(write, token);
            Assert.True(written.Succeeded);
            Assert.Null(await mutex.TryLockAsync(token));
        }

        await using var again = await mutex.TryLockAsync(token);
        Assert.NotNull(again);
    });

    [Fact]
    public Task A_reader_writer_lock_admits_many_readers_or_one_writer() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        var prices = new DistributedReaderWriterLock(session, "locks/prices");
        await using (await prices.ReadLockAsync(token))
        await using (await prices.ReadLockAsync(token))
        {
            // Other readers may enter; a writer waits.
        }

        await using var alone = await prices.WriteLockAsync(token);
        Assert.False(alone.IsLost);
    });

    [Fact]
    public Task An_election_has_one_leader_that_others_can_observe() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        var election = new LeaderElection(session, "elections/billing");
        await using (var leadership = await election.CampaignAsync("10.0.0.7:8080", token))
        {
            await leadership.ProclaimAsync("10.0.0.7:8081", token);
            await foreach (var leader in election.ObserveAsync(token))
            {
                Assert.Equal("10.0.0.7:8081", leader.Value.ToStringUtf8());
                break;
            }
        }

        Assert.Null(await election.LeaderAsync(token));
    });

    [Fact]
    public Task A_semaphore_admits_no_more_holders_than_it_has_places() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        var downloads = new DistributedSemaphore(session, "downloads", places: 2);
        await using var one = await downloads.AcquireAsync(token);
        await using var other = await downloads.AcquireAsync(token);
        Assert.Null(await downloads.TryAcquireAsync(token));
    });

    [Fact]
    public Task A_queue_delivers_each_item_once_in_order() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        var mails = new DistributedQueue(session, "mails");
        await mails.EnqueueAsync("to alice"u8.ToArray(), token);
        await mails.EnqueueAsync("to bob"u8.ToArray(), token);
        await mails.ProcessNextAsync((mail, stop) => SendAsync(mail.Value, stop), token);
        Assert.Equal("to alice", await client.GetStringAsync("sent", token));

        Task SendAsync(ReadOnlyMemory<byte> mail, CancellationToken stop) =>
            client.PutAsync("sent", mail.ToArray(), stop);
    });

    [Fact]
    public Task A_queue_item_returns_when_its_consumer_fails_or_ends() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        await using var doomed = await Session.OpenAsync(client, token);
        var mails = new DistributedQueue(session, "mails");
        await mails.EnqueueAsync("first"u8.ToArray(), token);
        var second = await mails.EnqueueAsync("second"u8.ToArray(), token);
        await Assert.ThrowsAsync<InvalidDataException>(
            () => mails.ProcessNextAsync((_, _) => throw new InvalidDataException(), token));
        await Assert.ThrowsAsync<SessionLostException>(() => new DistributedQueue(doomed, "mails").ProcessNextAsync(
            async (item, lost) =>
            {
                Assert.Equal((second, 1), (item.Revision, item.DeliveryCount));
                Assert.Equal("first", await TakeAsync(mails, token));
                await client.RevokeLeaseAsync(doomed.LeaseId, token);
                await Task.Delay(Timeout.Infinite, lost);
            },
            token));
        await mails.ProcessNextAsync(
            (item, _) =>
            {
                Assert.Equal((second, 2), (item.Revision, item.DeliveryCount));
                return Task.CompletedTask;
            },
            token);
        Assert.Equal(0, (await client.GetAsync(KeySelector.Prefix("mails/"), token)).Count);
    });

    [Fact]
    public Task A_long_queue_keeps_its_order_with_two_consumers() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        DistributedQueue[] consumers = [new(session, "mails"), new(session, "mails")];
        string[] mails = [.. Enumerable.Range(0, 60).Select(static number => $"{number}")];
        foreach (var mail in mails)
        {
            await consumers[0].EnqueueAsync(Encoding.UTF8.GetBytes(mail), token);
        }

        // The oldest item is held while each consumer misses what the other one takes. It then moves to the end.
        await Assert.ThrowsAsync<InvalidDataException>(() => consumers[0].ProcessNextAsync(
            async (_, _) =>
            {
                for (var next = 1; next < 50; next++)
                {
                    Assert.Equal(mails[next], await TakeAsync(consumers[next / 20 % 2], token));
                }

                throw new InvalidDataException();
            },
            token));
        foreach (var mail in mails[50..].Append(mails[0]))
        {
            Assert.Equal(mail, await TakeAsync(consumers[1], token));
        }
    });

    [Fact]
    public Task A_queue_takes_stored_items_and_no_other_keys() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        await using var sameName = await new DistributedMutex(session, "mails").LockAsync(token);
        await client.PutAsync("mails/settings", "other", token);
        await client.PutAsync("mails/2024-10", "other", token);
        for (var i = 0; i < 20; i++)
        {
            await new DistributedQueue(session, "mails/failed").EnqueueAsync("other"u8.ToArray(), token);
        }

        // The key of a stored item can lack the leading zeros of its lease ID.
        await client.PutAsync("mails/94d9fa880a84203-1f", "stored", token);
        var mails = new DistributedQueue(session, "mails");
        await mails.EnqueueAsync("new"u8.ToArray(), token);
        Assert.Equal(("stored", "new"), (await TakeAsync(mails, token), await TakeAsync(mails, token)));
        Assert.Equal(23, (await client.GetAsync(KeySelector.Prefix("mails/"), token)).Count);
    });

    [Fact]
    public Task Locks_and_elections_ignore_other_keys_under_their_name() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        await client.PutAsync("jobs/settings", "other", token);
        var leased = new PutRequest { Key = ByteString.CopyFromUtf8("jobs/1"), Lease = session.LeaseId };
        await client.PutAsync(leased, token);
        await using var nested = await new LeaderElection(session, "jobs/nested").CampaignAsync("other", token);
        var election = new LeaderElection(session, "jobs");
        Assert.Null(await election.LeaderAsync(token));
        await using var writer = await new DistributedReaderWriterLock(session, "jobs").WriteLockAsync(token);
        await (await new DistributedSemaphore(session, "jobs", places: 1).AcquireAsync(token)).DisposeAsync();
        await using var leadership = await election.CampaignAsync("own", token);
        Assert.Equal(leadership.Key, (await election.ObserveAsync(token).FirstAsync(token)).Key);
        Assert.Null(await new DistributedMutex(session, "jobs").TryLockAsync(token));
    });

    [Fact]
    public Task A_mutex_and_the_lock_service_exclude_each_other() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        using var channel = GrpcChannel.ForAddress(_url);
        var service = new Api.Lock.LockClient(channel);
        var request = new LockRequest { Name = ByteString.CopyFromUtf8("job"), Lease = session.LeaseId };
        var key = (await service.LockAsync(request, cancellationToken: token)).Key;
        var mutex = new DistributedMutex(session, "job");
        Assert.Null(await mutex.TryLockAsync(token));
        await client.DeleteAsync(key, token);

        await using var held = await mutex.LockAsync(token);
        var claims = client.WatchAsync(ClientWatchOptions.For(KeySelector.Exactly(key.Span)), token);
        await client.GetAsync(key, token);
        using var waiting = service.LockAsync(request, cancellationToken: token);
        await claims.FirstAsync(token);
        var released = await client.DeleteAsync(held.Key, token);
        Assert.InRange((await waiting).Header.Revision, released.Header.Revision, long.MaxValue);
    });

    [Fact]
    public Task A_lock_is_lost_when_its_key_is_deleted() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        await using var held = await new DistributedMutex(session, "job").LockAsync(token);
        await client.DeleteAsync(held.Key, token);
        await Assert.ThrowsAsync<TaskCanceledException>(() => Task.Delay(TimeSpan.FromSeconds(30), held.Lost));
        Assert.Equal((true, false), (held.IsLost, session.IsLost));
    });

    [Fact]
    public Task Text_that_a_conversion_would_change_is_rejected() => RunAsync(async (client, token) =>
    {
        await client.PutAsync("name", [0x43, 0x61, 0x66, 0xE9], token);
        var invalid = await Assert.ThrowsAsync<DecoderFallbackException>(() => client.GetStringAsync("name", token));
        Assert.Contains("'name' is not valid UTF-8 at byte 3", invalid.Message, StringComparison.Ordinal);

        const string Lone = "a\ud800";
        await using var session = await Session.OpenAsync(client, token);
        Func<object>[] conversions =
        [
            () => client.PutAsync(Lone, "value", token), () => client.PutAsync("key", Lone, token),
            () => client.CompareAndSwapAsync("key", Lone, "value", token), () => client.WithNamespace(Lone),
            () => client.AddUserAsync("user", Lone, token), () => client.AddRoleAsync(Lone, token),
            () => KeySelector.Exactly(Lone), () => KeySelector.Prefix(Lone), () => KeySelector.Between("a", Lone),
            () => new DistributedMutex(session, Lone), () => new DistributedQueue(session, Lone),
            () => new DistributedBarrier(session, Lone), () => new LeaderElection(session, Lone),
            () => new DistributedSemaphore(session, Lone, 1), () => new DistributedReaderWriterLock(session, Lone),
        ];
        Assert.All(conversions, convert => Assert.Throws<EncoderFallbackException>(convert));
    });

    [Fact]
    public Task A_barrier_blocks_until_it_is_opened() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        var migrated = new DistributedBarrier(session, "migrated");
        await migrated.CloseAsync(token);
        var waiting = migrated.WaitAsync(token);
        Assert.False(waiting.IsCompleted);
        await migrated.OpenAsync(token);
        await waiting;
    });

    [Fact]
    public Task An_STM_transaction_reads_and_writes_atomically() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        await client.PutAsync("stock/bolts", "7", token);
        var left = await new Stm(session).RunAsync(
            async keys =>
            {
                var bolts = int.Parse((await keys.GetAsync("stock/bolts"))?.ToStringUtf8() ?? "0", null);
                keys.Put("stock/bolts", $"{bolts - 2}");
                keys.Put("orders/1", "2 bolts");
                return bolts - 2;
            },
            token);
        Assert.Equal(5, left);
    });

    [Fact]
    public Task An_STM_transaction_reruns_when_a_key_is_added_to_a_range_it_read() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        var runs = 0;
        var seen = await new Stm(session).RunAsync(
            async keys =>
            {
                var orders = await keys.RangeAsync(KeySelector.Prefix("orders/"));
                if (++runs == 1)
                {
                    await client.PutAsync("orders/1", "late", token);
                }

                keys.Put("count", $"{orders.Count}");
                return orders.Count;
            },
            token);
        Assert.Equal((2, 1), (runs, seen));
    });

    [Fact]
    public Task A_range_cache_follows_the_server() => RunAsync(async (client, token) =>
    {
        await using var settings = await RangeCache.OpenAsync(client, KeySelector.Prefix("settings/"), token);
        var written = await client.PutAsync("settings/colour", "green", token);
        var view = await settings.WaitForAsync(written.Header.Revision, token);
        Assert.Equal("green", view.Find("settings/colour")?.Value.ToStringUtf8());
    });

    [Fact]
    public Task A_namespaced_client_sees_only_its_own_keys() => RunAsync(async (client, token) =>
    {
        await using var billing = client.WithNamespace("billing/");
        await billing.PutAsync("colour", "green", token);
        Assert.Equal("billing/colour", (await client.GetAsync(KeySelector.All, token)).Kvs[0].Key.ToStringUtf8());
        Assert.Equal("colour", (await billing.GetAsync(KeySelector.All, token)).Kvs[0].Key.ToStringUtf8());
        await client.PutAsync("billinga", "outside", token);
        Assert.Equal(1, (await billing.GetAsync(KeySelector.All, token)).Count);
        Assert.Equal(1, (await billing.DeleteAsync(KeySelector.All, token)).Deleted);
        Assert.Equal(1, (await client.GetAsync(KeySelector.All, token)).Count);
    });

    [Fact]
    public Task Syncing_endpoints_requires_a_client_from_VigilChannel() => RunAsync(async (client, token) =>
    {
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => client.WithNamespace("n/").SyncEndpointsAsync(token));
        Assert.Contains("VigilChannel.Connect", refusal.Message, StringComparison.Ordinal);
    });

    [Fact]
    public Task SyncEndpoints_switches_to_the_advertised_members() => RunAsync(async (client, token) =>
    {
        await client.PutAsync("here", "yes", token);
        await using var door = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                InMemory = true,
                ListenClientUrls = ["http://127.0.0.1:0"],
                AdvertiseClientUrls = [_url],
            },
            token);
        await using var guest = VigilChannel.Connect(door.Urls[0]);
        Assert.Equal(0, (await guest.GetAsync("here", token)).Count);
        Assert.Equal([_url], await guest.SyncEndpointsAsync(token));
        Assert.Equal(1, (await guest.GetAsync("here", token)).Count);
    });

    [Fact]
    public Task Using_a_lost_session_throws_and_suggests_a_new_one() => RunAsync(async (client, token) =>
    {
        await using var session = await Session.OpenAsync(client, token);
        await client.RevokeLeaseAsync(session.LeaseId, token);
        var lost = await Assert.ThrowsAsync<SessionLostException>(
            () => new DistributedMutex(session, "m").LockAsync(token));
        Assert.Contains("Open a new session", lost.Message, StringComparison.Ordinal);
    });

    private static async Task<string?> TakeAsync(DistributedQueue queue, CancellationToken token)
    {
        string? text = null;
        await queue.ProcessNextAsync(
            (item, _) => Task.FromResult(text = Encoding.UTF8.GetString(item.Value.Span)), token);
        return text;
    }

    private static RequestOp Put(string key, string value) => new()
    {
        RequestPut = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value) },
    };

    private async Task RunAsync(Func<VigilClient, CancellationToken, Task> use)
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = _isRunning ? null : await VigilHost.StartForTestAsync(timeout.Token);
        _url = host?.Urls[0] ?? _url;
        await using var client = VigilChannel.Connect(_url);
        await client.DeleteAsync(KeySelector.All, timeout.Token);
        await use(client, timeout.Token);
    }
}
