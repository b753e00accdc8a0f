using Vigil.Client;
using Vigil.Client.Hosting;

namespace Vigil.Bench.Durable;

/// <summary>Measures puts per second, each durable before it is answered.</summary>
internal static class Puts
{
    private const int ValueBytes = 256;
    private static readonly string Value = new('v', ValueBytes);

    public static async Task CompareAsync(Plan plan, IReadOnlyList<int> sizes)
    {
        Console.WriteLine("| puts a second | Vigil | etcd | ratio | Vigil, µs each | etcd, µs each | ratio |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: | ---: |");
        foreach (var members in sizes)
        {
            await using var ours = Cluster.OfVigil(plan, members);
            await using var theirs = Cluster.OfEtcd(plan, members);
            await WarmUpAsync(ours);
            await WarmUpAsync(theirs);
            foreach (var clients in (int[])[1, 16, 100])
            {
                await CompareAsync(plan, ours, theirs, clients);
            }
        }
    }

    private static async Task CompareAsync(Plan plan, Cluster ours, Cluster theirs, int clients)
    {
        var (mine, other) = (new List<(double Rate, double Cost)>(), new List<(double Rate, double Cost)>());
        for (var round = 0; round < plan.Rounds; round++)
        {
            mine.Add(await MeasureAsync(ours, clients));
            other.Add(await MeasureAsync(theirs, clients));
        }

        var members = ours.Members.Count;
        var rates = Comparison.Cells([.. mine.Select(one => one.Rate)], [.. other.Select(one => one.Rate)], true);
        var costs = Comparison.Cells([.. mine.Select(one => one.Cost)], [.. other.Select(one => one.Cost)], false);
        Console.WriteLine(
            $"| {members} {(members == 1 ? "member" : "members")}, {clients} {(clients == 1 ? "client" : "clients")}"
            + $" | {rates} | {costs} |");
    }

    /// <summary>Puts this many keys as fast as possible.</summary>
    /// <returns>The last revision.</returns>
    public static async Task<long> FillAsync(
        IReadOnlyList<string> urls, int entries, int clients = 200, string? value = null)
    {
        var (next, revision) = (-1, 0L);
        await RepeatAsync(urls, clients, async client =>
        {
            var i = Interlocked.Increment(ref next);
            if (i >= entries)
            {
                return false;
            }

            var put = await client.PutAsync($"fill/{i}", value ?? Value, CancellationToken.None);
            revision = Math.Max(revision, put.Header.Revision);
            return true;
        });
        return revision;
    }

    /// <summary>Lets the JIT compile all methods, even on a busy machine.</summary>
    public static async Task WarmUpAsync(Cluster cluster)
    {
        await cluster.AwaitAsync();
        for (var i = 0; i < 4 * cluster.Members.Count; i++)
        {
            await Load.PutAsync(cluster, 100, ValueBytes);
        }
    }

    /// <summary>
    /// Puts with this many clients: returns the puts per second, and the processor time of each in µs.
    /// </summary>
    public static async Task<(double Rate, double Cost)> MeasureAsync(Cluster cluster, int clients)
    {
        var (used, before) = (cluster.Used, await cluster.RevisionAsync());
        var (count, elapsed) = await Load.PutAsync(cluster, clients, ValueBytes);
        var cost = (cluster.Used - used).TotalMicroseconds / count;

        // An answer may be an error, but each revision is a successful put.
        var written = await cluster.RevisionAsync() - before;
        return written >= count
            ? (count / elapsed.TotalSeconds, cost)
            : throw new InvalidOperationException($"{count} puts were answered and {written} applied.");
    }

    /// <summary>
    /// Runs an action concurrently until it returns false, over connections that start with different members.
    /// </summary>
    private static async Task RepeatAsync(IReadOnlyList<string> urls, int clients, Func<VigilClient, Task<bool>> act)
    {
        var connections = Enumerable.Range(0, Math.Min(6, clients))
            .Select(i => Enumerable.Range(i, urls.Count).Select(at => urls[at % urls.Count]))
            .Select(ring => VigilChannel.Connect([.. ring])).ToArray();
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async i =>
        {
            while (await act(connections[i % connections.Length]))
            {
            }
        }));
        await Task.WhenAll(connections.Select(connection => connection.DisposeAsync().AsTask()));
    }
}
