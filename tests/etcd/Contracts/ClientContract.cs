using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Concurrency;
using Vigil.Embedded;
using Xunit;

namespace Vigil.Tests.Etcd.Contracts;

/// <summary>What the client library and a remote store promise on etcd, with their default options.</summary>
internal sealed class ClientContract(Members members)
{
    private const int Workers = 4;
    private const string Locks = "locks/";

    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(100);

    /// <summary>Checks the requests whose responses differ between Vigil and etcd.</summary>
    public async Task CheckAsync()
    {
        var leader = await members.FindLeaderAsync();
        await using var writer = members.CreateClient(leader);
        await using var reader = members.CreateClient(leader + 1);
        await using var store = await VigilStore.ConnectAsync(reader);
        await CheckComparisonsAsync(writer, reader, store);
        await CheckReadsAsync(store);
        await CheckProgressAsync(reader);
        await CheckRestrictedUserAsync(writer, leader);
    }

    /// <summary>Kills the leader, and then each member.</summary>
    public Task LockDuringKillsAsync()
    {
        var kills = 0;
        return LockDuringAsync(
            times: 1 + Members.Count,
            async () => await members.RestartAsync(kills++ == 0 ? await members.FindLeaderAsync() : kills - 2));
    }

    /// <summary>Takes, releases and abandons locks during disturbances. No call fails, and no claim remains.</summary>
    public async Task LockDuringAsync(int times, Func<Task> disturb)
    {
        for (var round = 0; round < times; round++)
        {
            await using var client = members.CreateClient(await members.FindLeaderAsync());
            await using var session = await Session.OpenAsync(client, CancellationToken.None);
            members.ExpectErrors(true);
            var disturbance = DisturbAsync();
            await Task.WhenAll(
                [disturbance, .. Enumerable.Range(0, Workers).Select(n => LockUntilAsync(session, n, disturbance))]);

            // Canceled claims are withdrawn in the background. The session lives, so it would keep a forgotten claim.
            for (var waits = 0; (await client.GetAsync(KeySelector.Prefix(Locks))).Kvs is [var claim, ..]; waits++)
            {
                Assert.True(waits < 200, $"After round {round}, {claim.Key.ToStringUtf8()} is still held.");
                await Task.Delay(Moment, members.Clock);
            }

            Assert.False(session.IsLost);
            members.ExpectErrors(false);
        }

        async Task DisturbAsync()
        {
            await Task.Delay(Moment, members.Clock);
            await disturb();
        }
    }

    private static async Task LockUntilAsync(Session session, int worker, Task end)
    {
        var mutex = new DistributedMutex(session, $"{Locks}{worker}");
        while (!end.IsCompleted)
        {
            await using var held = await mutex.LockAsync(CancellationToken.None);
            if (worker % 2 == 1)
            {
                using var patience = new CancellationTokenSource();
                var second = mutex.LockAsync(patience.Token);
                patience.Cancel();
                await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
            }
        }
    }

    /// <summary>A follower's comparisons and new watches see the write that the leader has acknowledged.</summary>
    private static async Task CheckComparisonsAsync(VigilClient writer, VigilClient reader, VigilStore store)
    {
        for (var i = 0; i < 100; i++)
        {
            await writer.PutAsync("owner", $"{i}");
            var isOld = new Core.Compare("owner", Core.CompareTarget.Value, Core.CompareResult.NotEqual)
            {
                Value = $"{i}",
            };
            var result = await store.TxnAsync(new Core.TxnOp([isOld], [], []));
            Assert.Equal((false, 0), (result.Succeeded, result.Responses.Count));

            var written = (await writer.PutAsync("owner", "")).Header.Revision;
            var empty = await reader.TxnAsync(new TxnRequest());
            Assert.Equal((written, true, 0), (empty.Header.Revision, empty.Succeeded, empty.Responses.Count));
        }
    }

    private static async Task CheckReadsAsync(VigilStore store)
    {
        var lease = (await store.GrantLeaseAsync(TimeSpan.FromHours(1))).Id;
        foreach (var key in "s/4 s/3 s/2 s/1".Split(' '))
        {
            await store.CompactAsync((await store.PutAsync(new Core.PutOp(key, "value") { Lease = lease })).Revision);
        }

        var read = new Core.RangeOp(Core.KeyRange.Prefix("s/")) { KeysOnly = true, Revision = -1 };
        var oldest = read with { SortTarget = Core.SortTarget.Mod, Limit = 1 };
        var nested = Assert.IsType<Core.RangeResult>((await store.TxnAsync(new([], [oldest], []))).Responses[0]);
        Core.KeyValue[] pairs =
            [(await store.GetAsync(oldest)).Kvs[0], nested.Kvs[0], await store.ScanAsync(read).LastAsync()];
        Assert.All(pairs, pair => Assert.Equal(("s/4", "", lease), ($"{pair.Key}", $"{pair.Value}", pair.Lease)));
    }

    /// <summary>A progress request gets a notification, wherever the watch began.</summary>
    private async Task CheckProgressAsync(VigilClient client)
    {
        var revision = (await client.PutAsync("other", "")).Header.Revision;
        var plain = ClientWatchOptions.For(KeySelector.Prefix("idle/"));
        ClientWatchOptions[] all =
        [
            plain, plain with { SnapshotFirst = true }, plain with { StartRevision = revision + 1 },
            plain with { StartRevision = revision },
        ];
        foreach (var options in all)
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30), members.Clock);
            var watch = client.Watch(options, limit.Token);
            await watch.RequestProgressAsync();
            var progress = await watch.FirstAsync(static one => one is { Snapshot: null, IsProgressNotify: true });
            Assert.Equal(revision, progress.Header.Revision);
        }
    }

    /// <summary>A transaction without operations needs no permission beyond those of its comparisons.</summary>
    private async Task CheckRestrictedUserAsync(VigilClient admin, int leader)
    {
        var own = KeySelector.Prefix("own/");
        foreach (var name in (string[])["root", "guest"])
        {
            await admin.AddUserAsync(name, name, CancellationToken.None);
            await admin.AddRoleAsync(name, CancellationToken.None);
            await admin.GrantRoleAsync(name, name, CancellationToken.None);
        }

        await admin.GrantPermissionAsync("guest", Permission.Types.Type.Read, own, CancellationToken.None);
        await admin.EnableAuthAsync(CancellationToken.None);
        await using var guest = members.CreateClient(leader, new() { User = "guest", Password = "guest" });
        await using var store = await VigilStore.ConnectAsync(guest);
        var isEmpty = new Compare { Key = own.Key, RangeEnd = own.RangeEnd, Version = 0 };
        Assert.True((await guest.TxnAsync(new TxnRequest { Compare = { isEmpty } })).Succeeded);
    }
}
