using Vigil.Bench;
using Vigil.Bench.Durable;
using Vigil.Bench.Versus;

switch (args)
{
    case ["versus", .. var rest]:
        return await VersusCommand.RunAsync(rest);
    case ["durable", .. var rest]:
        return await DurableCommand.RunAsync(rest);
    case ["budget", var vigil] when File.Exists(vigil):
        return await Budget.CheckAsync(Plan.Of(vigil, rounds: 1)) ? 0 : 1;
    case ["overload", var vigil, .. var flags] when File.Exists(vigil) && flags is [] or ["--one-connection"]:
        return await Overload.CheckAsync(Plan.Of(vigil, rounds: 1), sharesConnection: flags is [_]) ? 0 : 1;
    case ["oracle", var count] when int.TryParse(count, out var operations) && operations > 0:
        Console.WriteLine(CheckerBenchmark.Run(operations, unknownPercent: 10, seed: 1, TimeProvider.System));
        return 0;
    case var names when names.All(Benchmarks.All.ContainsKey):
        foreach (var name in names.Length > 0 ? names : [.. Benchmarks.All.Keys])
        {
            Benchmarks.All[name]();
        }

        return 0;
    default:
        Console.Error.WriteLine(
            $"""
            usage: dotnet run --project bench -- [command]
              none, or any of {string.Join(", ", Benchmarks.All.Keys)}: measures the embedded store
              oracle <operations>: measures the check of a history with that many operations
              versus <vigil.dll> [rounds] [part of a name]: compares reads, writes and watches with etcd
              durable <vigil.dll> [rounds] [part] [members]: compares durable members with etcd's
              budget <vigil.dll>: checks three members under --memory-budget; needs 15 GB of disk
              overload <vigil.dll> [--one-connection]: checks such members under 300 clients; needs 10 GB of disk
            """);
        return 1;
}
