using Vigil.Client;
using Vigil.Core;
using Vigil.Seams;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>Tests watches on etcd whose positions have advanced only by progress when the server is replaced.</summary>
/// <remarks>
/// The new store has the same cluster ID and every key that the watches have seen. It passes their positions before
/// they reach it, so only its watched keys can reveal the reset.
/// </remarks>
internal sealed class QuietResetTest(SimWorld world, WorkloadRandom random)
{
    private const string Watched = "watched/";

    private static readonly TimeSpan ProgressTime = TimeSpan.FromSeconds(25);
    private static readonly string[] Keys = [$"{Watched}a", $"{Watched}b"];

    /// <summary>Runs one execution.</summary>
    public static Task RunAsync(SimWorld world) =>
        new QuietResetTest(world, new WorkloadRandom(world.Scheduler.Choices)).RunAsync();

    private async Task RunAsync()
    {
        var watches = random.OneOf("watches", [Weakness.None, Weakness.Watches]);
        _ = new WeakEtcd(world, world.Network, Weakness.NoHistory | watches);
        var cluster = SimCluster.Start(world, new(), static plan => plan with { Store = new(), Limits = new() });
        var server = cluster.InMemory ?? throw Invariant.Unreachable("The default options have no members.");
        var options = new VigilClientOptions { MergeWatches = random.Chance("merges", 50) };
        var client = new VigilClient(
            [world.Network.Connect(world.Test, server.Name)], options, world.Clock, world.Test, world.Test);
        var views = world.Repeat("view", 1 + random.Below("views", 3)).Select(_ => new View(world, client)).ToList();

        ChangeWatched(server.Store);
        await StartAsync(views, percent: 100);
        ChangeWatched(server.Store);
        var backup = new WatchableStore(server.Store.ReadSnapshot().Value);
        var passed = WriteOthers(server.Store, 8);
        await world.Delay(ProgressTime);

        // The watches can now join a shared watch that knows nothing about their quiet revisions.
        await StopAsync(views, percent: 40);
        await StartAsync([new View(world, client)], percent: 50);
        await StartAsync(views, percent: 60);

        var isReset = random.Chance("resets", 70);
        var store = isReset ? backup : server.Store;
        server.Kill(isSilent: false);
        var firstDelete = ChangeWatched(store);
        WriteOthers(store, 10);
        if (random.Chance("compacts", 40))
        {
            // After a reset, a later compaction could discard the only evidence: the positions, or a deleted key.
            _ = store.Compact(isReset ? firstDelete - 1 ?? passed : passed + 1).Value;
        }

        server.Restore(new WatchableStore(store.ReadSnapshot().Value));
        server.Start();
        world.Log(server.Name, $"{TraceLine.Fault}restarts with {(isReset ? "an earlier" : "the same")} store");
        await StartAsync(views, percent: 100);
        await world.Delay(ProgressTime);
        Check(views, store, isReset);
    }

    private void Check(List<View> views, WatchableStore store, bool isReset)
    {
        var pairs = store.Range(new RangeOp(KeyRange.Prefix(Watched))).Value.Kvs;
        var expected = string.Join(' ', pairs.Select(static kv => $"{kv.Key}={kv.Value}"));
        foreach (var view in views)
        {
            if (view.ToString() != expected)
            {
                world.Fail(FreshnessTest.Fresh, $"a watch has [{view}] instead of [{expected}], and reports no reset");
            }

            world.Check(isReset || view.Snapshots == 1, "A watch starts again, although nothing was lost.");
            world.Reach(FreshnessTest.CaughtUp);
        }
    }

    /// <returns>The revision of the first deletion; null if no key was deleted.</returns>
    private long? ChangeWatched(WatchableStore store)
    {
        long? firstDelete = null;
        foreach (var index in world.Repeat("change", random.Below("changes", 3)))
        {
            var key = random.OneOf("key", Keys);
            if (!random.Chance("deletes", 30))
            {
                _ = store.Put(new PutOp(key, $"{store.CurrentRevision}.{index}")).Value;
            }
            else if (store.DeleteRange(new DeleteRangeOp(key)).Value is { Deleted: > 0 } deletion)
            {
                firstDelete ??= deletion.Revision;
            }
        }

        return firstDelete;
    }

    private static long WriteOthers(WatchableStore store, int count)
    {
        for (var i = 0; i < count; i++)
        {
            _ = store.Put(new PutOp("other", "")).Value;
        }

        return store.CurrentRevision;
    }

    private Task StopAsync(List<View> views, int percent) =>
        Task.WhenAll(views.Where(_ => random.Chance("stops", percent)).Select(static view => view.StopAsync()));

    private Task StartAsync(List<View> views, int percent)
    {
        views.FindAll(_ => random.Includes("starts", percent)).ForEach(static view => view.Start());
        return world.Delay(ProgressTime);
    }

    /// <summary>The watched keys, which a watch with a saved position keeps current.</summary>
    private sealed class View(SimWorld world, VigilClient client) : IWatchCursorStore
    {
        private readonly SortedDictionary<string, string> _contents = new(StringComparer.Ordinal);
        private (CancellationTokenSource Stop, Task Task)? _running;
        private string? _position;

        public int Snapshots { get; private set; }

        public void Start()
        {
            if (_running is null)
            {
                var stop = new CancellationTokenSource();
                _running = (stop, world.Test.Spawn("view", () => FollowAsync(stop.Token)));
            }
        }

        public async Task StopAsync()
        {
            if (_running is var (stop, task))
            {
                stop.Cancel();
                await task;
                _running = null;
            }
        }

        public ValueTask<WatchPosition?> LoadAsync(string name, CancellationToken cancellationToken) =>
            new(_position is null ? null : WatchPosition.Parse(_position));

        public ValueTask SaveAsync(string name, WatchPosition position, CancellationToken cancellationToken)
        {
            _position = position.ToString();
            return ValueTask.CompletedTask;
        }

        public override string ToString() => string.Join(' ', _contents.Select(static kv => $"{kv.Key}={kv.Value}"));

        private async Task FollowAsync(CancellationToken stop)
        {
            var options = ClientWatchOptions.For(KeySelector.Prefix(Watched)) with
            {
                SnapshotFirst = true,
                Resync = true,
                CursorStore = this,
                CursorName = "view",
            };
            try
            {
                await foreach (var response in client.WatchAsync(options, stop))
                {
                    Apply(response);
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // The next start continues from the saved position.
            }
        }

        private void Apply(Api.WatchResponse response)
        {
            if (response.Snapshot is not null)
            {
                Snapshots++;
                _contents.Clear();
            }

            foreach (var pair in response.Snapshot?.Kvs ?? response.Events.Select(static change => change.Kv))
            {
                _contents.Remove(pair.Key.ToStringUtf8());
                if (pair.Version > 0)
                {
                    _contents.Add(pair.Key.ToStringUtf8(), pair.Value.ToStringUtf8());
                }
            }
        }
    }
}
