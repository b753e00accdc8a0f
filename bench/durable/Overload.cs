using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Vigil.Api;
using static Vigil.Bench.Durable.OverloadClient;

namespace Vigil.Bench.Durable;

/// <summary>
/// Sends each kind of large request from many clients to three members with the smallest <c>--memory-budget</c>, while
/// other clients don't read, and one client watches all keys.
/// </summary>
internal static class Overload
{
    private const long BudgetBytes = 384 << 20;
    private const int Clients = 300;
    private const int StalledReaders = 100;

    private static readonly ByteString Value = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(1_000_000));
    private static readonly ByteString LastKey = Key("last");

    /// <summary>Prints what was served and rejected, and the peak of memory.</summary>
    /// <param name="plan">The program to run.</param>
    /// <param name="sharesConnection">Whether all clients of a member share one HTTP/2 connection.</param>
    /// <returns>Whether the members stayed within the budget, failed no request, and delivered all events.</returns>
    public static async Task<bool> CheckAsync(Plan plan, bool sharesConnection)
    {
        await using var cluster = Cluster.OfVigil(
            plan, members: 3, "--memory-budget", $"{BudgetBytes}", "--quota-backend-bytes", "-1");
        await cluster.AwaitAsync();
        using var channel =
            GrpcChannel.ForAddress(cluster.Urls[0], new GrpcChannelOptions { MaxReceiveMessageSize = null });
        var kv = new KV.KVClient(channel);
        var watched = CountRevisionsAsync(new Watch.WatchClient(channel));
        for (var i = 0; i < 20; i++)
        {
            await kv.PutAsync(new() { Key = Key($"data/{i}"), Value = Value });
        }

        Console.WriteLine("| request | served | rejected | failed | seconds | catch-up seconds | peak so far, MiB |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: | ---: |");
        var isRight = true;
        foreach (var (name, request) in CreateRequests())
        {
            isRight &= await FloodAsync(cluster, $"{name}, gRPC", request, isJson: false, sharesConnection);
            isRight &= await FloodAsync(cluster, $"{name}, JSON", request, isJson: true, sharesConnection);
        }

        var written = (await kv.PutAsync(new() { Key = LastKey })).Header.Revision - 1;
        var received = await watched.WaitAsync(TimeSpan.FromMinutes(3));
        var exits = cluster.Members.Count(static member => member.EndedBy is not null);
        Console.WriteLine($"The watcher received {received} of {written} revisions. {exits} members exited.");
        return isRight && received == written && exits == 0;
    }

    private static ByteString Key(string text) => ByteString.CopyFromUtf8(text);

    private static Request Range(int limit) =>
        Encode("Range", "kv/range", new RangeRequest { Key = Key("data/"), RangeEnd = Key("data0"), Limit = limit });

    private static (string Name, Request Request)[] CreateRequests()
    {
        var tenth = ByteString.CopyFrom(Value.Span[..(Value.Length / 10)]);
        var puts = Enumerable.Range(0, 10)
            .Select(i => new RequestOp { RequestPut = new() { Key = Key($"txn/{i}"), Value = tenth } });
        return
        [
            ("put of 1 MB", Put(new() { Key = Key("put"), Value = Value })),
            ("put with `prev_kv`", Put(new() { Key = Key("put"), Value = Value, PrevKv = true })),
            ("put with `ignore_value`", Put(new() { Key = Key("put"), IgnoreValue = true })),
            ("transaction of 1 MB", Encode("Txn", "kv/txn", new TxnRequest { Success = { puts } })),
            ("range of 5 MB", Range(limit: 5)),
        ];

        static Request Put(PutRequest put) => Encode("Put", "kv/put", put);
    }

    private static async Task<bool> FloodAsync(
        Cluster cluster, string name, Request request, bool isJson, bool sharesConnection)
    {
        // The wrapper keeps gRPC from opening a connection for each channel.
        using var shared = sharesConnection ? new SharedHandler() : null;
        var history = new WatchCreateRequest { Key = Key("data/"), RangeEnd = Key("data0"), StartRevision = 1 };
        var watch = Encode("Watch", "watch", new WatchRequest { CreateRequest = history });
        var clients = Enumerable.Range(0, StalledReaders + Clients)
            .Select(i => new OverloadClient(cluster.Members[i % cluster.Members.Count], isJson, shared)).ToList();
        for (var i = 0; i < StalledReaders; i++)
        {
            clients[i].Stall(i % 10 == 0 ? Range(limit: 10) : watch);
        }

        var begin = Stopwatch.GetTimestamp();
        var errors = await Task.WhenAll(clients.Skip(StalledReaders).Select(client => client.CallAsync(request)));
        var seconds = Stopwatch.GetElapsedTime(begin).TotalSeconds;
        clients.ForEach(static client => client.Dispose());

        // The majority doesn't wait for the slowest member, which must catch up before it can serve the next flood.
        begin = Stopwatch.GetTimestamp();
        await cluster.AwaitAsync();
        var catchUp = Stopwatch.GetElapsedTime(begin).TotalSeconds;

        var served = errors.Count(static error => error is null);
        var failures = errors.OfType<string>()
            .Where(static error => error != EtcdErrors.RequestTooManyRequests.Message).ToList();
        var rejected = Clients - served - failures.Count;
        var peak = cluster.Members.Max(static member => member.PeakMemory);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"| {name} | {served} | {rejected} | {failures.Count} | {seconds:0.0} | {catchUp:0.0} | {peak >> 20} |"));
        foreach (var (error, count) in failures.CountBy(static error => error))
        {
            Console.Error.WriteLine($"FAILED {count} times: {error}");
        }

        if (failures.Count > 0)
        {
            await PrintCausesAsync(cluster);
        }

        return served > 0 && failures.Count == 0 && peak <= BudgetBytes;
    }

    /// <summary>Prints the counters of the events that can make a write fail.</summary>
    private static async Task PrintCausesAsync(Cluster cluster)
    {
        string[] causes =
        [
            "leader_changes", "snapshots_installed", "memory_shortages", "_failures", "slow_apply",
            "wal_fsync_duration_seconds",
        ];
        using var http = new HttpClient();
        foreach (var member in cluster.Members.Where(static member => member.EndedBy is null))
        {
            var metrics = await http.GetStringAsync(new Uri($"{member.Url}/metrics"));
            foreach (var line in metrics.Split('\n').Where(line => !line.StartsWith('#') && causes.Any(line.Contains)))
            {
                Console.Error.WriteLine($"{member.Name}: {line}");
            }
        }
    }

    /// <summary>Watches all keys on one stream, and counts consecutive revisions until the last key is put.</summary>
    private static async Task<long> CountRevisionsAsync(Watch.WatchClient client)
    {
        using var call = client.Watch();
        await call.RequestStream.WriteAsync(
            new() { CreateRequest = new() { Key = Key("\0"), RangeEnd = Key("\0"), StartRevision = 1 } });
        var revision = 1L;
        await foreach (var change in call.ResponseStream.ReadAllAsync().SelectMany(static response => response.Events))
        {
            revision += change.Kv.ModRevision == revision + 1 ? 1 : 0;
            if (change.Kv.Key == LastKey)
            {
                break;
            }
        }

        return revision - 1;
    }

    private sealed class SharedHandler : HttpMessageHandler
    {
        private readonly HttpMessageInvoker _connections = new(new SocketsHttpHandler());

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) =>
            _connections.SendAsync(request, cancellationToken);

        protected override void Dispose(bool disposing)
        {
            _connections.Dispose();
            base.Dispose(disposing);
        }
    }
}
