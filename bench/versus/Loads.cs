using System.Diagnostics;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Sim.Audit;

namespace Vigil.Bench.Versus;

/// <summary>What a load measures, and the server's processor time for each operation, in microseconds.</summary>
internal readonly record struct Figure(double Value, double Cost);

/// <summary>A row of the table.</summary>
internal sealed record NamedLoad(string Name, Func<Loads, Task<Figure>> RunAsync)
{
    /// <summary>Whether a higher <see cref="Figure.Value"/> is better.</summary>
    public bool IsRate { get; init; } = true;
}

/// <summary>The loads for one server, with values of 256 bytes, through the stubs of gRPC and 10 connections.</summary>
internal sealed class Loads(MemberProcess server) : IDisposable
{
    private const int Keys = 10_000;
    private static readonly TimeSpan Time = TimeSpan.FromSeconds(2);
    public static readonly ByteString Value = ByteString.CopyFromUtf8(new string('v', 256));

    private readonly GrpcChannel[] _channels = [.. Enumerable.Range(0, 10).Select(_ =>
        GrpcChannel.ForAddress(server.Url, new GrpcChannelOptions { MaxReceiveMessageSize = null }))];

    /// <summary>The prefixes that were filled, with the revision of their first put.</summary>
    private readonly Dictionary<string, long> _filled = [];

    /// <summary>All loads, by their names in the table.</summary>
    public static IReadOnlyList<NamedLoad> All { get; } =
    [
        new("puts a second, 1 client", loads => loads.PutsAsync(1)),
        new("puts a second, 16 clients", loads => loads.PutsAsync(16)),
        new("puts a second, 100 clients", loads => loads.PutsAsync(100)),
        new("reads of one key a second, 16 clients", loads => loads.GetsAsync()),
        new("ranges of 100 keys a second, 16 clients", loads => loads.RangesAsync()),
        FanOut("events a second, 1,000 watchers on 10 streams", streams: 10, watchersEach: 100, puts: 500),
        FanOut("events a second, 10,000 watchers on 10 streams", streams: 10, watchersEach: 1000, puts: 100),
        FanOut("events a second, 1,000 watchers on 1,000 streams", streams: 1000, watchersEach: 1, puts: 200),
        new("events a second, catching up over 100,000", loads => loads.CatchUpAsync(100_000)),
        new("µs from the start of a put to its event", loads => loads.LatencyAsync()) { IsRate = false },
    ];

    public void Dispose() => Array.ForEach(_channels, channel => channel.Dispose());

    private static NamedLoad FanOut(string name, int streams, int watchersEach, int puts) =>
        new(name, loads => loads.FanOutAsync(streams, watchersEach, puts));

    private static ByteString KeyOf(string text) => ByteString.CopyFromUtf8(text);

    private static async Task ReadAsync(IAsyncStreamReader<WatchResponse> responses, int events)
    {
        for (; events > 0; events -= responses.Current.Events.Count)
        {
            if (!await responses.MoveNext(CancellationToken.None) || responses.Current.Canceled)
            {
                throw new InvalidOperationException($"A watch ended {events} events early.");
            }
        }
    }

    private KV.KVClient Kv(int client) => new(_channels[client % 4]);

    private Task<PutResponse> PutAsync(int client, string key) =>
        Kv(client).PutAsync(new PutRequest { Key = KeyOf(key), Value = Value }).ResponseAsync;

    private Task<Figure> PutsAsync(int clients) =>
        RepeatAsync(clients, (client, i) => PutAsync(client, $"put/{i % Keys}"));

    private async Task<Figure> GetsAsync()
    {
        await FillAsync("get/", Keys);
        return await RepeatAsync(16, (client, i) =>
            Kv(client).RangeAsync(new RangeRequest { Key = KeyOf($"get/{i * 7 % Keys}") }).ResponseAsync);
    }

    private async Task<Figure> RangesAsync()
    {
        await FillAsync("range/", 100);
        var request = new RangeRequest { Key = KeyOf("range/"), RangeEnd = KeyOf("range0") };
        return await RepeatAsync(16, (client, _) => Kv(client).RangeAsync(request).ResponseAsync);
    }

