using System.Globalization;
using Vigil.Bench.Durable;

namespace Vigil.Bench.Versus;

/// <summary>Compares a durable member with etcd's: the same client, machine and disk, both warmed, by turns.</summary>
/// <remarks>The client needs the processors too, so the server's processor time is printed as well.</remarks>
internal static class VersusCommand
{
    /// <summary>Runs the command, and returns its exit code.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        if (args.Length is 0 or > 3 || !File.Exists(args[0]) || (args.Length > 1 && !int.TryParse(args[1], out _)))
        {
            Console.Error.WriteLine(
                "usage: versus <vigil.dll> [rounds] [part of a name]: build impl/cli in Release first, and have etcd "
                    + "on the PATH");
            return 2;
        }

        var plan = Plan.Of(args[0], args.Length > 1 ? int.Parse(args[1], CultureInfo.InvariantCulture) : 3);
        await using Cluster vigil = Cluster.OfVigil(plan, members: 1), etcd = Cluster.OfEtcd(plan, members: 1);
        await Task.WhenAll(vigil.AwaitAsync(), etcd.AwaitAsync());
        using Loads ours = new(vigil.Members[0]), theirs = new(etcd.Members[0]);
        Console.WriteLine("| load | Vigil | etcd | ratio | Vigil, µs each | etcd, µs each | ratio |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: | ---: |");
        foreach (var load in
            Loads.All.Where(load => args.Length < 3 || load.Name.Contains(args[2], StringComparison.Ordinal)))
        {
            var rounds = new List<(Figure Vigil, Figure Etcd)>();
            while (rounds.Count < 2 + plan.Rounds)
            {
                rounds.Add((await load.RunAsync(ours), await load.RunAsync(theirs)));
            }

            // The first two warm the servers and the client.
            rounds.RemoveRange(0, 2);
            var values = Comparison.Cells(
                rounds.ConvertAll(round => round.Vigil.Value),
                rounds.ConvertAll(round => round.Etcd.Value),
                isMoreBetter: load.IsRate);
            var costs = rounds.ConvertAll(round => round.Vigil.Cost);
            var toEtcd = Comparison.Cells(costs, rounds.ConvertAll(round => round.Etcd.Cost), isMoreBetter: false);
            Console.WriteLine($"| {load.Name} | {values} | {toEtcd} |");
        }

        return 0;
    }
}
