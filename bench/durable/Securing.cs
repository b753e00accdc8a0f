using System.Globalization;
using Vigil.Sim.Audit;

namespace Vigil.Bench.Durable;

/// <summary>Measures what TLS and authentication cost a member, for Vigil and for etcd.</summary>
internal static class Securing
{
    private const int Clients = 100;
    private static readonly string[] Kinds = ["nothing", "TLS", "users"];

    public static async Task CompareAsync(Plan plan)
    {
        Console.WriteLine(
            "| 1 member, 100 clients, and what is on | vigil, puts a second | ratio | etcd, puts a second | ratio |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: |");
        var (ours, theirs) = (await MeasureAsync(plan, Cluster.OfVigil), await MeasureAsync(plan, Cluster.OfEtcd));
        for (var i = 0; i < Kinds.Length; i++)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {Kinds[i]} | {ours[i]:n0} | {ours[i] / ours[0]:0.00} × | {theirs[i]:n0} "
                + $"| {theirs[i] / theirs[0]:0.00} × |"));
        }
    }

    private static async Task<List<double>> MeasureAsync(
        Plan plan, Func<Plan, int, IReadOnlyList<string>, Cluster> make)
    {
        var secureUrl = $"https://127.0.0.1:{Ports.Next()}";
        string[] tls = ["--auto-tls", "--listen-client-urls", "{client}," + secureUrl];
        List<Cluster> clusters = [make(plan, 1, []), make(plan, 1, tls), make(plan, 1, [])];
        try
        {
            clusters[1].SecureUrl = secureUrl;
            foreach (var cluster in clusters)
            {
                await cluster.AwaitAsync();
            }

            await clusters[2].AddUsersAsync();
            var rates = clusters.Select(_ => new List<double>()).ToList();
            for (var round = -1; round < plan.Rounds; round++)
            {
                for (var i = 0; i < clusters.Count; i++)
                {
                    var (rate, _) = await Puts.MeasureAsync(clusters[i], Clients);
                    if (round >= 0)
                    {
                        rates[i].Add(rate);
                    }
                }
            }

            return rates.ConvertAll(Plan.Median);
        }
        finally
        {
            await Task.WhenAll(clusters.Select(static cluster => cluster.DisposeAsync().AsTask()));
        }
    }
}