    /// <summary>Counts the events that all watchers of a key get, while one client puts it again and again.</summary>
    private async Task<Figure> FanOutAsync(int streams, int watchersEach, int puts)
    {
        var request = new WatchCreateRequest { Key = KeyOf("fan") };
        var calls = await Task.WhenAll(Enumerable.Range(0, streams).Select(i => WatchAsync(i, request, watchersEach)));
        var figure = await MeasureAsync(async () =>
        {
            var reads = Task.WhenAll(calls.Select(call => ReadAsync(call.ResponseStream, watchersEach * puts)));
            for (var i = 0; i < puts; i++)
            {
                await PutAsync(0, "fan");
            }

            await reads;
            return streams * watchersEach * puts;
        });
        Array.ForEach(calls, call => call.Dispose());
        return figure;
    }

    private async Task<Figure> CatchUpAsync(int events)
    {
        var first = await FillAsync("past/", events);
        var request = new WatchCreateRequest { Key = KeyOf("past/"), RangeEnd = KeyOf("past0"), StartRevision = first };
        var figure = await RepeatAsync(1, async (client, _) =>
        {
            using var call = await WatchAsync(client, request, watchers: 1);
            await ReadAsync(call.ResponseStream, events);
        });
        return new Figure(figure.Value * events, figure.Cost / events);
    }

    /// <summary>The median time from the start of a put to its event.</summary>
    private async Task<Figure> LatencyAsync()
    {
        using var call = await WatchAsync(1, new WatchCreateRequest { Key = KeyOf("one") }, watchers: 1);
        var times = new List<double>();
        var figure = await RepeatAsync(1, async (client, _) =>
        {
            var begin = Stopwatch.GetTimestamp();
            var put = PutAsync(client, "one");
            await ReadAsync(call.ResponseStream, events: 1);
            times.Add(Stopwatch.GetElapsedTime(begin).TotalMicroseconds);
            await put;
        });
        return figure with { Value = Durable.Plan.Median(times) };
    }

    /// <summary>Opens a stream, and waits until its watchers were created.</summary>
    private async Task<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> WatchAsync(
        int stream, WatchCreateRequest request, int watchers)
    {
        var call = new Watch.WatchClient(_channels[stream % _channels.Length]).Watch();
        for (var i = 0; i < watchers; i++)
        {
            await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = request });
            if (!await call.ResponseStream.MoveNext() || call.ResponseStream.Current is not { Created: true })
            {
                throw new InvalidOperationException("A watcher was not created.");
            }
        }

        return call;
    }

    /// <summary>Puts the keys of a prefix once, 100 a transaction; returns the first revision.</summary>
    private async Task<long> FillAsync(string prefix, int keys)
    {
        if (!_filled.ContainsKey(prefix))
        {
            foreach (var batch in Enumerable.Range(0, keys).Chunk(100))
            {
                var puts = batch.Select(
                    i => new RequestOp { RequestPut = new() { Key = KeyOf($"{prefix}{i}"), Value = Value } });
                _filled.TryAdd(prefix, (await Kv(0).TxnAsync(new TxnRequest { Success = { puts } })).Header.Revision);
            }
        }

        return _filled[prefix];
    }

    private Task<Figure> RepeatAsync(int clients, Func<int, int, Task> act) => MeasureAsync(async () =>
    {
        var (count, begin) = (0, Stopwatch.GetTimestamp());
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
        {
            while (Stopwatch.GetElapsedTime(begin) < Time)
            {
                await act(client, Interlocked.Increment(ref count));
            }
        }));
        return count;
    });

    /// <param name="work">Returns the number of its operations.</param>
    private async Task<Figure> MeasureAsync(Func<Task<int>> work)
    {
        var (used, begin) = (server.CpuTime, Stopwatch.GetTimestamp());
        var count = await work();
        var seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        return new Figure(count / seconds, (server.CpuTime - used).TotalMicroseconds / count);
    }
}
