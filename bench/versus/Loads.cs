using System.Diagnostics;
using Vigil.Client;
using Vigil.Client.Hosting;

namespace Vigil.Bench.Versus;

/// <summary>The operations per second, and the server's processor time for each, in microseconds.</summary>
internal readonly record struct Load(double Rate, double Cost);

/// <summary>Measures real time and the server's processor time over one interval, from its creation on.</summary>
internal sealed class Interval(Server server)
{
    private readonly TimeSpan _used = server.Used;
    private readonly long _start = Stopwatch.GetTimestamp();

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_start);

    /// <summary>Ends the interval, in which there were <paramref name="count"/> operations.</summary>
    public Load End(int count) => new(count / Elapsed.TotalSeconds, (server.Used - _used).TotalMicroseconds / count);
}

/// <summary>The workloads for both servers.</summary>
internal static class Loads
{
    private const int Keys = 10_000;
    private static readonly TimeSpan Time = TimeSpan.FromSeconds(3);
    private static readonly string Value = new('v', 64);

    /// <summary>All workloads, by their names in the table.</summary>
    public static IReadOnlyList<(string Name, Func<Server, Task<Load>> Run)> All { get; } =
    [
        ("put, 1 client", server => PutsAsync(server, 1)),
        ("put, 16 clients", server => PutsAsync(server, 16)),
        ("put, 100 clients", server => PutsAsync(server, 100)),
        ("get, 100 clients", server => GetsAsync(server, 100)),
        ("range of 100 keys, 16 clients", server => RangesAsync(server, 16)),
        ("one event to 1,000 watchers", server => FanOutAsync(server, 1000)),
        ("catch up from the first revision", CatchUpAsync),
    ];

    private static Task<Load> PutsAsync(Server server, int clients) => RepeatAsync(
        server, clients, (client, i) => client.PutAsync($"put/{i % Keys}", Value, CancellationToken.None));

    private static async Task<Load> GetsAsync(Server server, int clients)
    {
        await FillAsync(server, "put/", Keys);
        return await RepeatAsync(
            server, clients,
            (client, i) => client.GetAsync(KeySelector.Exactly($"put/{i * 7 % Keys}"), CancellationToken.None));
    }

    private static async Task<Load> RangesAsync(Server server, int clients)
    {
        await FillAsync(server, "range/", 100);
        return await RepeatAsync(
            server, clients, (client, _) => client.GetAsync(KeySelector.Prefix("range/"), CancellationToken.None));
    }

    /// <summary>Counts the events delivered to all watchers while one client puts sequentially.</summary>
    private static async Task<Load> FanOutAsync(Server server, int watchers)
    {
        const int Puts = 500;
        var clients = Enumerable.Range(0, 10).Select(_ => VigilChannel.Connect(server.Url)).ToArray();
        using var stop = new CancellationTokenSource();
        var created = new CountdownEvent(watchers);
        var done = new CountdownEvent(watchers);
        var watches = Enumerable.Range(0, watchers).Select(i => WatchAsync(clients[i % clients.Length])).ToArray();
        created.Wait();
        var interval = new Interval(server);
        for (var i = 0; i < Puts; i++)
        {
            await clients[0].PutAsync("fan", $"{i}", CancellationToken.None);
        }

        done.Wait();
        var load = interval.End(watchers * Puts);
        await stop.CancelAsync();
        await Task.WhenAll(watches);
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        return load;

        async Task WatchAsync(VigilClient client)
        {
            var left = Puts;
            try
            {
                var options = ClientWatchOptions.For(KeySelector.Exactly("fan")) with { CreatedNotify = true };
                await foreach (var response in client.WatchAsync(options, stop.Token))
                {
                    if (response.Created)
                    {
                        created.Signal();
                    }

                    left -= response.Events.Count;
                    if (left == 0 && response.Events.Count > 0)
                    {
                        done.Signal();
                    }
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // All events were delivered.
            }
        }
    }

    /// <summary>Measures the events per second of a watch that starts far in the past.</summary>
    private static async Task<Load> CatchUpAsync(Server server)
    {
        const int Events = 50_000;
        await FillAsync(server, "past/", Events);
        await using var client = VigilChannel.Connect(server.Url);
        var interval = new Interval(server);
        var seen = 0;
        var options = ClientWatchOptions.For(KeySelector.Prefix("past/")) with { StartRevision = 1 };
        await foreach (var response in client.WatchAsync(options, CancellationToken.None))
        {
            seen += response.Events.Count;
            if (seen >= Events)
            {
                break;
            }
        }

        return interval.End(seen);
    }

    private static async Task FillAsync(Server server, string prefix, int keys)
    {
        await using var client = VigilChannel.Connect(server.Url);
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, 64).Select(async _ =>
        {
            for (var i = Interlocked.Increment(ref next); i < keys; i = Interlocked.Increment(ref next))
            {
                await client.PutAsync($"{prefix}{i}", Value, CancellationToken.None);
            }
        }));
    }

    private static async Task<Load> RepeatAsync(Server server, int clients, Func<VigilClient, int, Task> act)
    {
        var channels = Enumerable.Range(0, Math.Min(4, clients))
            .Select(_ => VigilChannel.Connect(server.Url)).ToArray();
        var next = -1;
        var interval = new Interval(server);
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async i =>
        {
            while (interval.Elapsed < Time)
            {
                await act(channels[i % channels.Length], Interlocked.Increment(ref next));
            }
        }));
        var load = interval.End(next + 1);
        await Task.WhenAll(channels.Select(channel => channel.DisposeAsync().AsTask()));
        return load;
    }
}
