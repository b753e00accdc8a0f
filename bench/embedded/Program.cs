using System.CommandLine;
using System.Globalization;
using Vigil.Bench.Embedded;

var adapters = new Dictionary<string, Func<string, Task<IStore>>>
{
    ["Vigil"] = VigilAdapter.OpenAsync,
    ["SQLite"] = directory => Task.FromResult<IStore>(new SqliteAdapter(directory)),
    ["RocksDB"] = directory => Task.FromResult<IStore>(new RocksDbAdapter(directory)),
};

// A child process runs one phase. It skips the parser, which would add to the memory that it measures.
if (args is [("load" or "write" or "open" or "read") and var phase, var name, var path, var count, var shufflesAll])
{
    var workload = new Workload(() => adapters[name](path), int.Parse(count, CultureInfo.InvariantCulture));
    await (phase switch
    {
        "load" => workload.LoadAsync(bool.Parse(shufflesAll)),
        "write" => workload.WriteAsync(),
        "open" => workload.OpenAsync(),
        _ => workload.ReadAsync(),
    });
    return 0;
}

var stores = new Argument<string[]>("stores") { DefaultValueFactory = _ => [.. adapters.Keys] };
stores.AcceptOnlyFromAmong([.. adapters.Keys]);
var keys = new Option<int>("--keys") { Description = "The number of keys.", DefaultValueFactory = _ => 1_000_000 };
var rounds = new Option<int>("--rounds") { Description = "The number of rounds.", DefaultValueFactory = _ => 3 };
var shuffle = new Option<bool>("--shuffle") { Description = "Load all keys in random order, instead of 5% of them." };
var command = new RootCommand("Compares the embedded store with other stores.") { stores, keys, rounds, shuffle };
command.SetAction(parsed =>
    new Rounds(parsed.GetRequiredValue(stores), [$"{parsed.GetValue(keys)}", $"{parsed.GetValue(shuffle)}"])
        .RunAsync(parsed.GetValue(rounds)));
return await command.Parse(args).InvokeAsync();
