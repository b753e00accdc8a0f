using System.Globalization;

namespace Vigil.Bench.Versus;

/// <summary>Compares a server in memory with etcd: the same client and machine, by turns; medians.</summary>
/// <remarks>The client needs the processors too, so the server's processor time is printed as well.</remarks>
internal static class VersusCommand
{
    /// <summary>Runs the command, and returns its exit code.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args.Length is 0 or > 3 || !File.Exists(args[0]) || (args.Length > 1 && !int.TryParse(args[1], out _)))
        {
            Console.Error.WriteLine(
                "usage: versus <vigil.dll> [rounds] [part of a name]: build impl/cli in Release first, and apt install "
                    + "etcd-server");
            return 2;
        }

        var rounds = args.Length > 1 ? int.Parse(args[1], CultureInfo.InvariantCulture) : 3;
        Console.WriteLine(
            "| what | vigil, a second | etcd, a second | ratio | vigil, µs each | etcd, µs each | ratio |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: | ---: |");
        foreach (var (name, run) in
            Loads.All.Where(load => args.Length < 3 || load.Name.Contains(args[2], StringComparison.Ordinal)))
        {
            var (ours, theirs) = (new List<Load>(), new List<Load>());
            for (var round = 0; round < rounds; round++)
            {
                ours.Add(await MeasureAsync(() => Server.StartVigil(args[0]), run));
                theirs.Add(await MeasureAsync(Server.StartEtcd, run));
            }

            var (vigil, etcd) = (Median(ours, one => one.Rate), Median(theirs, one => one.Rate));
            var (cost, theirCost) = (Median(ours, one => one.Cost), Median(theirs, one => one.Cost));
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {name} | {vigil:n0} | {etcd:n0} | {vigil / etcd:0.00} × | {cost:0.0} | {theirCost:0.0} | "
                    + $"{theirCost / cost:0.00} × |"));
        }

        return 0;
    }

    /// <summary>A fresh server for each figure, warmed by the same load once.</summary>
    private static async Task<Load> MeasureAsync(Func<Server> start, Func<Server, Task<Load>> run)
    {
        using var server = start();
        await server.AwaitAsync();
        await run(server);
        return await run(server);
    }

    private static double Median<T>(List<T> values, Func<T, double> of) =>
        values.Select(of).Order().ElementAt(values.Count / 2);
}
