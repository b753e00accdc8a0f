using System.Globalization;
using Vigil.Client;

namespace Vigil.Bench.Durable;

/// <summary>
/// Measures a member's memory under the load of Kubernetes, objects that are updated and compacted again and again,
/// with several settings of .NET's garbage collector.
/// </summary>
internal static class Memory
{
    private const int Objects = 20_000;
    private const int Clients = 32;
    private static readonly string Value = new('v', 2000);

    private static readonly (string What, string[] Settings)[] Kinds =
    [
        ("vigil", []),
        ("server, fixed size", ["DOTNET_gcServer=1", "DOTNET_GCDynamicAdaptationMode=0"]),
        ("server, adapting", ["DOTNET_gcServer=1", "DOTNET_GCDynamicAdaptationMode=1"]),
        ("workstation, concurrent", ["DOTNET_gcServer=0", "DOTNET_gcConcurrent=1"]),
        ("server, one heap", ["DOTNET_gcServer=1", "DOTNET_GCDynamicAdaptationMode=0", "DOTNET_GCHeapCount=1"]),
        ("server, fixed size, conserving memory",
            ["DOTNET_gcServer=1", "DOTNET_GCDynamicAdaptationMode=0", "DOTNET_GCConserveMemory=5"]),
    ];

    public static async Task CompareAsync(Plan plan)
    {
        List<(string What, Cluster Cluster)> all =
        [
            ("etcd", Cluster.OfEtcd(plan, members: 1)),
            .. Kinds.Select(kind => (kind.What, Cluster.OfVigilWith(plan, kind.Settings))),
        ];
        try
        {
            var rows = all.Select(_ => new Row()).ToList();
            for (var round = 0; round <= plan.Rounds + 1; round++)
            {
                for (var i = 0; i < all.Count; i++)
                {
                    await MeasureAsync(all[i].Cluster, rows[i], round, plan.Rounds);
                }
            }

            Print([.. all.Select(one => one.What)], rows);
        }
        finally
        {
            await Task.WhenAll(all.Select(static one => one.Cluster.DisposeAsync().AsTask()));
        }
    }

    /// <summary>The first round creates all objects, and the last one deletes them.</summary>
    private static async Task MeasureAsync(Cluster cluster, Row row, int round, int last)
    {
        if (round == 0)
        {
            await cluster.AwaitAsync();
        }

        var (used, begin) = (cluster.Used, TimeProvider.System.GetTimestamp());
        var revision = round <= last
            ? await Puts.FillAsync(cluster.Urls, Objects, Clients, Value)
            : await DeleteAsync(cluster);
        var elapsed = TimeProvider.System.GetElapsedTime(begin);
        if (round > 0 && round <= last)
        {
            row.Rates.Add(Objects / elapsed.TotalSeconds);
            row.Costs.Add((cluster.Used - used).TotalMicroseconds / Objects);
        }

        await using (var client = Client.Hosting.VigilChannel.Connect([.. cluster.Urls]))
        {
            await client.CompactAsync(revision, CancellationToken.None);
        }

        if (round > last)
        {
            // What is freed in the background is freed by then.
            await Task.Delay(TimeSpan.FromSeconds(5));
        }

        row.Megabytes.Add(cluster.Members[0].Memory / 1_000_000);
    }

    private static async Task<long> DeleteAsync(Cluster cluster)
    {
        await using var client = Client.Hosting.VigilChannel.Connect([.. cluster.Urls]);
        return (await client.DeleteAsync(KeySelector.Prefix("fill/"), CancellationToken.None)).Header.Revision;
    }

    private static void Print(List<string> names, List<Row> rows)
    {
        Console.WriteLine(
            "| collector | updates per second | µs each | MB after creating | most MB | MB after deleting all |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: |");
        foreach (var (name, row) in names.Zip(rows))
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {name} | {Plan.Median(row.Rates):n0} | {Plan.Median(row.Costs):0} | {row.Megabytes[0]}"
                + $" | {row.Megabytes.Max()} | {row.Megabytes[^1]} |"));
        }
    }

    private sealed class Row
    {
        public List<double> Rates { get; } = [];

        public List<double> Costs { get; } = [];

        public List<long> Megabytes { get; } = [];
    }
}
