using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Client;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Responses of many blocks arrive whole through each protocol of a real host.</summary>
[Trait("Category", "Slow")]
public sealed class LargeResponseTests : IAsyncLifetime
{
    private const string RangeJson = """{"key":"aw==","range_end":"bA=="}""";

    private static readonly string[] Values =
        [.. Enumerable.Range(0, 12).Select(static start => string.Concat(Enumerable.Range(start, 30_000)))];

    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly HttpClient _http = Direct.Http();
    private readonly Task<VigilHost> _host = VigilHost.StartForTestAsync();
    private string _url = "";

    private CancellationToken Token => _timeout.Token;

    public async Task InitializeAsync()
    {
        _url = (await _host).Urls[0];
        await using var client = VigilChannel.Connect(_url);
        foreach (var (number, value) in Values.Index())
        {
            await client.PutAsync($"k{number:d2}", value, Token);
        }
    }

    public async Task DisposeAsync()
    {
        await (await _host).DisposeAsync();
        _http.Dispose();
        _timeout.Dispose();
    }

    [Fact]
    public async Task Over_gRPC()
    {
        await using var client = VigilChannel.Connect(_url);
        var range = KeySelector.Prefix("k");
        var read = new RangeRequest { Key = range.Key, RangeEnd = range.RangeEnd };
        var delete = new DeleteRangeRequest { Key = range.Key, RangeEnd = range.RangeEnd, PrevKv = true };

        AssertValues((await client.GetAsync(read, Token)).Kvs);
        var parts = await client.GetStreamAsync(read, Token).ToListAsync(Token);
        AssertValues(parts.SelectMany(static part => part.RangeResponse.Kvs));
        var txn = await client.TxnAsync(new() { Success = { new RequestOp { RequestDeleteRange = delete } } }, Token);
        AssertValues(txn.Responses[0].ResponseDeleteRange.PrevKvs);

        static void AssertValues(IEnumerable<KeyValue> kvs) =>
            Assert.Equal(Values, kvs.Select(static kv => kv.Value.ToStringUtf8()));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task As_JSON(int httpVersion)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{_url}/v3/kv/range")
        {
            Content = new StringContent(RangeJson),
            Version = httpVersion == 1 ? HttpVersion.Version11 : HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        using var response = await _http.SendAsync(request, Token);

        Assert.Equal(Values, ValuesOf((await response.Content.ReadFromJsonAsync<JsonObject>(Token))?["kvs"]));
    }

    [Fact]
    public async Task As_one_WebSocket_message()
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws{_url["http".Length..]}/v3/kv/range"), _http, Token);

        await socket.SendAsync(Encoding.UTF8.GetBytes(RangeJson), WebSocketMessageType.Text, true, Token);

        await using var message = WebSocketStream.CreateReadableMessageStream(socket);
        Assert.Equal(Values, ValuesOf((await JsonNode.ParseAsync(message, cancellationToken: Token))?["kvs"]));
    }

    /// <summary>Clients such as etcd3gw parse each chunk as one message.</summary>
    [Fact]
    public async Task As_one_HTTP_chunk_for_each_message_of_a_stream()
    {
        const string Watch = """{"create_request":{"key":"aw==","range_end":"bA==","start_revision":1}}""";
        using var tcp = new TcpClient();
        await tcp.ConnectAsync(IPAddress.Loopback, new Uri(_url).Port, Token);
        var request = $"POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: {Watch.Length}\r\n\r\n{Watch}";
        await tcp.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request), Token);
        using var reader = new StreamReader(tcp.GetStream(), Encoding.ASCII);
        while (await reader.ReadLineAsync(Token) is { Length: > 0 })
        {
            // Skip the headers.
        }

        var delivered = new List<string>();
        while (delivered.Count < Values.Length)
        {
            var events = (await ReadChunkAsync(reader))?["result"]?["events"]?.AsArray() ?? [];
            delivered.AddRange(events.Select(static change => ValueOf(change?["kv"])));
        }

        var stopping = (await _host).DisposeAsync();
        Assert.Equal(Values, delivered);
        Assert.Equal("etcdserver: server stopped", (string?)(await ReadChunkAsync(reader))?["error"]?["message"]);
        Assert.Equal("0", await reader.ReadLineAsync(Token));
        await stopping;
    }

    private static IEnumerable<string> ValuesOf(JsonNode? kvs) => Assert.IsType<JsonArray>(kvs).Select(ValueOf);

    private static string ValueOf(JsonNode? kv) => ByteString.FromBase64((string?)kv?["value"]).ToStringUtf8();

    private async Task<JsonNode?> ReadChunkAsync(StreamReader reader)
    {
        var size = await reader.ReadLineAsync(Token) ?? "";
        var chunk = new char[int.Parse(size, NumberStyles.HexNumber, CultureInfo.InvariantCulture)];
        await reader.ReadBlockAsync(chunk, Token);
        Assert.Equal("", await reader.ReadLineAsync(Token));
        return JsonNode.Parse(new string(chunk));
    }
}
