using System.Globalization;
using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Coyote;
using Vigil.Sim.Strategies;
using Vigil.Sim.Testing;
using Vigil.Storage;
using Xunit;

namespace Vigil.Tests.Sim.Testing;

/// <summary>A service that contains a <see cref="VigilStore"/> can be tested in fast mode.</summary>
public sealed class StoreTests
{
    private const string Overlapped = "Another task ran during the call.";

    private static readonly SimulationOptions Options = new() { Executions = 100, ShrinkExecutionsMax = 0 };
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>A call of each asynchronous method, on a store with the key <c>k</c> and a lease.</summary>
    private static readonly Dictionary<string, Func<VigilStore, long, Task>> Calls = new()
    {
        [nameof(VigilStore.BackupAsync)] = (store, _) => store.BackupAsync("backup"),
        [nameof(VigilStore.CompactAsync)] = (store, _) => store.CompactAsync(2),
        [nameof(VigilStore.CompareAndSwapAsync)] = (store, _) => store.CompareAndSwapAsync("k", "v", "w"),
        [nameof(VigilStore.DefragmentAsync)] = (store, _) => store.DefragmentAsync(),
        [nameof(VigilStore.DeleteAsync)] = (store, _) => store.DeleteAsync("k"),
        [nameof(VigilStore.GetAsync)] = (store, _) => store.GetAsync("k"),
        [nameof(VigilStore.GetHistoryAsync)] = (store, _) => store.GetHistoryAsync("k").FirstAsync().AsTask(),
        [nameof(VigilStore.GetLeaseAsync)] = (store, lease) => store.GetLeaseAsync(lease),
        [nameof(VigilStore.GetStringAsync)] = (store, _) => store.GetStringAsync("k"),
        [nameof(VigilStore.GrantLeaseAsync)] = (store, _) => store.GrantLeaseAsync(Second),
        [nameof(VigilStore.HoldLeaseAsync)] = (store, _) => store.HoldLeaseAsync(Second),
        [nameof(VigilStore.KeepLeaseAliveAsync)] = (store, id) => store.KeepLeaseAliveAsync(id).FirstAsync().AsTask(),
        [nameof(VigilStore.KeepLeaseAliveOnceAsync)] = (store, lease) => store.KeepLeaseAliveOnceAsync(lease),
        [nameof(VigilStore.ListLeasesAsync)] = (store, _) => store.ListLeasesAsync(),
        [nameof(VigilStore.PutAsync)] = (store, _) => store.PutAsync("k", "w"),
        [nameof(VigilStore.RevokeLeaseAsync)] = (store, lease) => store.RevokeLeaseAsync(lease),
        [nameof(VigilStore.ScanAsync)] = (store, _) => store.ScanAsync("k").FirstAsync().AsTask(),
        [nameof(VigilStore.TxnAsync)] = (store, _) => store.TxnAsync(new([], [new RangeOp("k")], [])),
        [nameof(VigilStore.WatchAsync)] = (store, _) =>
            store.WatchAsync(StoreWatchOptions.For("k") with { StartRevision = 1 }).FirstAsync().AsTask(),
    };

    public static TheoryData<string> Methods =>
    [
        .. typeof(VigilStore).GetMethods().Where(method => !method.IsStatic).Select(method => method.Name).Distinct()
            .Where(name => name.EndsWith("Async", StringComparison.Ordinal) && name != nameof(VigilStore.DisposeAsync)),
    ];

    [Theory]
    [MemberData(nameof(Methods))]
    public void Other_tasks_can_run_during_each_call(string method)
    {
        var result = CoyoteSimulation.Search(Options, async world =>
        {
            await using var store = VigilStore.CreateInMemory();
            await store.PutAsync("k", "v");
            var lease = await store.GrantLeaseAsync(Second);
            var isCalling = true;
            var other = world.Start("other", _ => world.Check(!isCalling, Overlapped));
            await Calls[method](store, lease.Id);
            isCalling = false;
            await other.Completion;
        });

        Assert.Equal(Overlapped, result.Failure?.Message);
    }

    [Theory]
    [InlineData(Strategy.Random, false)]
    [InlineData(Strategy.Random, true)]
    [InlineData(Strategy.CoyoteRandom, false)]
    [InlineData(Strategy.CoyoteRandom, true)]
    public void A_lost_update_is_found_and_its_fix_passes(Strategy strategy, bool isDurable)
    {
        var options = Options with { Strategy = strategy };

        var failure = CoyoteSimulation.Search(options, world => CountAsync(world, isDurable, swaps: false)).Failure;

        Assert.Equal("An update was lost.", failure?.Message);
        CoyoteSimulation.Search(options, world => CountAsync(world, isDurable, swaps: true)).ThrowIfFailed();
    }

    /// <summary>This race needs another task to run after the read has taken effect.</summary>
    [Fact]
    public void A_cache_that_is_filled_with_a_stale_value_is_found()
    {
        var result = CoyoteSimulation.Search(Options, async world =>
        {
            await using var store = VigilStore.CreateInMemory();
            string? cached = null;
            await Task.WhenAll(
                world.Start("reader", async _ => cached = await store.GetStringAsync("k") ?? "old").Completion,
                world.Start("writer", async _ =>
                {
                    await store.PutAsync("k", "new");
                    cached = null;
                }).Completion);
            world.Check(cached != "old", "The cache is stale.");
        });

        Assert.Equal("The cache is stale.", result.Failure?.Message);
    }

