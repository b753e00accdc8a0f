using System.Collections.Concurrent;
using Grpc.Core;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>Writes pass through nginx, which ends each connection with GOAWAY after a few requests.</summary>
/// <remarks>.NET sends the requests that were refused again, on a new connection.</remarks>
[Trait("Category", "Tools")]
public sealed class GoAwayTests
{
    private const int Rounds = 8, PutsPerRound = 1000, Writers = 100, ValueBytes = 30_000;

    [Fact]
    public async Task No_concurrent_put_is_lost_repeated_or_changed()
    {
        using var folder = new TemporaryFolder();
        await using var host = await VigilHost.StartForTestAsync();
        var socket = Path.Combine(folder.Path, "proxy");
        using var proxy = StartProxy(folder, socket, new Uri(host.Urls[0]));
        proxy.Await(() => File.Exists(socket));
        await using var direct = VigilChannel.Connect(host.Urls[0]);
        await using var client = VigilChannel.Connect($"unix://{socket}");
        for (var round = 0; round < Rounds; round++)
        {
            var keys = KeySelector.Prefix($"{round}/");
            var acknowledged = await PutAllAsync(client, Enumerable.Range(0, PutsPerRound).Select(n => $"{round}/{n}"));

            var pairs = (await direct.GetAsync(keys)).Kvs.ToDictionary(pair => pair.Key.ToStringUtf8());
            Assert.Empty(acknowledged.Except(pairs.Keys));
            Assert.Empty(pairs.Where(pair => pair.Value.Version != 1).Select(pair => pair.Key));
            Assert.Empty(pairs.Where(pair => pair.Value.Value.ToStringUtf8() != ValueOf(pair.Key)).Select(x => x.Key));
            Assert.InRange(acknowledged.Count, PutsPerRound / 2, PutsPerRound);
            await direct.CompactAsync((await direct.DeleteAsync(keys)).Header.Revision);
        }

        var connections = File.ReadLines(Path.Combine(folder.Path, "connections")).Distinct().Count();
        Assert.InRange(connections, Rounds * PutsPerRound / 100, int.MaxValue);
    }

    private static string ValueOf(string key) => string.Concat(Enumerable.Repeat($"{key,10}", ValueBytes / 10));

    private static async Task<IReadOnlyCollection<string>> PutAllAsync(VigilClient client, IEnumerable<string> keys)
    {
        ConcurrentQueue<string> acknowledged = [];
        await Parallel.ForEachAsync(keys, new ParallelOptions { MaxDegreeOfParallelism = Writers }, async (key, stop) =>
        {
            try
            {
                await client.PutAsync(key, ValueOf(key), stop);
                acknowledged.Enqueue(key);
            }
            catch (RpcException)
            {
                // The put may have been applied, but only once, and with its own value.
            }
        });
        return acknowledged;
    }

    private static ChildProcess StartProxy(TemporaryFolder folder, string socket, Uri server)
    {
        var configuration = folder.Write(
            "nginx.conf",
            $$"""
            daemon off;
            master_process off;
            pid pid;
            events { worker_connections 4096; }
            http {
              log_format connections $connection;
              access_log connections connections;
              client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
              uwsgi_temp_path temp; scgi_temp_path temp;
              upstream vigil { server {{server.Authority}}; keepalive {{Writers}}; }
              server {
                listen unix:{{socket}} http2;
                keepalive_requests 50;
                location / { grpc_pass grpc://vigil; }
              }
            }
            """);
        return new ChildProcess(
            Programs.Of(Tool.PathOf(Tool.Nginx), "-p", folder.Path, "-c", configuration, "-e", "stderr"));
    }
}
