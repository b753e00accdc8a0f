using System.Diagnostics;
using System.Globalization;
using Google.Protobuf;
using Grpc.Net.Client;
using Vigil.Api;

namespace Vigil.Bench.Durable;

/// <summary>Measures how long a new process takes until it listens, and how long its first calls take.</summary>
internal static class FirstCalls
{
    public static async Task CompareAsync(Plan plan)
    {
        // The first measurement is not counted: this program has to be compiled, too.
        var (vigil, etcd) = (new List<double[]>(), new List<double[]>());
        for (var round = 0; round <= plan.Rounds; round++)
        {
            vigil.Add(await MeasureAsync(() => Cluster.OfVigil(plan, 1)));
            etcd.Add(await MeasureAsync(() => Cluster.OfEtcd(plan, 1)));
        }

        Console.WriteLine("| a new member | vigil, ms | etcd, ms |");
        Console.WriteLine("| --- | ---: | ---: |");
        string[] names = ["until it listens", "first transaction", "second transaction", "first compaction"];
        for (var i = 0; i < names.Length; i++)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {names[i]} | {Plan.Median(vigil.Skip(1).Select(one => one[i])):0.0}"
                + $" | {Plan.Median(etcd.Skip(1).Select(one => one[i])):0.0} |"));
        }
    }

    private static async Task<double[]> MeasureAsync(Func<Cluster> start)
    {
        var begin = Stopwatch.GetTimestamp();
        await using var cluster = start();
        await Cluster.ListenAsync(cluster.Members[0]);
        var listens = Stopwatch.GetElapsedTime(begin).TotalMilliseconds;
        using var channel = GrpcChannel.ForAddress(cluster.Urls[0]);
        await channel.ConnectAsync();
        var client = new KV.KVClient(channel);

        // A member that has just started may have no leader yet; that is not what is measured here.
        await Task.Delay(TimeSpan.FromMilliseconds(300));
        return
        [
            listens,
            await TimeAsync(async () => await client.TxnAsync(Create("first"))),
            await TimeAsync(async () => await client.TxnAsync(Create("second"))),
            await TimeAsync(async () => await client.CompactAsync(new CompactionRequest { Revision = 2 })),
        ];
    }

    private static async Task<double> TimeAsync(Func<Task> act)
    {
        var begin = Stopwatch.GetTimestamp();
        await act();
        return Stopwatch.GetElapsedTime(begin).TotalMilliseconds;
    }

    /// <summary>The transaction with which Kubernetes creates an object.</summary>
    private static TxnRequest Create(string name)
    {
        var key = ByteString.CopyFromUtf8(name);
        return new TxnRequest
        {
            Compare =
            {
                new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = 0 },
            },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Value = key } } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
        };
    }
}
