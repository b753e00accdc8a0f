using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A store that fills its memory or its disk reopens, reads, deletes, compacts, and writes again.</summary>
internal sealed class FullStoreTest
{
    private const int Unit = MachineLimits.Unit;

    private readonly SimWorld _world;
    private readonly WorkloadRandom _random;
    private readonly LongLivedStore _store;
    private readonly MachineLimits _limits;
    private int _puts;

    public FullStoreTest(SimWorld world)
    {
        (_world, _random) = (world, new WorkloadRandom(world.Scheduler.Choices));
        var embedding = _random.Chance("in memory", 10) ? Embedding.InMemory : Embedding.Durable;
        _store = new LongLivedStore(world, _random, embedding);
        var bytes = _random.OneOf("limit", [16, 30, 60]) * Unit;
        App.Limits = _limits = !App.IsDurable || _random.Chance("little memory", 25)
            ? MachineLimits.Large with { HeapBytes = bytes / 2 }
            : MachineLimits.Large with { DiskBytes = bytes };
        SetCapacity(_limits.DiskBytes);
    }

    private EmbeddedApp App => _store.App;

    /// <summary>The least memory that the store takes. The simulation can't measure the heap.</summary>
    private long MemoryBytes => IndexBytes + App.Member.Store.Segments.CountBytes().InMemory;

    /// <summary>Each retained revision has at least one version, and each key too. A version takes 70 bytes.</summary>
    private long IndexBytes => 70 * Math.Max(App.Stats.Keys, App.Stats.Revision - App.Stats.CompactRevision);

    /// <summary>Runs one execution.</summary>
    public async Task RunAsync()
    {
        Func<Task>[] actions =
        [
            () => _store.RunAsync(FillAsync),
            () => _store.RunAsync(DeleteSomeAsync),
            () => _store.RunAsync(store => _store.BackUpAsync(() => CompactAsync(store))),
            ShareDiskAsync,
        ];
        await (_limits.DiskBytes == 60 * Unit && _random.Chance("has leases", 30) ? LeaseAsync() : Task.CompletedTask);
        await _store.RunAsync(FillAsync);
        foreach (var _ in _world.Repeat("run", _random.Below("runs", 4)))
        {
            await _random.OneOf("action", actions)();
        }

        await _store.RunAsync(async store =>
        {
            await _store.DeleteAsync(store, "k");
            Require(MemoryBytes <= _limits.HeapBytes, $"Deleting all keys takes {MemoryBytes} bytes of memory.");
            await (_random.Chance("recovers at once", 50) ? RecoverAsync(store) : Task.CompletedTask);
        });
        await _store.RunAsync(RecoverAsync);
    }

    private static Task CompactAsync(VigilStore store) =>
        store.CompactRevision < store.CurrentRevision ? store.CompactAsync(store.CurrentRevision) : Task.CompletedTask;

    private static async Task<bool> IsHealthyAsync(VigilStore store) =>
        await InterferenceTest.FailureOfAsync(store.Backend.ProbeAsync(CancellationToken.None)) is null;

    private async Task FillAsync(VigilStore store)
    {
        var keys = _random.OneOf("keys", [int.MaxValue, 3]);
        var keyBytes = _random.OneOf("key bytes", [0, 200]);
        var valueBytes = _random.OneOf("value bytes", [2000, 300, 0]);
        var writers = _random.OneOf<int>("writers", valueBytes == 0 ? [40] : [1, 8, 40]);
        _world.Log(EmbeddedApp.Name, $"puts values of {valueBytes} bytes, {writers} at a time");
        while (true)
        {
            var fits = await Task.WhenAll(Enumerable.Range(0, writers).Select(_ => PutAsync()));
            var indexBytes = App.IsDurable ? IndexBytes : MemoryBytes;
            Require(indexBytes <= _limits.HeapBytes, $"The store needs {indexBytes} bytes of memory.");

            // The writes in progress also take memory, so only a write that is alone shows that the store is full.
            if (fits.Contains(false) && !await PutAsync())
            {
                break;
            }

            await _world.Delay(TimeSpan.FromMilliseconds(1));
        }

        Require(!await IsHealthyAsync(store) || await PutAsync(), "A full store counts as healthy.");
        var isUsed = App.Disk.UsedBytes > _limits.DiskBytes / 4 || App.Stats.SizeBytes > _limits.HeapBytes / 5;
        Require(isUsed, $"A put is rejected with only {App.Stats.SizeBytes} bytes of data.");

        Task<bool> PutAsync() =>
            _store.TryPutAsync(store, $"k{++_puts % 3}/{_puts % keys}".PadRight(keyBytes), valueBytes);
    }

    private async Task DeleteSomeAsync(VigilStore store)
    {
        await _store.DeleteAsync(store, $"k{_random.Below("prefix", 3)}");
        await CompactAsync(store);
    }

    /// <summary>Another program takes the last free byte, while the store is open or closed.</summary>
    private async Task ShareDiskAsync()
    {
        // A process that has seen free space has restored its reserve.
        await _store.RunAsync(static _ => Task.CompletedTask);
        var isOpen = _random.Chance("while open", 50);
        SetCapacity(isOpen ? _limits.DiskBytes : App.Disk.UsedBytes);
        await _store.RunAsync(async store =>
        {
            if (isOpen)
            {
                SetCapacity(App.Disk.UsedBytes);
            }

            await _store.TryPutAsync(store, "k", 300);
            await DeleteSomeAsync(store);
        });
        SetCapacity(_limits.DiskBytes);
    }

    /// <summary>A store with many leases opens on a full disk, also if they have expired.</summary>
    private async Task LeaseAsync()
    {
        var (leases, ttl) = (_random.OneOf("leases", [250, 100]), TimeSpan.FromSeconds(_random.OneOf("TTL", [999, 9])));
        await _store.RunAsync(async store =>
        {
            for (var granted = 0; granted < leases; granted += 25)
            {
                await Task.WhenAll(Enumerable.Range(0, 25).Select(_ => store.GrantLeaseAsync(ttl)));
            }
        });
        await _store.RunAsync(static _ => Task.CompletedTask);
        SetCapacity(App.Disk.UsedBytes);
        await _world.Delay(TimeSpan.FromSeconds(10));
        await _store.RunAsync(static _ => Task.CompletedTask);
        await _store.RunAsync(static _ => Task.CompletedTask);
        SetCapacity(_limits.DiskBytes);
        await _store.RunAsync(static async store =>
            await Task.WhenAll((await store.ListLeasesAsync()).Select(lease => store.RevokeLeaseAsync(lease))));
    }

    private async Task RecoverAsync(VigilStore store)
    {
        await CompactAsync(store);
        await (_random.Chance("defragments", 20) ? store.DefragmentAsync() : Task.CompletedTask);
        Require(await _store.TryPutAsync(store, "k", 100), "A put is rejected after all keys were compacted.");
        Require(await IsHealthyAsync(store), "The health check fails after all keys were compacted.");
    }

    private void SetCapacity(long bytes)
    {
        _world.Log("disk", $"has {bytes} bytes for the store");
        App.Disk.Faults = new DiskFaults { CapacityBytes = bytes };
    }

    private void Require(bool condition, string message)
    {
        if (!condition)
        {
            _world.Fail(LongLivedStore.Reopens, $"{message} {_limits}");
        }
    }
}
