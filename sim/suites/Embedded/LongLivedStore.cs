using Vigil.Core;
using Vigil.Embedded;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>A store that many processes use in turn. Each process must find all acknowledged writes.</summary>
internal sealed class LongLivedStore(
    SimWorld world, WorkloadRandom random, Embedding embedding, int fillBytes = MachineLimits.Unit)
{
    /// <summary>The property that a store opens and works within the memory and the disk in which it ran.</summary>
    public const string Reopens = nameof(Reopens);

    private readonly SortedDictionary<string, (long Revision, string Value)> _model = new(StringComparer.Ordinal);
    private int _puts;

    public EmbeddedApp App { get; } = new(
        world.Scheduler,
        new WorldOptions { Embedding = embedding, SnapshotAfterBytes = 16 * MachineLimits.Unit, KeepEntries = 20 },
        (law, message) => world.Fail(law.Name, message))
    {
        IsScaled = true,
        Storage = new() { SegmentBytes = 64 * MachineLimits.Unit, FillBytes = fillBytes },
    };

    /// <summary>Runs one process, which ends with a disposal, a kill or a power cut.</summary>
    public async Task RunAsync(Func<VigilStore, Task> use)
    {
        if (App is { IsDurable: true, Store: not null } && random.Chance("read-only", 15))
        {
            await CheckReadOnlyAsync(App.Disk);
        }

        if (App.IsDurable && random.Chance("killed while opening", 15))
        {
            _ = App.StartAsync(static _ => { });
            await KillAsync();
        }

        if (App.IsDurable || App.Store is null)
        {
            await App.StartAsync(static _ => { });
        }

        if (App.Store is not { } store)
        {
            var cause = App.OpenFailure?.Message;
            world.Fail(Reopens, $"The store does not open with {App.Disk.UsedBytes} bytes of files: {cause}");
            return;
        }

        world.Log(EmbeddedApp.Name, $"opens at revision {store.CurrentRevision} with {App.Disk.UsedBytes} bytes");
        await App.Process.Spawn("main", () => UseAsync(store, use));
        if (App.IsDurable)
        {
            var stopping = random.Chance("disposes", 60) ? App.StopAsync() : Task.CompletedTask;
            await (random.Chance("waits", 70) ? stopping : Task.CompletedTask);
            await KillAsync();
        }
    }

    /// <summary>Puts a unique value of at least the given size, and returns whether there was space for it.</summary>
    public async Task<bool> TryPutAsync(VigilStore store, string key, int bytes)
    {
        var value = $"{++_puts}".PadRight(bytes);
        try
        {
            var revision = (await store.PutAsync(key, value)).Revision;
            if (revision > _model.GetValueOrDefault(key).Revision)
            {
                _model[key] = (revision, value);
            }

            return true;
        }
        catch (StoreException e) when (e.Error == StoreError.NoSpace)
        {
            return false;
        }
    }

    /// <summary>Deletes the keys with a prefix.</summary>
    public async Task DeleteAsync(VigilStore store, string prefix)
    {
        world.Log(EmbeddedApp.Name, $"deletes {(await store.DeleteAsync(KeyRange.Prefix(prefix))).Deleted} keys");
        foreach (var key in _model.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal)).ToList())
        {
            _model.Remove(key);
        }
    }

    /// <summary>Takes a backup while history is compacted. The backup must survive a power cut.</summary>
    public async Task BackUpAsync(Func<Task> compact)
    {
        var target = new DiskImage("backup");
        var backup = App.BackUpAsync(target);
        await Task.WhenAll(backup, compact());
        target.Crash(world.Scheduler.Choices);
        await CheckReadOnlyAsync(target);
    }

    private Task CheckReadOnlyAsync(DiskImage disk)
    {
        var reader = world.Scheduler.NewProcess("reader");
        return reader.Spawn("read", async () =>
        {
            var (writes, log) = (disk.Calls, new ReadOnlyLog(new SimDisk(reader, disk), held: null));
            var environment = new StoreEnvironment(reader.Clock, reader, reader);
            var options = App.Options with { ReadOnly = true, TimeProvider = reader.Clock };
            var store = new VigilStore(await StoreEngine.OpenReadOnlyAsync(log, options, environment, default));
            await CheckContentsAsync(store);
            await CheckRejectsWritesAsync(store);
            await store.DisposeAsync();
            if (disk.Calls != writes)
            {
                world.Fail(Reopens, "A read-only store has written to its disk.");
            }
        });
    }

    private async Task CheckRejectsWritesAsync(VigilStore readOnly)
    {
        try
        {
            await readOnly.PutAsync("rejected", "");
        }
        catch (StoreException e) when (e.Error == StoreError.ReadOnly)
        {
            return;
        }

        world.Fail(Reopens, "A read-only store has accepted a put.");
    }

    private async Task UseAsync(VigilStore store, Func<VigilStore, Task> use)
    {
        try
        {
            await CheckContentsAsync(store);
            await use(store);
            await CheckContentsAsync(store);
        }
        catch (IOException e)
        {
            world.Fail(Reopens, e.Message);
        }
    }

    private async Task CheckContentsAsync(VigilStore store)
    {
        var found = (await store.ScanAsync(KeyRange.All).ToListAsync())
            .Select(static kv => KeyValuePair.Create($"{kv.Key}", (kv.ModRevision, $"{kv.Value}")));
        if (!found.SequenceEqual(_model))
        {
            world.Fail(
                Reopens,
                "The contents of the store differ from the acknowledged writes. "
                    + $"Unexpected: {First(found.Except(_model))}. Missing: {First(_model.Except(found))}.");
        }

        static string First(IEnumerable<KeyValuePair<string, (long Revision, string Value)>> pairs) => pairs
            .Select(static pair => $"{pair.Key} (mod {pair.Value.Revision}, {pair.Value.Value.Length} characters)")
            .FirstOrDefault("nothing");
    }

    private async Task KillAsync()
    {
        await ReaderPauses.YieldAsync(random.Below("steps before the kill", 60));
        if (random.Chance("power cut", 50))
        {
            world.Log(EmbeddedApp.Name, "loses power");
            App.Crash();

            // A file system doesn't give away the space of a file until its deletion is durable.
            if (App.Disk.Faults.CapacityBytes < App.Disk.UsedBytes)
            {
                App.Disk.Faults = App.Disk.Faults with { CapacityBytes = App.Disk.UsedBytes };
            }
        }
        else
        {
            world.Log(EmbeddedApp.Name, "exits");
            App.Process.Kill();
        }
    }
}
