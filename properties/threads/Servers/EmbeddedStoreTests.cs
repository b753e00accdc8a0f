using Vigil.Core;
using Vigil.Embedded;
using Vigil.Properties.Threads.Stores;
using Vigil.Seams.Hosting;
using Vigil.Server.Node;
using Vigil.Server.Node.Waiting;
using Vigil.Storage;
using Vigil.Tests.Support;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Servers;

/// <summary>The embedded store is linearizable.</summary>
[Trait("Category", "Long")]
public sealed class EmbeddedStoreTests
{
    private static readonly VigilStoreOptions Options = new() { Limits = SmallStore.Options };

    [Simulated(Executions = 500)]
    [Covers(typeof(VigilStore), typeof(StoreEngine))]
    public Task A_store_in_memory_is_linearizable() => Declare(OpenInMemory).CheckAsync();

    [Simulated(Executions = 200)]
    [Trait("Size", "Large")]
    [Covers(typeof(ClusterNode), typeof(Proposals), typeof(BootUniqueIds), typeof(ValueFiles), typeof(FileDisk))]
    public Task A_store_on_disk_behaves_like_a_store_in_memory() =>
        Declare(OpenOnDisk).WithModel(OpenInMemory).CheckAsync();

    private static ConcurrentTest<OpenStore> Declare(Func<OpenStore> create) => Concurrently.Test(create)
        .Operation(Keys, Values, (open, key, value) => open.Store.PutAsync(key, value))
        .Operation(Keys, Values, (open, key, value) => open.Store.CompareAndSwapAsync(key, "x", value))
        .Operation(Keys, (open, key) => open.Store.DeleteAsync(KeyRange.Exact(key)))
        .Operation(Revisions, (open, at) => open.Store.GetAsync(new RangeOp(KeyRange.All) { Revision = at }))
        .Operation(Gen.Choose(2, 4), (open, revision) => open.Store.CompactAsync(revision));

    private static OpenStore OpenInMemory() => new(VigilStore.CreateInMemory(Options), Folder: null);

    /// <summary>Opens a store that takes a snapshot after every two entries.</summary>
    private static OpenStore OpenOnDisk()
    {
        var folder = new TemporaryFolder();
        var environment = new StoreEnvironment(TimeProvider.System, new OsEntropy(), new PoolSpawner())
        {
            Node = new NodeOptions { SnapshotAfterEntries = 2, KeepEntries = 1 },
        };
        var engine = StoreEngine.OpenAsync(new FileDisk(folder.Path), Options, environment, default).Result;
        return new OpenStore(new VigilStore(engine), folder);
    }

    private sealed record OpenStore(VigilStore Store, TemporaryFolder? Folder) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Store.DisposeAsync();
            Folder?.Dispose();
        }
    }
}
