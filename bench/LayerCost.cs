using Vigil.Core;
using Vigil.Embedded;

namespace Vigil.Bench;

/// <summary>Compares <see cref="VigilStore"/> in memory with the <see cref="WatchableStore"/> below it.</summary>
internal static class LayerCost
{
    private const int Puts = 100_000;

    private static readonly string[] Keys = [.. Enumerable.Range(0, 1000).Select(static key => $"key/{key}")];
    private static readonly string Value = new('v', 64);
    private static readonly KeyRange Range = KeyRange.Prefix("key/");

    public static void Run()
    {
        Measure.Title("100,000 puts, each read by one watcher: WatchableStore, VigilStore, and their ratio");
        Row("WatchAsync(KeyRange)", static store => store.WatchAsync(Range));
        Row("WatchAsync(StoreWatchOptions)", static store => store.WatchAsync(StoreWatchOptions.For(Range)));
    }

    private static void Row<T>(string what, Func<VigilStore, IAsyncEnumerable<T>> watch) =>
        Measure.Ratio(what, () => RunRaw, () => () => RunLayerAsync(watch).GetAwaiter().GetResult());

    private static void RunRaw()
    {
        var store = new WatchableStore();
        using var stream = store.OpenStream();
        stream.Create(new WatchOptions { Range = Range });
        for (var i = 0; i < Puts; i++)
        {
            store.Put(new PutOp(Keys[i % Keys.Length], Value));
            Stores.Read(stream, 1);
        }
    }

    private static async Task RunLayerAsync<T>(Func<VigilStore, IAsyncEnumerable<T>> watch)
    {
        await using var store = VigilStore.CreateInMemory();
        await using var changes = watch(store).GetAsyncEnumerator();
        for (var i = 0; i < Puts; i++)
        {
            await store.PutAsync(Keys[i % Keys.Length], Value);
            await changes.MoveNextAsync();
        }
    }
}
