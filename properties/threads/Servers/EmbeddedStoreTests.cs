using System.Buffers;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Embedded.Hosting;
using Vigil.Properties.Threads.Stores;
using Vigil.Replica;
using Vigil.Seams.Hosting;
using Vigil.Storage;
using Vigil.Tests.Support;
using static Vigil.Properties.Threads.Inputs;

namespace Vigil.Properties.Threads.Servers;

/// <summary>The embedded store is linearizable.</summary>
[SharesWorker]
public sealed class EmbeddedStoreTests
{
    /// <summary>The store draws only odd IDs.</summary>
    private const long Lease = 2;

    private static readonly VigilStoreOptions Options = new() { Limits = SmallStore.Options };

    private static readonly Growth LargeWrite = new(Items: 1, KeyBytes: 1, ValueBytes: 300 << 20);

    [Simulated(Executions = 150)]
    public Task A_store_in_memory_is_linearizable() => Declare(OpenInMemory)
        .Operation(open => open.Store.CompareAndSwapAsync("b", expectedModRevision: 0, "y"))
        .Operation(open => open.Store.TxnAsync(SmallStore.Swap("x", "y")))
        .Operation(open => open.Store.GetStringAsync("a"))
        .CheckAsync();

    [Simulated(Executions = 40)]
    public Task Scans_and_histories_are_linearizable() => Concurrently.Test(OpenInMemory)
        .Operation(open => open.Store.PutAsync("a"u8.ToArray(), new ArraySegment<byte>([1])), "Put")
        .Operation(open => open.Store.PutAsync(new ArraySegment<byte>([1]), new ArraySegment<byte>([1])), "PutOther")
        .Operation(open => open.Store.ScanAsync(KeyRange.All).ToListAsync(), "Scan")
        .Operation(open => open.Store.GetHistoryAsync("a").Select(change => change.Kv).ToListAsync(), "History")
        .CheckAsync();

    [Simulated(Executions = 5)]
    public Task Threads_can_share_a_JSON_converter() => Concurrently.Test(() => new BytesJsonConverter())
        .Operation(Keys, (converter, key) => CopyThroughJson(converter, key), "Copy")
        .CheckAsync();

    [Simulated(Executions = 5)]
    public Task Threads_can_convert_results_to_JSON() => Concurrently.Test(() => CopyThroughJson(new CompactResult(1)))
        .Operation(result => CopyThroughJson(result), "Copy")
        .WithoutValues()
        .CheckAsync();

    [Simulated(Executions = 100)]
    public Task Leases_are_linearizable() => Concurrently.Test(CreateWithLease)
        .Operation(store => store.GrantLeaseAsync(TimeSpan.FromHours(1)))
        .Operation(store => store.RevokeLeaseAsync(Lease))
        .Operation(store => store.PutAsync(new PutOp("a", "x") { Lease = Lease }))
        .Operation(async store => (await store.GetLeaseAsync(Lease))?.Keys, "GetLease")
        .Operation(store => store.KeepLeaseAliveAsync(Lease).FirstAsync())
        .Operation(store => store.KeepLeaseAliveOnceAsync(Lease))
        .Operation(store => store.ListLeasesAsync())
        .Finally(store => store.GetAsync(KeyRange.All))
        .CheckAsync();

    [Simulated(Executions = 20)]
    public Task Threads_can_hold_leases_and_enable_telemetry() => Concurrently.Test(CreateWithLease)
        .Operation(HoldAndReleaseAsync, "Hold")
        .Operation(store => store.EnableTelemetry(NullLoggerFactory.Instance, null))
        .Operation(store => store.Log(static logger => logger.IsEnabled(LogLevel.Error)), "Log")
        .Operation(store => store.Backend.ProbeAsync(CancellationToken.None), "Probe")
        .Operation(store => store.PutAsync("a", "x"))
        .Finally(store => store.DisposeAsync().AsTask())
        .WithMaxCalls(before: 1, perThread: 1, after: 0)
        .CheckAsync();

    /// <summary>A watch that is behind must not undo what a reload has read.</summary>
    [Simulated(Executions = 40)]
    public Task A_reload_of_the_configuration_has_the_earlier_writes() => Concurrently.Test(() => new Settings())
        .Operation(Keys, (settings, key) => settings.WriteAndReloadAsync(key), "Reload")
        .WithoutValues()
        .WithMaxCalls(before: 1, perThread: 1, after: 0)
        .CheckAsync();

