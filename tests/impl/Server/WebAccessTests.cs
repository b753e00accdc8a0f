using System.Net;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>By default, web pages of other sites can't use a server, on any of its HTTP endpoints.</summary>
public sealed class WebAccessTests
{
    [Theory]
    [InlineData(null, null, HttpStatusCode.OK)]
    [InlineData("localhost:2379", "http://localhost:2379", HttpStatusCode.OK)]
    [InlineData("[::1]:2379", "http://[::1]:2379", HttpStatusCode.OK)]
    [InlineData("10.0.0.1:2379", null, HttpStatusCode.OK)]
    [InlineData("A.example", "https://a.example", HttpStatusCode.OK)]
    [InlineData(null, "https://page.example", HttpStatusCode.Forbidden)]
    [InlineData(null, "null", HttpStatusCode.Forbidden)]
    [InlineData("localhost:2379", "http://localhost:8080", HttpStatusCode.Forbidden)]
    [InlineData("vigil:2379", null, HttpStatusCode.OK)]
    [InlineData("page.example:2379", "http://page.example:2379", HttpStatusCode.MisdirectedRequest)]
    [InlineData("127.0.0.1.page.example", "http://127.0.0.1.page.example", HttpStatusCode.MisdirectedRequest)]
    public async Task Only_known_hosts_and_the_same_origin_are_served(string? host, string? origin, HttpStatusCode code)
    {
        var metrics = $"http://127.0.0.1:{Ports.Next()}";
        await using var server = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                InMemory = true,
                ListenClientUrls = ["http://127.0.0.1:0"],
                AdvertiseClientUrls = ["http://a.example:2379"],
                Http = new HttpOptions { ListenMetricsUrls = [metrics] },
            },
            default);
        var url = server.Urls[0];
        using var http = Direct.Http();
        foreach (var page in (string[])[$"{url}/ui", $"{url}/debug/vars", $"{metrics}/metrics", $"{url}/v3/kv/put"])
        {
            using var request = page.EndsWith("put", StringComparison.Ordinal)
                ? new HttpRequestMessage(HttpMethod.Post, page) { Content = new StringContent("""{"key":"YQ=="}""") }
                : new HttpRequestMessage(HttpMethod.Get, page);
            request.Headers.Host = host;
            request.Headers.Add("Origin", origin is null ? [] : new[] { origin });
            using var answer = await http.SendAsync(request);
            Assert.Equal((page, code), (page, answer.StatusCode));
            Assert.False(answer.Headers.Contains("Access-Control-Allow-Origin"));
        }

        await using var client = VigilChannel.Connect(url);
        Assert.Equal(code == HttpStatusCode.OK, await client.GetStringAsync("a") is not null);
    }

    [Fact]
    public async Task A_gRPC_client_can_use_any_host_name()
    {
        await using var server = await VigilHost.StartForTestAsync();
        using var channel = Direct.Channel(server.Urls[0]);
        var kv = new Api.KV.KVClient(channel).WithHost("unknown.example");
        var put = await kv.PutAsync(new Api.PutRequest { Key = Google.Protobuf.ByteString.CopyFromUtf8("a") });
        Assert.Equal(2, put.Header.Revision);
    }
}
