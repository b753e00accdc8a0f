using System.Text.Json;
using Grpc.Core.Interceptors;
using Microsoft.Extensions.Logging.Abstractions;
using Vigil.Client;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Replica;
using Vigil.Server.Mapping;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A generated program has the same results and exceptions on an embedded store and on a server.</summary>
internal sealed class RemoteStoreTest
{
    private const int LargeBytes = 900_000;

    private readonly SimWorld _world;
    private readonly WorkloadRandom _random;
    private readonly SchemaRandom _schema;
    private readonly VigilStore _local;
    private readonly VigilStore _remote;
    private readonly VigilClient _client;

    private RemoteStoreTest(SimWorld world, VigilStore local, VigilStore remote, VigilClient client)
    {
        (_world, _local, _remote, _client) = (world, local, remote, client);
        _random = new WorkloadRandom(world.Scheduler.Choices);
        _schema = new SchemaRandom(_random, () => local.CurrentRevision) { Variations = _random };
    }

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var server = SimCluster.Start(world, new(), static plan => plan with { Store = new(), Limits = new() });

        // The other errors would reach the program.
        WeakEtcd.Start(world, Weakness.All & ~(Weakness.Overload | Weakness.UnknownOutcome)).FailsCallsOf = _ => true;
        var app = world.Test;
        var options = new VigilClientOptions
        {
            MergeWatches = world.Choose("merges", 2) == 1,
            WatchStartDelay = world.Choose("starts watches", 2) == 1 ? TimeSpan.Zero : null,
        };
        Grpc.Core.CallInvoker connection = world.Network.Connect(app, server.Names.Single());
        if (world.Choose("hides its status", 4) == 3)
        {
            connection = connection.Intercept(new UnaryHook { Before = DenyStatus });
        }

        await using var client = new VigilClient([connection], options, app.Clock, app, app);
        await using var remote = await VigilStore.ConnectAsync(client);
        if (world.Choose("telemetry", 4) == 3)
        {
            remote.EnableTelemetry(NullLoggerFactory.Instance);
        }

