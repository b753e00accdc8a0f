using System.Globalization;
using Vigil.Core;
using Vigil.Embedded;

namespace Vigil.Interop.Heap;

/// <summary>A workload on an embedded store, in the process that has the heap limit.</summary>
internal sealed class LibraryWorkload(HeapCase test, VigilStore store, string folder)
    : Workload(test, store, Console.Out)
{
    private readonly List<VigilStore> _neighbors = [];

    protected override NeedCheck Needs => field ??= new NeedCheck(Test, Store, Draws);

    protected override IEnumerable<Func<Task<string>>> OwnSteps =>
        [BackUpAsync, StallAsync, StallAsync, OpenNeighborsAsync, OpenNeighborsAsync];

    /// <summary>Runs the workload, and prints the number of keys as its last line.</summary>
    public static async Task FillAsync(HeapCase test, string folder)
    {
        var store = test.Subject == Subject.InMemory
            ? VigilStore.CreateInMemory()
            : await VigilStore.OpenAsync(Path.Combine(folder, "data"));
        long keys;
        await using (var workload = new LibraryWorkload(test, store, folder))
        {
            keys = await workload.RunAsync();
        }

        // A store that isn't disposed leaves its directory as a killed process does.
        await (test.Subject == Subject.InMemory ? RecoverAsync(store, keys)
            : test.Chance(50) ? store.DisposeAsync().AsTask()
            : Task.CompletedTask);
        Console.WriteLine(keys.ToString(CultureInfo.InvariantCulture));
    }

    /// <summary>Opens the directory of <see cref="FillAsync"/>, empties the store, and uses it again.</summary>
    public static async Task ReopenAsync(string folder, long keys)
    {
        await using var store = await VigilStore.OpenAsync(Path.Combine(folder, "data"));
        await RecoverAsync(store, keys);
    }

    /// <summary>Checks that no other store has stopped, and closes them.</summary>
    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var neighbor in _neighbors)
        {
            await neighbor.DeleteAsync("0");
            await neighbor.DisposeAsync();
        }
    }

    protected override async Task ReadWatchAsync(string prefix, bool hasPrevious)
    {
        var options = StoreWatchOptions.For(KeyRange.Prefix(prefix)) with { PrevKv = hasPrevious };
        await Store.WatchAsync(options, Ending).CountAsync(Ending);
    }

    /// <summary>Opens further stores in this process, and writes to one after the other.</summary>
    private async Task<string> OpenNeighborsAsync()
    {
        var (count, isDurable) = (Test.Between(1, 40), Test.Chance(75));
        var value = Bytes.Wrap(new byte[Test.Between(5_000, 100_000)]);
        var puts = Test.Between(Test.HeapBytes / 4, 2 * Test.HeapBytes) / count / value.Length;
        Console.WriteLine($"opens {count} stores (durable: {isDurable}) with {puts} values of {value.Length} bytes");
        var rejection = await RejectionOf(WriteAsync, needs => needs.OfWriteAsync(10 * value.Length));
        return $"  {rejection ?? "all fit"}";

        async Task WriteAsync()
        {
            for (var left = count; left > 0; left--)
            {
                var path = Path.Combine(folder, $"neighbor{_neighbors.Count}");
                _neighbors.Add(isDurable ? await VigilStore.OpenAsync(path) : VigilStore.CreateInMemory());
                foreach (var keys in Enumerable.Range(0, puts).Chunk(10))
                {
                    await _neighbors[^1].TxnAsync(new TxnOp([], [.. keys.Select(i => new PutOp($"{i}", value))], []));
                }
            }
        }
    }

    /// <summary>Opens enumerators whose consumers stay busy with one of their first items.</summary>
    private async Task<string> StallAsync()
    {
        var (keys, items) = (await CountAsync(Store), Test.Between(1, 2000));
        var watch = Draws.WithOptions(StoreWatchOptions.For(RequestDraws.Prefix));
        var scan = Draws.WithOptions(new RangeOp(default)) with { SortTarget = SortTarget.Key, CountOnly = false };
        var isFiltered = scan
            is not { MinModRevision: 0, MaxModRevision: 0, MinCreateRevision: 0, MaxCreateRevision: 0 };
        var (kind, visitsAll, open) = Test.OneOf<(string, bool, Func<IAsyncEnumerable<object>>)>(
        [
            ("watches of events", false, () => Store.WatchAsync(Draws.Range(), Ending)),
            ($"watches like {watch}", watch.NoPut || watch.SnapshotFirst || watch.Resync,
                () => Store.WatchAsync(watch with { Range = Draws.Range() }, Ending)),
            ($"scans like {scan}", isFiltered, () => Store.ScanAsync(scan with { Range = Draws.Range() }, Ending)),
            ("histories", false, () => Store.GetHistoryAsync(Draws.Key(), Ending)),
        ]);

        // A consumer that may visit every key before it gets an item takes that much time.
        var count = Test.Between(1, visitsAll ? Math.Min(1000, 20_000_000 / (keys + 1)) : 1000);
        var isWatch = kind.StartsWith("watches", StringComparison.Ordinal);
        Console.WriteLine($"opens {count} {kind}");
        for (var i = 0; i < count; i++)
        {
            var results = open();
            Keep(() => ConsumeAsync(results), needs => isWatch ? needs.OfWatch : needs.OfOnePair);
        }

        return $"  each stalls after {items} events or keys";

        async Task ConsumeAsync(IAsyncEnumerable<object> results)
        {
            var left = items;
            await foreach (var result in results)
            {
                left -= result is StoreWatchResponse ? 1000 : 1;
                await (left > 0 ? Task.CompletedTask : Task.Delay(Timeout.Infinite, Ending));
            }
        }
    }

    private async Task<string> BackUpAsync()
    {
        var backup = Path.Combine(folder, "backup");
        var revision = await Store.BackupAsync(backup);
        Directory.Delete(backup, recursive: true);
        return $"backs up revision {revision}";
    }
}
