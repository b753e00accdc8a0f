using System.Globalization;

namespace Vigil.Bench.Durable;

/// <summary>Measures what metrics, logs and traces cost a member.</summary>
internal static class Observing
{
    private const int Clients = 100;

    private static readonly (string What, string[] Flags)[] Kinds =
    [
        ("nothing", []),
        ("`--metrics extensive --log-level info`", ["--metrics", "extensive", "--log-level", "info"]),
        ("traces of one put in 1,000", Traces(1000)),
        ("traces of all puts", Traces(1_000_000)),
        ("`--audit-log`", ["--audit-log", Path.Combine(AppContext.BaseDirectory, "data", "audit.json")]),
    ];

    public static async Task CompareAsync(Plan plan)
    {
        var clusters = Kinds.Select(kind => Cluster.OfVigil(plan, members: 1, kind.Flags)).ToList();
        try
        {
            foreach (var cluster in clusters)
            {
                await Puts.WarmUpAsync(cluster);
            }

            var measured = clusters.Select(_ => new List<(double Rate, double Cost)>()).ToList();
            for (var round = 0; round < plan.Rounds; round++)
            {
                for (var i = 0; i < clusters.Count; i++)
                {
                    measured[i].Add(await Puts.MeasureAsync(clusters[i], Clients));
                }
            }

            Print(measured);
        }
        finally
        {
            await Task.WhenAll(clusters.Select(static cluster => cluster.DisposeAsync().AsTask()));
        }
    }

    private static string[] Traces(int perMillion) =>
    [
        "--enable-distributed-tracing",
        "--distributed-tracing-sampling-rate", perMillion.ToString(CultureInfo.InvariantCulture),
    ];

    private static void Print(List<List<(double Rate, double Cost)>> measured)
    {
        Console.WriteLine("| 1 member, 100 clients, and what is on | puts a second | ratio | µs each | ratio |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: |");
        var rates = measured.Select(rounds => Plan.Median(rounds.Select(one => one.Rate))).ToList();
        var costs = measured.Select(rounds => Plan.Median(rounds.Select(one => one.Cost))).ToList();
        for (var i = 0; i < Kinds.Length; i++)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {Kinds[i].What} | {rates[i]:n0} | {rates[i] / rates[0]:0.00} × | {costs[i]:0.0}"
                + $" | {costs[i] / costs[0]:0.00} × |"));
        }
    }
}