        await using var local = new VigilStore(
            StoreEngine.CreateInMemory(new() { TimeProvider = app.Clock }, new StoreEnvironment(app.Clock, app, app)));
        await new RemoteStoreTest(world, local, remote, client).RunAsync();
    }

    /// <summary>Since etcd 3.6, only root gets the status.</summary>
    private static void DenyStatus(object request)
    {
        if (request is Api.StatusRequest)
        {
            throw Api.EtcdErrors.PermissionDenied.ToException();
        }
    }

    /// <summary>Describes a result as JSON. The result is also read back, which must not change it.</summary>
    private async Task<string> DescribeAsync<T>(Func<Task<T>> call)
    {
        try
        {
            var json = JsonSerializer.Serialize(await call());
            var copy = JsonSerializer.Deserialize<T>(json);
            Expect("a result that was read from JSON", json, JsonSerializer.Serialize(copy));
            return json;
        }
        catch (Exception e) when (e is StoreException or ArgumentException or WatchCompactedException)
        {
            return $"{e.GetType().Name}: {e.Message}";
        }
    }

    private async Task RunAsync()
    {
        Func<Task>[] actions =
        [
            PutAsync, PutAsync, PutAsync, TxnAsync, TxnAsync, DeleteAsync, ReadAsync, ReadAsync, ReadHistoryAsync,
            WatchAsync, LeaseAsync, CompactAsync, ScanDuringWritesAsync, ReadHistoryDuringWritesAsync, WatchEventsAsync,
            SwapWithClientAsync, HoldLeaseAsync,
        ];
        foreach (var _ in _world.Repeat("call", _random.OneOf("calls", [10, 40])))
        {
            await _random.OneOf("call", actions)();
        }

        Expect("CurrentRevision", _local.CurrentRevision, _remote.CurrentRevision);
        Expect("CompactRevision", _local.CompactRevision, _remote.CompactRevision);
    }

    private async Task PutAsync()
    {
        var put = _schema.Draw<Api.PutRequest>().ToOp();
        await CompareAsync($"{put}", store => store.PutAsync(put));
    }

    private async Task DeleteAsync()
    {
        var delete = _schema.Draw<Api.DeleteRangeRequest>().ToOp();
        await CompareAsync($"{delete}", store => store.DeleteAsync(delete));
    }

    private async Task TxnAsync()
    {
        var request = _schema.Draw<Api.TxnRequest>();
        await CompareAsync(request.ToText(), store => store.TxnAsync(request.ToOp()));
    }

    private async Task ReadAsync()
    {
        var read = _schema.Draw<Api.RangeRequest>().ToOp();
        await CompareAsync($"{read}", store => store.GetAsync(read));
        var scanned = await CompareAsync("its scan", store => store.ScanAsync(read).ToListAsync().AsTask());
        if (read is { SortTarget: SortTarget.Key, CountOnly: false })
        {
            Expect("a scan", await DescribeAsync(async () => (await _local.GetAsync(read)).Kvs), scanned);
        }
    }

    /// <summary>A scan of several pages returns the keys of one revision, while the loop deletes them.</summary>
    private async Task ScanDuringWritesAsync()
    {
        var range = KeyRange.Prefix("scanned/");
        var count = 1 + _random.Below("keys", 30);

        // A large value at either end makes the pages small, so that a scan of etcd splits its range.
        var large = _random.OneOf("large value", [-1, -1, 0, 9]);

        // No key lies between keys that differ only by zeros at their end, so such a range can't be split.
        var areAdjacent = _random.Chance("adjacent keys", 20);
        PutOp[] puts =
        [
            .. Enumerable.Range(0, count).Select(n => new PutOp(
                $"scanned/{(areAdjacent ? new string('\0', n) : n)}", new string('v', n == large ? LargeBytes : 0))),
        ];
        await CompareAsync($"{puts.Length} puts", store => store.TxnAsync(new TxnOp([], puts, [])));
        var read = new RangeOp(range)
        {
            SortOrder = _random.OneOf("order", [SortOrder.None, SortOrder.Descend]),
            Limit = _random.OneOf("limit", [0, 6]),
        };
        var expected = await DescribeAsync(async () => (await _local.GetAsync(read)).Kvs);
        var scanned = await CompareAsync($"a scan of {read}", async store =>
        {
            List<KeyValue> pairs = [];
            await foreach (var pair in read == new RangeOp(range) ? store.ScanAsync(range) : store.ScanAsync(read))
            {
                pairs.Add(pair);
                await store.DeleteAsync(range);
            }

            return pairs;
        });
        Expect("a scan during writes", expected, scanned);
    }

    /// <summary>A history ends where it began to be read, and fails if the rest of it is compacted.</summary>
    private async Task ReadHistoryDuringWritesAsync()
    {
        var compacts = _random.Chance("compacts the history", 50);
        var read = await CompareAsync("a history during writes", async store =>
        {
            await store.CompactAsync((await store.PutAsync("versioned", "1")).Revision);
            await store.PutAsync("versioned", "2");
            List<string> values = [];
            await foreach (var change in store.GetHistoryAsync("versioned"))
            {
                values.Add($"{change.Kv.Value}");
                var later = await store.PutAsync("versioned", "later");
                await (compacts ? store.CompactAsync(later.Revision) : Task.CompletedTask);
            }

            return values;
        });
        var expected = await DescribeAsync<string[]>(() =>
            compacts ? throw new StoreException(StoreError.Compacted) : Task.FromResult<string[]>(["1", "2"]));
        Expect("a history during writes", expected, read);
    }

    private async Task WatchEventsAsync()
    {
        var pause = TimeSpan.FromSeconds(_random.Below("seconds before the writes", 2));
        await CompareAsync("a watch of single events", async store =>
        {
            var events = store.WatchAsync("event");
            await _world.Delay(pause);
            await store.PutAsync("event", "");
            await store.DeleteAsync("event");
            return await events.Take(2).ToListAsync();
        });
    }

    /// <summary>The client's methods for text have the results of the store's methods.</summary>
    private async Task SwapWithClientAsync()
    {
        var current = await _local.GetStringAsync("swapped");
        Expect("VigilClient.GetStringAsync", current, await _client.GetStringAsync("swapped"));
        var (expected, value) = (_random.OneOf("expected", [current, null, "other"]), $"{_local.CurrentRevision}");
        var isSwapped = await _local.CompareAndSwapAsync("swapped", expected, value);
        Expect("a swap by VigilClient", isSwapped, await _client.CompareAndSwapAsync("swapped", expected, value));

        // The remote store learns the current revision from its own calls only.
        await CompareAsync("the swapped key", static store => store.GetAsync("swapped"));
    }

    private async Task ReadHistoryAsync()
    {
        var key = _schema.Draw<Api.PutRequest>().Key.ToStore();
        await CompareAsync($"the history of {key.ToEscapedString()}", async store =>
        {
            var versions = await store.GetHistoryAsync(key).Select(static change => change.Kv).ToListAsync();

            // The library guide states this difference: no read can show that such a key has existed.
            while (versions is [.., { Version: 1 } created, { IsTombstone: true } deleted]
                && created.ModRevision == deleted.ModRevision)
            {
                versions.RemoveRange(versions.Count - 2, 2);
            }

            return versions;
        });
    }

    /// <summary>Starts a watch, then writes, and only then reads the watch.</summary>
    private async Task WatchAsync()
    {
        var options = StoreWatchOptions.For(KeyRange.All) with
        {
            StartRevision = _random.OneOf("start", [0, 1, _local.CurrentRevision]),
            Resync = _random.Chance("resync", 30),
            PrevKv = _random.Chance("previous", 50),
        };
        await CompareAsync($"{options}", async store =>
        {
            var responses = store.WatchAsync(options);
            await store.CompareAndSwapAsync("watched", await store.GetStringAsync("watched"), "again");
            var first = await responses.FirstAsync();
            return new StoreWatchResponse([.. first.Events.Take(1)], first.Snapshot);
        });
    }

    private async Task LeaseAsync() => await CompareAsync("a lease", async store =>
    {
        var id = (await store.GrantLeaseAsync(TimeSpan.FromHours(1))).Id;
        await store.PutAsync(new PutOp("leased", "") { Lease = id });
        var keys = new RangeOp("leased") { KeysOnly = true };
        var nested = (await store.TxnAsync(new TxnOp([], [new TxnOp([], [keys], [])], []))).Responses[0] as TxnResult;
        KeyValue?[] pairs =
        [
            (await store.GetAsync(keys)).Kvs[0], await store.ScanAsync(keys).FirstAsync(),
            (nested?.Responses[0] as RangeResult)?.Kvs[0],
        ];
        return new
        {
            KeysOnly = pairs.Select(pair => new { pair?.Value, HasLease = pair?.Lease == id }).ToList(),
            IsListed = (await store.ListLeasesAsync()).Contains(id),
            (await store.GetLeaseAsync(id))?.Keys,
            Renewed = await store.KeepLeaseAliveAsync(id).FirstAsync(),
            Revoked = await store.RevokeLeaseAsync(id),
            Late = await store.KeepLeaseAliveOnceAsync(id),
            Missing = await store.GetLeaseAsync(id),

            // Each store draws its own lease IDs, so later reads must not find them in history.
            Compacted = await store.CompactAsync(store.CurrentRevision),
        };
    });

    /// <summary>A held lease outlives its time to live, and ends when it is disposed or revoked.</summary>
    private async Task HoldLeaseAsync()
    {
        // The weak layer can delay a renewal by more than a second. The checks allow a sixth of this time.
        var timeToLive = TimeSpan.FromMinutes(1);
        var isRevoked = _random.Chance("revokes", 50);
        var expected = await CompareAsync("a held lease", store => HoldAsync(store, store.HoldLeaseAsync(timeToLive)));
        var actual = await DescribeAsync(() => HoldAsync(_remote, _client.HoldLeaseAsync(timeToLive)));
        Expect("a lease that VigilClient holds", expected, actual);

        async Task<bool[]> HoldAsync(VigilStore store, Task<LeaseHandle> holding)
        {
            await using var lease = await holding;
            await _world.Delay(2 * timeToLive);
            var wasKept = !lease.IsLost && await store.GetLeaseAsync(lease.Id) is not null;
            await (isRevoked ? store.RevokeLeaseAsync(lease.Id) : lease.DisposeAsync().AsTask());
            await _world.Delay(timeToLive / 2);
            return [wasKept, lease.IsLost, lease.LossCause is null, await store.GetLeaseAsync(lease.Id) is null];
        }
    }

    private async Task CompactAsync()
    {
        var revision = _schema.Draw<Api.CompactionRequest>().Revision;
        await CompareAsync($"a compaction at {revision}", async store =>
        {
            await store.DefragmentAsync();
            return await store.CompactAsync(revision);
        });
    }

    private async Task<string> CompareAsync<T>(string subject, Func<VigilStore, Task<T>> call)
    {
        _world.Log("program", subject);
        var expected = await DescribeAsync(() => call(_local));
        Expect($"{subject} on the server", expected, await DescribeAsync(() => call(_remote)));
        return expected;
    }

    private void Expect<T>(string subject, T expected, T actual)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
        {
            _world.Fail(Law.Compatible.Name, $"Expected {expected} for {subject}, but got {actual}.");
        }
    }
}
