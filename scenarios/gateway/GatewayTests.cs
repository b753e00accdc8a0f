using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Scenarios.Gateway;

/// <summary>The JSON gateway gives the same responses as etcd's, for recorded requests.</summary>
public sealed partial class GatewayTests
{
    private static readonly VigilServerOptions Options = new()
    {
        Name = "m0",
        AdvertiseClientUrls = ["http://127.0.0.1:10379"],

        // etcd's default, with which its responses were recorded.
        Cors = ["*"],
    };

    /// <summary>The responses of etcd 3.4 that differ from the later ones, which are given here.</summary>
    private static readonly Dictionary<string, string> Earlier = new(StringComparer.Ordinal)
    {
        ["GET /v3/kv/range"] = "405 for 501, and not in JSON",
        ["POST /v3/kv/nosuch {}"] = "its text is not in JSON",
        ["""POST /v3/kv/range {"key":"!!"}"""] = "does not name the field that can't be read",
        ["""POST /v3/lease/grant {"TTL":"60","ID":"7777"}"""] = "412 for 400",
        ["""POST /v3/auth/authenticate {"name":"a","password":"b"}"""] = "412 for 400",
    };

    /// <summary>The later responses that are not included in the ones here.</summary>
    private static readonly Dictionary<string, string> Later = new(StringComparer.Ordinal)
    {
        ["""POST /v3/kv/range {"key":"!!"}"""] = "has the line and the column of the value",
    };

    [Fact]
    public async Task Responses_are_identical_to_those_of_etcd_3_4_except_for_listed_differences()
    {
        await using var server = await GatewayServer.StartAsync(Options);
        foreach (var exchange in Exchange.Read("etcd-3.4.txt"))
        {
            var (status, answer) = await server.RepeatAsync(exchange);
            var (there, here) = (
                Normalised(exchange, exchange.Status, exchange.Answer), Normalised(exchange, status, answer));
            Assert.True((there == here) != Earlier.ContainsKey(TextOf(exchange)), $"{there}\n{here}");
        }
    }

    /// <summary>Debian's etcd 3.5 has the gateway of etcd 3.6.</summary>
    [Fact]
    public async Task Responses_include_those_of_later_versions_except_for_listed_differences()
    {
        await using var server = await GatewayServer.StartAsync(Options);
        foreach (var exchange in Exchange.Read("etcd-3.5.txt"))
        {
            var (status, answer) = await server.RepeatAsync(exchange);
            var isAlike = status == exchange.Status && answer.Count == exchange.Answer.Count
                && exchange.Answer.Zip(answer).All(pair => IsIn(Blurred(pair.First), Blurred(pair.Second)));
            Assert.True(
                isAlike != Later.ContainsKey(TextOf(exchange)),
                $"{TextOf(exchange)}\n{exchange.Status} {string.Join('\n', exchange.Answer)}\n"
                    + $"{status} {string.Join('\n', answer)}");
        }
    }