    [Fact]
    public void A_durable_store_keeps_its_acknowledged_writes_in_power_cuts() =>
        CoyoteSimulation.Search(Options, world => WriteDuringPowerCutsAsync(world, acknowledgesEarly: false))
            .ThrowIfFailed();

    [Fact]
    public void A_write_that_the_service_acknowledges_too_early_is_lost()
    {
        var result = CoyoteSimulation.Search(
            Options, world => WriteDuringPowerCutsAsync(world, acknowledgesEarly: true));

        Assert.Equal("An acknowledged write is gone.", result.Failure?.Message);
    }

    [Fact]
    public void Leases_expire_in_virtual_time_and_an_invariant_can_read_the_store() =>
        CoyoteSimulation.Search(Options, async world =>
        {
            using var store = VigilStore.CreateInMemory();
            var lease = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
            await store.PutAsync(new PutOp("k", "v") { Lease = lease.Id });
            var isOpen = true;
            world.Always("A read had to wait.", () => !isOpen || store.GetAsync("k").IsCompletedSuccessfully);

            Assert.Equal(EventType.Delete, (await store.WatchAsync("k").FirstAsync()).Type);
            isOpen = false;
        }).ThrowIfFailed();

    [Fact]
    public void Directories_are_separate_locked_and_not_on_the_real_disk()
    {
        CoyoteSimulation.Search(Options with { Executions = 3 }, async _ =>
        {
            var readOnly = new VigilStoreOptions { ReadOnly = true };
            await using var store = await VigilStore.OpenAsync("simulated");
            await store.PutAsync("k", "old");
            await store.BackupAsync("simulated-copy");
            await store.PutAsync("k", "new");
            await using var copy = await VigilStore.OpenAsync("simulated-copy", readOnly);
            await using var second = await VigilStore.OpenAsync("./simulated-copy/", readOnly);

            Assert.Equal(("old", "old"), (await copy.GetStringAsync("k"), await second.GetStringAsync("k")));
            Assert.Equal(StorageError.InUse, await ErrorOfAsync("./simulated", readOnly));
            Assert.Equal(StorageError.InUse, await ErrorOfAsync("simulated-copy", new()));
            Assert.Equal(StorageError.NotFound, await ErrorOfAsync("missing", readOnly));
        }).ThrowIfFailed();

        Assert.False(Directory.Exists("simulated"));

        static async Task<StorageError> ErrorOfAsync(string directory, VigilStoreOptions options) =>
            (await Assert.ThrowsAsync<StorageException>(() => VigilStore.OpenAsync(directory, options))).Error;
    }

    [Fact]
    public void A_store_on_a_full_disk_rejects_puts_until_there_is_space() =>
        CoyoteSimulation.Search(Options with { Executions = 3 }, async world =>
        {
            VigilStore? store = null;
            var machine = world.Start("service", async _ => store = await VigilStore.OpenAsync("data"));
            await machine.Completion;
            machine.LimitDisk(freeBytes: 0);
            var rejection = await Assert.ThrowsAsync<StoreException>(() => store!.PutAsync("k", "v"));
            Assert.Equal(StoreError.NoSpace, rejection.Error);

            machine.LimitDisk(freeBytes: null);
            await store!.PutAsync("k", "v");
        }).ThrowIfFailed();

    private static async Task CountAsync(SimWorld world, bool isDurable, bool swaps)
    {
        await using var store = isDurable ? await VigilStore.OpenAsync("data") : VigilStore.CreateInMemory();
        await Task.WhenAll(world.Start("one", AddAsync).Completion, world.Start("other", AddAsync).Completion);
        world.Check(await store.GetStringAsync("count") == "++", "An update was lost.");

        async Task AddAsync(MachineProcess process)
        {
            var count = await store.GetStringAsync("count");
            if (!swaps)
            {
                await store.PutAsync("count", $"{count}+");
            }
            else if (!await store.CompareAndSwapAsync("count", count, $"{count}+"))
            {
                await AddAsync(process);
            }
        }
    }

    private static async Task WriteDuringPowerCutsAsync(SimWorld world, bool acknowledgesEarly)
    {
        var acknowledged = 0;
        var machine = world.Start("service", async process =>
        {
            await using var store = await VigilStore.OpenAsync("data");
            var count = int.Parse(await store.GetStringAsync("count") ?? "0", CultureInfo.InvariantCulture);
            world.Check(count >= acknowledged, "An acknowledged write is gone.");
            while (count < 5)
            {
                var put = store.PutAsync("count", $"{++count}");
                await (acknowledgesEarly ? Task.CompletedTask : put);
                acknowledged = count;
                await process.Delay(Second);
                await put;
            }
        });
        machine.SlowDisk(Second / 4);
        await world.Disturb(new DisturbanceOptions { Kinds = Disturbances.PowerCut });
        await machine.Completion;
    }
}
