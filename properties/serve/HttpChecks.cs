using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Xunit;

namespace Vigil.Properties.Serve;

/// <summary>After all faults, a member's pages and its JSON gateway must agree with gRPC and with its flags.</summary>
internal sealed class HttpChecks(ServeCluster cluster, ServeMember member)
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("json");

    /// <summary>A read of all keys.</summary>
    public static RangeRequest All => new() { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };

    public async Task RunAsync()
    {
        using var http = cluster.Flags.Browse();
        http.BaseAddress = new Uri(cluster.Flags.UrlOf(member.Name));
        await CheckPagesAsync(http);
        await CheckGatewayAsync(http);
        await CheckRefusalsAsync(http);
        await CheckLimitsAsync(http);
    }

    private static HttpRequestMessage Post(string path, object body) =>
        new(HttpMethod.Post, $"v3/{path}") { Content = new StringContent($"{body}") };

    private static async Task<T> CallAsync<T>(HttpClient http, string path, IMessage request)
        where T : IMessage, new() => JsonParser.Default.Parse<T>(
            await (await http.SendAsync(Post(path, request))).EnsureSuccessStatusCode().Content.ReadAsStringAsync());

    private async Task CheckPagesAsync(HttpClient http)
    {
        var status = await member.Client.GetStatusAsync(default);
        var pages = cluster.Flags.Has("listen-metrics-urls") ? $"http://{member.Name}:2381/" : "";
        var metrics = (await http.GetStringAsync($"{pages}metrics")).Split('\n');
        Assert.Contains("etcd_server_has_leader 1", metrics);
        Assert.Contains($"etcd_server_is_leader {(status.Leader == status.Header.MemberId ? 1 : 0)}", metrics);
        Assert.Contains($"etcd_debugging_mvcc_current_revision {status.Header.Revision}", metrics);
        Assert.Contains("etcd_server_proposals_pending 0", metrics);
        foreach (var (page, text) in new[]
            { ("health", "\"true\""), ("livez", "ok"), ("readyz?verbose", "[+]"), ("version", status.Version) })
        {
            Assert.Contains(text, await http.GetStringAsync(pages + page), StringComparison.Ordinal);
        }

        Assert.Contains("<html", await http.GetStringAsync("ui"), StringComparison.Ordinal);
    }

    private async Task CheckGatewayAsync(HttpClient http)
    {
        var put = await CallAsync<PutResponse>(http, "kv/put", new PutRequest { Key = Key, Value = Key });
        var all = (await member.Client.GetAsync(All, default)).Kvs;
        Assert.Equal(all, (await CallAsync<RangeResponse>(http, "kv/range", All)).Kvs);

        var watch = new WatchRequest { CreateRequest = new() { Key = Key, StartRevision = put.Header.Revision } };
        using var streamed = await http.SendAsync(Post("watch", watch), HttpCompletionOption.ResponseHeadersRead);
        using var lines = new StreamReader(await streamed.Content.ReadAsStreamAsync());
        await CheckWatchAsync(lines.ReadLineAsync);

        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws{$"{http.BaseAddress}"["http".Length..]}v3/watch"), http, default);
        await socket.SendAsync(Encoding.UTF8.GetBytes($"{watch}"), WebSocketMessageType.Text, true, default);
        await CheckWatchAsync(
            async () => await new StreamReader(WebSocketStream.CreateReadableMessageStream(socket)).ReadToEndAsync());

        async Task CheckWatchAsync(Func<Task<string?>> read)
        {
            Assert.True((await NextAsync()).Created);
            Assert.Contains(Assert.Single((await NextAsync()).Events).Kv, all);

            async Task<WatchResponse> NextAsync() => WatchResponse.Parser.ParseJson(
                $"{JsonNode.Parse($"{await read().WaitAsync(TimeSpan.FromSeconds(5))}")?["result"]}");
        }
    }

    /// <summary>Both ways refuse the same with the same words.</summary>
    private async Task CheckLimitsAsync(HttpClient http)
    {
        var large = new PutRequest { Key = Key, Value = ByteString.CopyFrom(new byte[MemberFlags.MaxRequestBytes]) };
        await RefuseAsync("kv/put", new PutRequest(), member.Client.PutAsync);
        await RefuseAsync("kv/put", large, member.Client.PutAsync);

        async Task RefuseAsync<T>(string path, T request, Func<T, CancellationToken, Task> call)
            where T : IMessage
        {
            var refusal = await Assert.ThrowsAnyAsync<RpcException>(() => call(request, default));
            var answer = await http.SendAsync(Post(path, request));
            Assert.Equal(
                (HttpStatusCode.BadRequest, refusal.Status.Detail),
                (answer.StatusCode, $"{JsonNode.Parse(await answer.Content.ReadAsStringAsync())?["message"]}"));
        }
    }

    private async Task CheckRefusalsAsync(HttpClient http)
    {
        var flags = cluster.Flags;
        foreach (var body in (string[])["{\"key\": }", "{\"key\": [1]}", "{\"key\": \"?\"}", "{\"lease\": 1.e, tru"])
        {
            Assert.Equal(HttpStatusCode.BadRequest, (await http.SendAsync(Post("kv/put", body))).StatusCode);
        }

        Assert.Equal(HttpStatusCode.NotFound, (await http.SendAsync(Post("nothing", "{}"))).StatusCode);
        Assert.Equal(flags.Has("cors"), await IsSharedWithAsync(MemberFlags.Origin));
        Assert.Equal(HttpStatusCode.Forbidden, (await WithAsync("Origin", "https://other.example")).StatusCode);
        if (flags.Tls is null)
        {
            Assert.Equal(flags.Has("host-whitelist"), (await FromPageAsync(MemberFlags.Host)).IsSuccessStatusCode);
            Assert.Equal(HttpStatusCode.MisdirectedRequest, (await FromPageAsync("other.example")).StatusCode);
            Assert.True((await WithAsync("Host", "other.example")).IsSuccessStatusCode);
        }
        else
        {
            using var stranger = flags.Browse(showsCertificate: false);
            await Assert.ThrowsAsync<HttpRequestException>(() => stranger.GetAsync($"{http.BaseAddress}version"));
        }

        async Task<bool> IsSharedWithAsync(string origin) =>
            (await WithAsync("Origin", origin)).Headers.Contains("Access-Control-Allow-Origin");

        Task<HttpResponseMessage> FromPageAsync(string host) => WithAsync("Host", host, $"http://{host}");

        Task<HttpResponseMessage> WithAsync(string header, string value, params string[] origin)
        {
            var request = Post("kv/range", All);
            request.Headers.Add("Origin", origin);
            request.Headers.Add(header, value);
            return http.SendAsync(request);
        }
    }
}
