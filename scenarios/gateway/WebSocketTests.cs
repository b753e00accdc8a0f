using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Scenarios.Gateway;

/// <summary>The calls of the JSON gateway over WebSockets.</summary>
public sealed class WebSocketTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly HttpClient _http = Direct.Http();
    private readonly Task<VigilHost> _host = VigilHost.StartAsync(
        new() { InMemory = true, ListenClientUrls = ["http://127.0.0.1:0"], Cors = ["http://a.example"] },
        default);

    private string _url = "";

    private CancellationToken Token => _timeout.Token;

    public async Task InitializeAsync() => _url = (await _host).Urls[0];

    public async Task DisposeAsync()
    {
        await (await _host).DisposeAsync();
        _http.Dispose();
        _timeout.Dispose();
    }

    [Fact]
    public async Task A_watch_takes_requests_while_it_answers_and_ends_with_its_socket()
    {
        await using var client = VigilChannel.Connect(_url);
        using var socket = await ConnectAsync("/v3/watch");
        Assert.True((bool?)(await AskAsync(socket, """{"create_request":{"key":"YQ=="}}"""))["result"]?["created"]);
        await client.PutAsync("a", "1", Token);
        Assert.Equal("MQ==", (string?)(await ReadAsync(socket))["result"]?["events"]?[0]?["kv"]?["value"]);
        Assert.True((bool?)(await AskAsync(socket, """{"cancel_request":{}}"""))["result"]?["canceled"]);
        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, Token);
        Assert.Equal(WebSocketCloseStatus.NormalClosure, socket.CloseStatus);
    }

    [Theory]
    [InlineData("/v3/kv/put", """{"key":"YQ=="}""", "\"revision\":\"2\"")]
    [InlineData("/v3/kv/put", "{}", "etcdserver: key is not provided")]
    [InlineData("/v3/watch", "nonsense", "\"code\":3")]
    public async Task The_server_closes_the_socket_after_the_end_of_a_call(string path, string request, string answer)
    {
        using var socket = await ConnectAsync(path);
        Assert.Contains(answer, (await AskAsync(socket, request)).ToJsonString(), StringComparison.Ordinal);
        Assert.Equal(WebSocketMessageType.Close, (await socket.ReceiveAsync(new byte[1], Token)).MessageType);
    }

    [Fact]
    public async Task A_stream_is_told_that_the_server_stops()
    {
        using var socket = await ConnectAsync("/v3/watch");
        await AskAsync(socket, """{"create_request":{"key":"YQ=="}}""");
        var stopping = (await _host).DisposeAsync();
        Assert.Equal("etcdserver: server stopped", (string?)(await ReadAsync(socket))["error"]?["message"]);
        await stopping;
    }

    [Fact]
    public async Task A_browser_sends_its_token_as_a_subprotocol()
    {
        await using var client = VigilChannel.Connect(_url);
        await client.AddUserAsync("root", "secret", Token);
        await client.GrantRoleAsync("root", "root", Token);
        await client.EnableAuthAsync(Token);
        using var login = await ConnectAsync("/v3/auth/authenticate");
        var token = (string?)(await AskAsync(login, """{"name":"root","password":"secret"}"""))["token"] ?? "";

        using var nobody = await ConnectAsync("/v3/kv/range");
        var refusal = await AskAsync(nobody, """{"key":"YQ=="}""");
        Assert.Equal("etcdserver: user name is empty", (string?)refusal["error"]);
        using var root = await ConnectAsync("/v3/kv/range", protocols: ["Bearer", token]);
        Assert.NotNull((await AskAsync(root, """{"key":"YQ=="}"""))["header"]);
    }

    /// <summary>Browsers apply no rules of origin to WebSockets themselves.</summary>
    [Fact]
    public async Task A_page_of_an_origin_that_is_not_listed_is_refused()
    {
        (await ConnectAsync("/v3/watch", "http://a.example")).Dispose();
        var refusal = await Assert.ThrowsAsync<WebSocketException>(() => ConnectAsync("/v3/watch", "http://b.example"));
        Assert.Contains("403", refusal.Message, StringComparison.Ordinal);
    }

    private async Task<ClientWebSocket> ConnectAsync(string path, string? origin = null, string[]? protocols = null)
    {
        var socket = new ClientWebSocket();
        socket.Options.SetRequestHeader("Origin", origin ?? _url);
        Array.ForEach(protocols ?? [], socket.Options.AddSubProtocol);
        await socket.ConnectAsync(new Uri($"ws{_url["http".Length..]}{path}"), _http, Token);
        return socket;
    }

    private async Task<JsonNode> AskAsync(WebSocket socket, string request)
    {
        await socket.SendAsync(Encoding.UTF8.GetBytes(request), WebSocketMessageType.Text, endOfMessage: true, Token);
        return await ReadAsync(socket);
    }

    private async Task<JsonNode> ReadAsync(WebSocket socket)
    {
        await using var message = WebSocketStream.CreateReadableMessageStream(socket);
        return Assert.IsType<JsonObject>(await JsonNode.ParseAsync(message, cancellationToken: Token));
    }
}
