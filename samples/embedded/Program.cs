using Vigil.Core;
using Vigil.Embedded;

await using var store = VigilStore.CreateInMemory();
await store.PutAsync("config/color", "red");
await store.PutAsync("config/size", "7");

// Two changes at one revision: a watch delivers both or neither.
await store.TxnAsync(new TxnOp([], [new PutOp("config/color", "blue"), new DeleteRangeOp("config/size")], []));

// A watch from revision 1 begins with the whole history.
var options = StoreWatchOptions.For(KeyRange.Prefix("config/")) with { StartRevision = 1, PrevKv = true };
await foreach (var change in store.WatchAsync(options).SelectMany(response => response.Events).Take(4))
{
    var kv = change.Kv;
    Console.WriteLine($"revision {kv.ModRevision}: {change.Type} {kv.Key} = {kv.Value} (was {change.PrevKv?.Value})");
}