    [Simulated(Executions = 70)]
    public Task A_call_during_disposal_completes_or_is_rejected() => Concurrently.Test(CreateWithLease)
        .Operation(store => store.Dispose())
        .Operation(store => store.PutAsync("a"u8.ToArray().AsMemory(), "x"u8.ToArray().AsMemory()), "Put").OnThread(1)
        .Operation(store => store.GetAsync(KeyRange.All)).OnThread(1)
        .Operation(store => store.GrantLeaseAsync(TimeSpan.FromHours(1))).OnThread(1)
        .Operation(store => store.KeepLeaseAliveAsync(Lease).LastAsync()).OnThread(1)
        .Operation(store => store.CompactRevision).OnThread(1)
        .WithMaxCalls(before: 1, perThread: 2, after: 1)
        .CheckAsync();

    /// <summary>The heap has room for small values only, and every put triggers retention.</summary>
    [Simulated(Executions = 60)]
    public Task A_full_store_rejects_only_what_does_not_fit() => Concurrently.Test(CreateNearlyFull)
        .Operation(store => store.PutAsync("a", "x"))
        .Operation(store => store.PutAsync("a", new byte[20_000]), "PutLarge")
        .Operation(store => store.DefragmentAsync())
        .Operation(store => store.BackupAsync("unused", new CancellationToken(canceled: true)), "Backup")
        .Finally(store => store.GetStringAsync("a"))
        .WithMaxCalls(before: 0, perThread: 2, after: 0)
        .CheckAsync();

    [Simulated(Executions = 40)]
    public Task Releasing_buffers_loses_no_event() => Concurrently.Test(() => new BufferedStore())
        .Operation(Keys, (buffered, key) => buffered.Store.PutAsync(key, "x"))
        .Operation(buffered => buffered.Release.CheckIdle())
        .Operation(buffered => buffered.ReleaseAtOnce())
        .Finally(buffered => buffered.ReadEvents())
        .WithMaxCalls(before: 2, perThread: 2, after: 0)
        .CheckAsync();

    /// <summary>The disk has room for one of the writes, but not for two.</summary>
    [Simulated(Executions = 30)]
    public Task Reservations_of_disk_space_are_linearizable() => Concurrently.Test(CreateDiskCapacity)
        .Operation(disk => disk.TryReserve(LargeWrite) is null, "TryReserve")
        .Operation(disk => disk.Release(LargeWrite))
        .WithMaxCalls(before: 1, perThread: 2, after: 1)
        .CheckAsync();

    [Simulated(Executions = 40)]
    [Trait("Category", "Slow")]
    [Trait("Category", "Linux")]
    [Trait("Size", "Large")]
    public Task A_write_to_disk_during_disposal_completes_or_is_rejected() => Concurrently.Test(OpenOnDisk)
        .Operation(open => open.Store.PutAsync("a", "x"))
        .Operation(open => open.Store.DisposeAsync())
        .WithModel(OpenInMemory)
        .WithMaxCalls(before: 0, perThread: 1, after: 1)
        .CheckAsync();

    [Simulated(Executions = 200)]
    [Trait("Category", "Long")]
    [Trait("Size", "Large")]
    public Task A_store_on_disk_behaves_like_a_store_in_memory() =>
        Declare(OpenOnDisk).WithModel(OpenInMemory).CheckAsync();

    private static ConcurrentTest<OpenStore> Declare(Func<OpenStore> create) => Concurrently.Test(create)
        .Operation(Keys, Values, (open, key, value) => open.Store.PutAsync(key, value))
        .Operation(Values, (open, value) => open.Store.CompareAndSwapAsync("a", "x", value))
        .Operation(Keys, (open, key) => open.Store.DeleteAsync(KeyRange.Exact(key)))
        .Operation(Revisions, (open, at) => open.Store.GetAsync(new RangeOp(KeyRange.All) { Revision = at }))
        .Operation(Gen.Choose(2, 4), (open, revision) => open.Store.CompactAsync(revision))
        .Finally(open => open.Store.GetAsync(KeyRange.All));

    private static OpResult CopyThroughJson(OpResult result) =>
        JsonSerializer.Deserialize<OpResult>(JsonSerializer.Serialize(result))!;

