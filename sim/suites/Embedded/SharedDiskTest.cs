using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Another program takes the free space at any step, while the store writes its WAL or a snapshot. The store still
/// reads, deletes, compacts and reopens, and it writes again when the space is back.
/// </summary>
internal sealed class SharedDiskTest
{
    private const int Unit = MachineLimits.Unit;

    private readonly SimWorld _world;
    private readonly WorkloadRandom _random;
    private readonly LongLivedStore _store;
    private int _puts;

    public SharedDiskTest(SimWorld world)
    {
        (_world, _random) = (world, new WorkloadRandom(world.Scheduler.Choices));
        _store = new LongLivedStore(world, _random, Embedding.Durable, _random.OneOf("fill", [1, 3]) * Unit);
        App.Limits = MachineLimits.Large with { DiskBytes = 256 * Unit };
        App.Options = _random.Chance("retention", 30) ? new() { RetainFor = TimeSpan.FromSeconds(1) } : new();
    }

    private EmbeddedApp App => _store.App;

    /// <summary>Runs one execution.</summary>
    public async Task RunAsync()
    {
        await _store.RunAsync(async store =>
        {
            // The WAL segments grow with the data, and only large segments have prefilled zeros to give back.
            for (var rounds = _random.OneOf("rounds before the theft", [1, 20]); rounds > 0; rounds--)
            {
                await PutAsync(store);
            }

            var theft = _world.Test.Spawn("another program", TakeSpaceAsync);
            Func<VigilStore, Task>[] actions = [PutAsync, PutAsync, DeleteAsync, DefragmentAsync];
            while (!theft.IsCompleted)
            {
                await _random.OneOf("action", actions)(store);
            }

            await PutAsync(store);
        });
        await _store.RunAsync(DeleteAsync);
        SetCapacity(App.Limits.DiskBytes);
        await _store.RunAsync(async store =>
        {
            if (!await _store.TryPutAsync(store, "k", 100))
            {
                _world.Fail(LongLivedStore.Reopens, "A put is rejected after the other program has freed its space.");
            }
        });
    }

    private static async Task DefragmentAsync(VigilStore store)
    {
        try
        {
            await store.DefragmentAsync();
        }
        catch (StoreException e) when (e.Error == StoreError.NoSpace)
        {
            // A defragmentation copies data, so a full disk can reject it.
        }
    }

    private async Task TakeSpaceAsync()
    {
        await _world.Delay(TimeSpan.FromMilliseconds(_random.Below("milliseconds before the theft", 4)));
        await ReaderPauses.YieldAsync(_random.Below("steps before the theft", 80));
        SetCapacity(App.Disk.UsedBytes + _random.OneOf("bytes left", [0, Unit / 2]));
    }

    private async Task PutAsync(VigilStore store)
    {
        var valueBytes = _random.OneOf("value bytes", [300, 2000]);
        for (var left = 1 + _random.Below("puts", 6); left > 0; left--)
        {
            await _store.TryPutAsync(store, $"k{++_puts % 3}/{_puts}", valueBytes);
        }

        await _world.Delay(TimeSpan.FromMilliseconds(1));
    }

    private async Task DeleteAsync(VigilStore store)
    {
        await _store.DeleteAsync(store, $"k{_random.Below("prefix", 3)}");
        if (App.Options.RetainFor is null && store.CompactRevision < store.CurrentRevision)
        {
            await store.CompactAsync(store.CurrentRevision);
        }
    }

    private void SetCapacity(long bytes)
    {
        _world.Log("disk", $"has {bytes} bytes for the store");
        App.Disk.Faults = new DiskFaults { CapacityBytes = bytes };
    }
}
