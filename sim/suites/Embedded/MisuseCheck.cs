using Vigil.Core;
using Vigil.Embedded;
using Vigil.Replica;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using Vigil.Storage;

namespace Vigil.Sim.Suites;

/// <summary>Checks that mistakes of application code are rejected at once, and change nothing.</summary>
/// <param name="world">Receives the violations.</param>
/// <param name="store">The embedded store.</param>
/// <param name="app">The application. Its member has the store and the cluster that a host would inject.</param>
internal sealed class MisuseCheck(SimWorld world, VigilStore store, EmbeddedApp app)
{
    private static readonly PutOp Put = new("misuse", "");

    /// <summary>Makes every mistake once.</summary>
    public async Task RunAsync()
    {
        var revision = store.CurrentRevision;
        await ExpectAsync<ArgumentException>("an empty key", () => store.PutAsync("", ""));
        await ExpectAsync<ArgumentException>("a null operation", () => store.TxnAsync(new TxnOp([], new Op[1], [])));
        await ExpectAsync<ArgumentException>(
            "an empty range", () => store.WatchAsync(new KeyRange("b", "a")).FirstAsync().AsTask());
        var unnamed = StoreWatchOptions.For(KeyRange.All) with { CursorStore = new Client.MemoryCursorStore() };
        await ExpectAsync<ArgumentException>(
            "a cursor without a name", () => store.WatchAsync(unnamed).FirstAsync().AsTask());
        await ExpectAsync<ArgumentException>("a logged read", () => ProposeAsync(new WriteCommand(new RangeOp("a"))));
        await ExpectAsync<ArgumentException>("lease 0", () => ProposeAsync(new GrantLeaseCommand(0, 5)));
        await ExpectAsync<StoreException>("an endless lease", () => store.GrantLeaseAsync(TimeSpan.MaxValue));
        await ExpectAsync<StoreException>("a missing lease", () => store.PutAsync(Put with { Lease = -1 }));
        await ExpectAsync<StoreException>("a duplicate key", () => store.TxnAsync(new TxnOp([], [Put, Put], [])));
        await ExpectAsync<StoreException>(
            "a lease to ignore", () => store.PutAsync(Put with { Lease = 1, IgnoreLease = true }));
        await ExpectAsync<StoreException>(
            "a value to ignore", () => store.PutAsync(Put with { Value = "1", IgnoreValue = true }));
        await ExpectAsync<StoreException>(
            "an unknown order", () => store.GetAsync(new RangeOp("a") { SortOrder = (SortOrder)(-1) }));
        await ExpectAsync<ArgumentException>("an unknown target", () => PutIfAsync(new("a", (CompareTarget)(-1), 0)));
        await ExpectAsync<ArgumentException>(
            "a number for a value", () => PutIfAsync(new("a", CompareTarget.Value, 0) { Number = 1 }));
        await ExpectAsync<ArgumentException>(
            "a response without content", static () => Task.FromResult(new StoreWatchResponse([], snapshot: null)));
        await ExpectAsync<ArgumentException>("a read-only store in memory", () => Task.FromResult(
            StoreEngine.CreateInMemory(new() { ReadOnly = true }, new(app.Process.Clock, app.Process, app.Process))));
        await ExpectAsync<ArgumentException>("two retention options", static () => Task.FromResult(
            VigilStoreOptions.Checked(new() { RetainFor = TimeSpan.MaxValue, RetainRevisions = 1 })));
        await ExpectAsync<StorageException>("the directory of a cluster", OpenClusterDirectoryAsync);
        var lease = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        await ExpectAsync<StoreException>("a lease ID in use", () => ProposeAsync(new GrantLeaseCommand(lease.Id, 5)));
        await CheckCoreAsync(app.Member.Store);
        if (store.CurrentRevision != revision)
        {
            world.Fail(Law.InvariantHeld.Name, "A rejected request has changed the store.");
        }
    }

    private async Task CheckCoreAsync(WatchableStore core)
    {
        await ExpectAsync<StoreException>("an empty key", () => Task.FromResult(core.Range(new RangeOp("")).Value));
        if (app.IsDurable)
        {
            await ExpectAsync<InvalidOperationException>("a put without the WAL", () => Task.FromResult(core.Put(Put)));
        }

        using var stream = core.OpenStream();
        using var cancellation = new CancellationTokenSource();
        await using var responses = stream.ReadAllAsync(cancellation.Token).GetAsyncEnumerator();
        var first = responses.MoveNextAsync();
        await ExpectAsync<InvalidOperationException>("a second reader", () => stream.WaitToReadAsync(default).AsTask());
        stream.RequestProgress();
        stream.RequestProgress();
        await first;
        cancellation.Cancel();
        await ExpectAsync<OperationCanceledException>("a canceled reader", () => responses.MoveNextAsync().AsTask());
    }

    private async Task OpenClusterDirectoryAsync()
    {
        var cluster = new Founding("token", [new("a", ["http://a:2380"]), new("b", ["http://b:2380"])]);
        var identity = new StorageIdentity(cluster.ClusterId, cluster.IdOf(cluster.Founders[0]));
        var (hardState, snapshot) = cluster.Begin();
        var disk = new SimDisk(app.Process, new DiskImage("a"));
        var environment = new StoreEnvironment(app.Process.Clock, app.Process, app.Process)
        {
            Storage = new StorageOptions { FillBytes = 4096 },
        };
        (await LogOpener.CreateAsync(disk, identity, hardState, snapshot, environment.Storage)).Dispose();
        await StoreEngine.OpenAsync(disk, app.Options, environment, CancellationToken.None);
    }

    private Task<TxnResult> PutIfAsync(Compare condition) => store.TxnAsync(new TxnOp([condition], [Put], []));

    private async Task<object> ProposeAsync(StoreCommand command) =>
        (await app.Member.Cluster.ProposeAsync(command, CancellationToken.None)).As<object>().Value;

    private async Task ExpectAsync<TException>(string mistake, Func<Task> call)
        where TException : Exception
    {
        try
        {
            await call();
        }
        catch (TException)
        {
            return;
        }

        world.Fail(Law.InvariantHeld.Name, $"Expected {typeof(TException).Name} for {mistake}.");
    }
}