    /// <summary>The first two fields are those of etcd 3.6, the others those of earlier versions.</summary>
    [Fact]
    public async Task The_error_of_a_stream_has_the_fields_of_all_versions()
    {
        await using var server = await GatewayServer.StartAsync(Options);
        foreach (var (path, body) in new[]
        {
            ("user/add", """{"name":"root","password":"r"}"""),
            ("user/grant", """{"user":"root","role":"root"}"""),
            ("enable", "{}"),
        })
        {
            (await server.PostAsync($"/v3/auth/{path}", body)).EnsureSuccessStatusCode().Dispose();
        }

        using var refused = await server.PostAsync("/v3/maintenance/snapshot", "{}");
        Assert.Equal(
            """{"error":{"code":3,"message":"etcdserver: user name is empty","""
                + "\"grpc_code\":3,\"http_code\":400,\"http_status\":\"Bad Request\"}}",
            await refused.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Streamed_requests_are_answered_as_they_arrive()
    {
        await using var server = await GatewayServer.StartAsync(Options);
        using var granted = await server.PostAsync("/v3/lease/grant", """{"ID":5,"TTL":60}""");
        using var renewed = await server.PostAsync("/v3/lease/keepalive", """{"ID":5} {"ID":"5"}{"ID":6}""");
        var lines = (await renewed.Content.ReadAsStringAsync()).TrimEnd().Split('\n');
        Assert.Equal(
            ["60", "60", null], lines.Select(line => (string?)JsonNode.Parse(line)?["result"]?["TTL"]));
    }

    /// <summary>
    /// Without the refusal, a browser would hide the response from the page, but still make the call.
    /// </summary>
    [Theory]
    [InlineData("http://a.example", "http://a.example", HttpStatusCode.OK)]
    [InlineData("http://b.example", null, HttpStatusCode.Forbidden)]
    [InlineData("null", null, HttpStatusCode.Forbidden)]
    [InlineData(null, null, HttpStatusCode.OK)]
    public async Task Cross_origin_calls_are_allowed_only_from_listed_origins(
        string? origin, string? allowed, HttpStatusCode status)
    {
        await using var server = await GatewayServer.StartAsync(Options with { Cors = ["http://a.example"] });
        using var answer = await server.PostAsync(
            "/v3/kv/put", """{"key":"YQ=="}""", ("Origin", origin ?? server.Origin));
        Assert.Equal(status, answer.StatusCode);
        Assert.Equal(
            allowed, answer.Headers.TryGetValues("Access-Control-Allow-Origin", out var named) ? named.First() : null);
    }

    [Fact]
    public async Task An_oversized_JSON_request_is_refused()
    {
        await using var server = await GatewayServer.StartAsync(Options);
        var value = Convert.ToBase64String(new byte[2 * 1024 * 1024]);
        using var answer = await server.PostAsync("/v3/kv/put", $$"""{"key":"YQ==","value":"{{value}}"}""");
        Assert.Equal(HttpStatusCode.TooManyRequests, answer.StatusCode);
        Assert.Contains("larger than max", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    private static string TextOf(Exchange exchange) =>
        $"{exchange.Method} {exchange.Path} {exchange.Body}".TrimEnd();

    /// <summary>
    /// Removes what differs between runs, and what only later versions have: some fields, and a header with alarms.
    /// </summary>
    private static string Normalised(Exchange exchange, int status, IEnumerable<string> answer)
    {
        var lines = answer.Select(Blurred);
        if (exchange.Path.EndsWith("/alarm", StringComparison.Ordinal))
        {
            lines = lines.Select(line => Headers().Replace(line, ""));
        }

        return $"{exchange.Method} {exchange.Path} {exchange.Body}\n{status}\n{string.Join('\n', lines)}";
    }

    private static string Blurred(string line)
    {
        var blurred = Ports().Replace(Versions().Replace(Numbers().Replace(line, "$1\"N\""), "3.N"), "PORT");
        blurred = SyntaxErrors().Replace(blurred, "\"malformed JSON\"");
        return Absent().Replace(LockKeys().Replace(blurred, "\"bG9jay…\""), "");
    }

    /// <summary>Whether one text contains everything that another one does.</summary>
    private static bool IsIn(string part, string whole) =>
        part.StartsWith('{') && whole.StartsWith('{')
            ? IsIn(JsonNode.Parse(part), JsonNode.Parse(whole))
            : part == whole;

    private static bool IsIn(JsonNode? part, JsonNode? whole) => (part, whole) switch
    {
        (JsonObject one, JsonObject other) => one.All(field => IsIn(field.Value, other[field.Key])),
        (JsonArray one, JsonArray other) =>
            one.Count == other.Count && one.Zip(other).All(pair => IsIn(pair.First, pair.Second)),
        _ => JsonNode.DeepEquals(part, whole),
    };

    [GeneratedRegex(
        """("(cluster_id|member_id|raft_term|leader|raft\w+|dbSize\w*|hash)": ?|(?<="members":\[\{)"ID":)"?\d+"?""")]
    private static partial Regex Numbers();

    [GeneratedRegex(@"\b3\.\d+\.\d+\b")]
    private static partial Regex Versions();

    [GeneratedRegex(@"\b(127\.0\.0\.1|localhost):\d+\b")]
    private static partial Regex Ports();

    /// <summary>The parsers of Go and .NET describe a syntax error with different words.</summary>
    [GeneratedRegex("\"[^\"]*(in literal null|is an invalid JSON literal)[^\"]*\"")]
    private static partial Regex SyntaxErrors();

    [GeneratedRegex("\"bG9jay[^\"]+\"")]
    private static partial Regex LockKeys();

    [GeneratedRegex(
        """, ?"(dbSizeQuota":"N"|storageVersion":"3\.N"|downgradeInfo":\{\})|"TTL":"(59|60)", ?(?="grantedTTL")""")]
    private static partial Regex Absent();

    [GeneratedRegex(@"""header"":\{[^}]*\},?")]
    private static partial Regex Headers();
}
