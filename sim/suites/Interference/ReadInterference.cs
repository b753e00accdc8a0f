using Grpc.Core;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Caching;
using Vigil.Core;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;

namespace Vigil.Sim.Suites;

/// <summary>Changes or replaces the store between the reads of one watch.</summary>
internal static class ReadInterference
{
    private const string Prefix = "k/";

    /// <summary>Enough for three pages.</summary>
    private const int Keys = 40;

    private static readonly ClientWatchOptions SnapshotFirst =
        ClientWatchOptions.For(KeySelector.Prefix(Prefix)) with { SnapshotFirst = true };

    /// <summary>The revision of the first page is lost before a later page. A snapshot must not mix the two.</summary>
    public static async Task ChangePagesAsync(InterferenceTest test)
    {
        var hasEpochs = !WeakEtcd.Start(test.World, Weakness.NoHistory).Has(Weakness.NoHistory);
        Replace(test, Filled(Keys, "0", epoch: 1), keepsClusterId: true);
        var (changes, made) = (1 + test.Draw.Below("changes", 3), 0);
        test.Hook.Before = request =>
        {
            if (request is RangeRequest { Revision: > 0 } && made < changes && test.Draw.Chance("changes now", 70))
            {
                Change($"{++made}");
            }
        };

        var snapshot = (await test.Client.WatchAsync(SnapshotFirst, CancellationToken.None).FirstAsync()).Snapshot;
        var present = await test.Other.GetAsync(KeySelector.Prefix(Prefix), CancellationToken.None);
        var isEqual = present.Kvs.Equals(snapshot?.Kvs);
        test.World.Check(isEqual, $"After {made} changes, a snapshot differs from the store.");

        void Change(string value)
        {
            if (test.Draw.Chance("replaces", 50))
            {
                // Without epochs, only the cluster ID shows that the revision of a page is another one.
                var keepsClusterId = hasEpochs && test.Draw.Chance("keeps the cluster ID", 70);
                var keys = Keys + test.Draw.Between("more keys", -1, 1);
                Replace(test, Filled(keys, value, epoch: 1 + made), keepsClusterId);
                return;
            }

            var store = test.Server.Store;
            store.Put(new PutOp($"{Prefix}00", value));
            store.Compact(store.CurrentRevision);
            test.World.Note($"has compacted at revision {store.CurrentRevision}");
        }
    }

    /// <summary>A proxy breaks every page, but passes small reads. The watch must fail instead of retrying.</summary>
    public static async Task FailPagesAsync(InterferenceTest test)
    {
        Replace(test, Filled(Keys, ""), keepsClusterId: true);
        var status = new Status(test.Draw.OneOf("code", [StatusCode.Unavailable, StatusCode.DeadlineExceeded]), "cut");
        var goodPages = test.Draw.Below("good pages", 2);
        test.Hook.Before = request =>
        {
            if (request is RangeRequest { CountOnly: false } && goodPages-- <= 0)
            {
                throw new RpcException(status);
            }
        };

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(10), test.Process.Clock);
        var first = test.Client.WatchAsync(SnapshotFirst, limit.Token).FirstAsync().AsTask();
        await test.RequireAsync<RpcException>("a watch whose pages all fail", first);
    }

    /// <summary>
    /// etcd is restored with the same cluster ID, and overtakes the watch. Only the last delivered key shows that.
    /// </summary>
    public static async Task ReplaceKeyAsync(InterferenceTest test)
    {
        _ = new WeakEtcd(test.World, test.World.Network, Weakness.NoHistory);
        Replace(test, Filled(keys: 3, "old"), keepsClusterId: true);
        var options = SnapshotFirst with { SnapshotFirst = test.Draw.Chance("snapshot", 50) };
        await using var watch = test.Client
            .WatchAsync(options with { StartRevision = options.SnapshotFirst ? 0 : 1 }, CancellationToken.None)
            .GetAsyncEnumerator();
        await watch.MoveNextAsync();

        var isEmptied = test.Draw.Chance("is emptied during the check", 50);
        test.Hook.Before = request =>
        {
            if (isEmptied && request is RangeRequest { Revision: > 0 })
            {
                isEmptied = false;
                Replace(test, new WatchableStore(), keepsClusterId: true);
            }
        };
        Replace(test, Filled(keys: 6, "new"), keepsClusterId: true);
        await test.RequireAsync<StoreResetException>("a watch of a replaced store", watch.MoveNextAsync().AsTask());
    }

    /// <summary>A cache loses its connection and its permission. It must not serve its old contents.</summary>
    public static async Task DenyCacheAsync(InterferenceTest test)
    {
        Replace(test, Filled(keys: 1, "old"), keepsClusterId: true);
        await using var cache = await RangeCache.OpenAsync(test.Client, KeySelector.All, CancellationToken.None);
        test.Hook.Before = static _ => throw EtcdErrors.PermissionDenied.ToException();
        Replace(test, Filled(Keys, ""), keepsClusterId: false);
        await test.World.Delay(InterferenceTest.Soon);
        var read = cache.WaitForAsync(revision: 1, CancellationToken.None);
        await test.RequireAsync<InvalidOperationException>("a cache without permission", read);
    }

    private static WatchableStore Filled(int keys, string value, long epoch = 0)
    {
        var store = new WatchableStore();
        store.BeginEpoch(epoch);
        for (var key = 0; key < keys; key++)
        {
            store.Put(new PutOp($"{Prefix}{key:d2}", value));
        }

        return store;
    }

    private static void Replace(InterferenceTest test, WatchableStore store, bool keepsClusterId)
    {
        var server = test.Server;
        test.World.Note($"{TraceLine.Fault}starts the server with a store at revision {store.CurrentRevision}");
        server.Kill(isSilent: false);
        server.Identity = server.Identity with { ClusterId = server.Identity.ClusterId + (keepsClusterId ? 0UL : 1UL) };
        server.Restore(store);
        server.Start();
    }
}