    private static Bytes CopyThroughJson(BytesJsonConverter converter, Bytes key)
    {
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json))
        {
            writer.WriteStartObject();
            converter.WriteAsPropertyName(writer, key, options: null!);
            converter.Write(writer, key, options: null!);
        }

        var reader = new Utf8JsonReader(json.WrittenSpan);
        Assert.True(reader.Read() && reader.Read());
        return converter.ReadAsPropertyName(ref reader, typeof(Bytes), options: null!);
    }

    private static OpenStore OpenInMemory() => new(WithKey(VigilStore.CreateInMemory(Options)), Folder: null);

    private static VigilStore WithKey(VigilStore store)
    {
        store.PutAsync("a", "x").Wait();
        return store;
    }

    private static VigilStore CreateNearlyFull()
    {
        var environment = new StoreEnvironment(TimeProvider.System, new ConstantEntropy(), new PoolSpawner())
        {
            Heap = new(new(20_000)),
            Node = new NodeOptions { SnapshotAfterBytes = 1 },
        };
        return new VigilStore(StoreEngine.CreateInMemory(Options with { RetainRevisions = 1 }, environment));
    }

    /// <summary>Measuring the disk uses no file.</summary>
    private static DiskCapacity CreateDiskCapacity() => new(
        new WatchableStore(),
        new DiskSpace(disk: null!, atomicWriter: null!, new StorageOptions(), static () => (1 << 30, 1 << 30)));

    private static async Task<(bool, bool)> HoldAndReleaseAsync(VigilStore store)
    {
        var lease = await store.HoldLeaseAsync(TimeSpan.FromDays(1));
        var wasLost = lease.IsLost;
        await lease.DisposeAsync();
        return (wasLost, await store.GetLeaseAsync(lease.Id) is null);
    }

    private static VigilStore CreateWithLease()
    {
        var environment = new StoreEnvironment(TimeProvider.System, new ConstantEntropy(), new PoolSpawner());
        var engine = StoreEngine.CreateInMemory(Options, environment);
        engine.WriteAsync<LeaseGrantResult>(new GrantLeaseCommand(Lease, 1_000_000), default).Wait();
        return new VigilStore(engine);
    }

    /// <summary>Opens a store that takes a snapshot after every two entries.</summary>
    private static OpenStore OpenOnDisk()
    {
        var folder = new TemporaryFolder();
        var environment = new StoreEnvironment(TimeProvider.System, new OsEntropy(), new PoolSpawner())
        {
            Node = new NodeOptions { SnapshotAfterEntries = 2, KeepEntries = 1 },
        };
        var engine = StoreEngine.OpenAsync(new FileDisk(folder.Path), Options, environment, default).Result;
        return new OpenStore(WithKey(new VigilStore(engine)), folder);
    }

    private sealed record OpenStore(VigilStore Store, TemporaryFolder? Folder) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Store.DisposeAsync();
            Folder?.Dispose();
        }
    }

    /// <summary>A store with a watcher whose events stay in its buffer.</summary>
    private sealed class BufferedStore : IDisposable
    {
        private readonly StoreEngine _engine = StoreEngine.CreateInMemory(
            new(), new StoreEnvironment(TimeProvider.System, new ConstantEntropy(), new PoolSpawner()));

        private readonly WatchStream _stream;

        public BufferedStore()
        {
            Store = new VigilStore(_engine);
            Release = new BufferRelease(_engine.Member, node: null, TimeProvider.System, smallLogBytes: 0);
            _stream = _engine.Store.OpenStream();
            _stream.Create(new WatchOptions { Range = KeyRange.All });
            Release.CheckIdle();
        }

        public VigilStore Store { get; }

        public BufferRelease Release { get; }

        public void ReleaseAtOnce() => _engine.Member.Budget.ReleaseBuffers!();

        public List<KeyValue> ReadEvents()
        {
            List<KeyValue> pairs = [];
            while (_stream.TryRead(out var response))
            {
                pairs.AddRange(response.Events.ToArray().Select(static change => change.Kv));
            }

            return pairs;
        }

        public void Dispose()
        {
            _stream.Dispose();
            Release.Dispose();
            Store.Dispose();
        }
    }

    private sealed class Settings : IDisposable
    {
        private readonly VigilStore _store = VigilStore.CreateInMemory(Options);
        private readonly StoreConfigurationProvider _provider;

        public Settings() => _provider = new StoreConfigurationProvider(_store, prefix: "");

        public async Task WriteAndReloadAsync(Bytes key)
        {
            await _store.PutAsync(key, "x");
            _provider.Load();
            Assert.True(_provider.TryGet($"{key}", out _));
        }

        public void Dispose()
        {
            _provider.Dispose();
            _store.Dispose();
        }
    }
}
