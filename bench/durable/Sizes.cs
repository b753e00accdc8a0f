using System.Diagnostics;
using System.Globalization;
using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Sim.Audit;

namespace Vigil.Bench.Durable;

/// <summary>Measures members with many keys.</summary>
internal static class Sizes
{
    private const int Million = 1_000_000;
    private const int Seconds = 10;

    /// <summary>Compares a member with a million keys of 256 bytes with etcd's.</summary>
    public static async Task CompareAsync(Plan plan)
    {
        List<List<(string What, double Value)>> ours = [], theirs = [];
        for (var round = 0; round < plan.Rounds; round++)
        {
            ours.Add(await MeasureAsync(Cluster.OfVigil(plan, members: 1)));
            theirs.Add(await MeasureAsync(Cluster.OfEtcd(plan, members: 1)));
        }

        Console.WriteLine("| a million keys of 256 B | Vigil | etcd | ratio |");
        Console.WriteLine("| --- | ---: | ---: | ---: |");
        foreach (var (row, (what, _)) in ours[0].Index())
        {
            var cells = Comparison.Cells(
                [.. ours.Select(one => one[row].Value)],
                [.. theirs.Select(one => one[row].Value)],
                isMoreBetter: what.EndsWith("a second", StringComparison.Ordinal));
            Console.WriteLine($"| {what} | {cells} |");
        }
    }

    /// <summary>Fills a member with 20 GB, restarts and reads it, and sends it to a new member.</summary>
    public static async Task ShowLargeAsync(Plan plan)
    {
        const int Count = 2 * Million;
        await using var cluster = Cluster.OfVigil(plan, members: 1, "--quota-backend-bytes", "-1");
        var member = cluster.Members[0];
        await cluster.AwaitAsync();
        Console.WriteLine("| two million keys of 10 KB | seconds | MB of memory afterwards |");
        Console.WriteLine("| --- | ---: | ---: |");
        await ShowAsync("fill", member, keys => keys.FillAsync(Count, 10_000));
        await ShowAsync("start after SIGKILL", member, _ => RestartAsync(cluster));
        await ShowAsync("list all keys in pages of 500", member, async keys =>
        {
            for (var first = 0; first < Count; first += 500)
            {
                await keys.ListAsync(first, 500);
            }
        });
        await ShowAsync("watch all changes from the first revision", member, keys => keys.CatchUpAsync(Count));
        using var learner = await cluster.AddLearnerAsync();
        await ShowAsync("send it to a new member; memory of that one", learner, async _ =>
        {
            await Cluster.ListenAsync(learner);
            await using var asked = VigilChannel.Connect(learner.Url);
            while (!await HasSizeAsync(asked, 10_000L * Count))
            {
                await Task.Delay(100);
            }
        });
    }

    private static long Megabytes(MemberProcess member) => member.Memory / 1_000_000;

    private static async Task<bool> HasSizeAsync(VigilClient member, long bytes)
    {
        try
        {
            return (await member.GetStatusAsync(CancellationToken.None)).DbSize >= bytes;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            // A joining member responds only when it has caught up.
            return false;
        }
    }

    private static async Task ShowAsync(string what, MemberProcess member, Func<Keys, Task> work)
    {
        using var keys = new Keys(member);
        var begin = Stopwatch.GetTimestamp();
        await work(keys);
        var seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"| {what} | {seconds:0.0} | {Megabytes(member):n0} |"));
    }

    private static async Task<List<(string What, double Value)>> MeasureAsync(Cluster fresh)
    {
        await using var cluster = fresh;
        var member = cluster.Members[0];
        await cluster.AwaitAsync();
        using Keys keys = new(member), other = new(member);
        var empty = Megabytes(member);
        await keys.MeasurePutsAsync(Seconds / 2);
        List<(string, double)> rows =
        [
            ("MB when empty", empty),
            ("fill, keys a second", await keys.FillAsync(Million, 256)),
            ("MB when filled", Megabytes(member)),
            ("worst put p99.9 in the next minute, ms", await MeasureWorstPutsAsync(keys)),
            ("MB before the lists", Megabytes(member)),
        ];
        var (puts, lists) = (keys.MeasurePutsAsync(Seconds), new List<double>());
        while (!puts.IsCompleted)
        {
            lists.Add(await other.ListAsync(lists.Count % 9 * 100_000, 100_000));
        }

        rows.Add(("put p99.9 beside lists of 100,000 keys, ms", await puts));
        rows.Add(("such a list, ms", Plan.Median(lists)));
        for (var list = lists.Count; list < 50; list++)
        {
            await other.ListAsync(list % 9 * 100_000, 100_000);
        }

        rows.Add(("MB after at least 50 lists", Megabytes(member)));
        foreach (var first in (int[])[0, Million - 1000])
        {
            lists.Clear();
            while (lists.Count < 50)
            {
                lists.Add(1000 * await keys.ListAsync(first, 500));
            }

            rows.Add((first == 0 ? "the first page of 500 keys, µs" : "one of the last pages, µs", Plan.Median(lists)));
        }

        rows.Add(("catch-up of a watch, events a second", await keys.CatchUpAsync(Million)));
        rows.Add(("start after SIGKILL, ms", await RestartAsync(cluster)));
        using Keys again = new(member), freeing = new(member);
        await again.MeasurePutsAsync(Seconds / 2);
        await freeing.FreeAsync(Million / 2);
        rows.Add(("put p99.9 while half of the keys are freed, ms", await again.MeasurePutsAsync(Seconds)));
        rows.Add(("MB after that", Megabytes(member)));
        var files = new DirectoryInfo(member.Place.Data).EnumerateFiles("*", SearchOption.AllDirectories);
        rows.Add(("MB on the disk after that", files.Sum(file => file.Exists ? file.Length : 0) / 1e6));
        return rows;
    }

    private static async Task<double> MeasureWorstPutsAsync(Keys keys)
    {
        var worst = 0.0;
        for (var elapsed = 0; elapsed < 60; elapsed += Seconds)
        {
            worst = Math.Max(worst, await keys.MeasurePutsAsync(Seconds));
        }

        return worst;
    }

    private static async Task<double> RestartAsync(Cluster cluster)
    {
        var member = cluster.Members[0];
        await member.KillAsync();
        var begin = Stopwatch.GetTimestamp();
        member.Start();
        await Cluster.AwaitAsync(member);
        return Stopwatch.GetElapsedTime(begin).TotalMilliseconds;
    }
}
