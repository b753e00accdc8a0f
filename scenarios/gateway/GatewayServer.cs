using System.Net.Http.Headers;
using System.Text;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;

namespace Vigil.Scenarios.Gateway;

/// <summary>A real server that is called through its JSON gateway.</summary>
internal sealed class GatewayServer : IAsyncDisposable
{
    private static readonly string[] Unrecorded =
        ["Access-Control", "Content-Length", "Date", "Transfer-Encoding", "Trailer"];

    private readonly VigilHost _host;
    private readonly HttpClient _http = Direct.Http();

    private GatewayServer(VigilHost host)
    {
        _host = host;
        _http.BaseAddress = new Uri(host.Urls[0]);
    }

    /// <summary>The origin of pages that the server itself delivers.</summary>
    public string Origin => _host.Urls[0];

    public static async Task<GatewayServer> StartAsync(VigilServerOptions options) => new(
        await VigilHost.StartAsync(
            options with { InMemory = true, ListenClientUrls = ["http://127.0.0.1:0"] }, default));

    /// <summary>Repeats a recorded request.</summary>
    /// <returns>The status and the response, in the recorded format.</returns>
    public async Task<(int Status, IReadOnlyList<string> Answer)> RepeatAsync(Exchange exchange)
    {
        var isStream = exchange.Method == "STREAM";
        using var request = new HttpRequestMessage(new HttpMethod(isStream ? "POST" : exchange.Method), exchange.Path);
        if (exchange.Method is not ("GET" or "OPTIONS"))
        {
            // The content type that command-line clients send by default.
            request.Content = new StringContent(
                exchange.Body, Encoding.UTF8, new MediaTypeHeaderValue("application/x-www-form-urlencoded"));
        }

        foreach (var (name, value) in exchange.Headers)
        {
            if (name == "Content-Type" && request.Content is { } content)
            {
                content.Headers.ContentType = new MediaTypeHeaderValue(value);
            }
            else
            {
                request.Headers.Add(name, value);
            }
        }

        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var headers = response.Headers.Concat(response.Content.Headers)
            .Where(header => !Unrecorded.Any(name => header.Key.StartsWith(name, StringComparison.Ordinal)))
            .Select(header => $"{header.Key}: {string.Join(", ", header.Value)}")
            .Order(StringComparer.Ordinal);
        var body = isStream
            ? await ReadAsync(response, exchange.Lines)
            : (await response.Content.ReadAsStringAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return ((int)response.StatusCode, [.. headers, .. body]);
    }

    /// <summary>Sends a request and returns the response.</summary>
    public async Task<HttpResponseMessage> PostAsync(
        string path, string body, params IEnumerable<(string Name, string Value)> headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = new StringContent(body) };
        foreach (var (name, value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        return await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _host.DisposeAsync();
    }

    /// <summary>Reads the first line, changes the key, and reads the remaining lines.</summary>
    private async Task<string[]> ReadAsync(HttpResponseMessage response, int count)
    {
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        var lines = new List<string> { await reader.ReadLineAsync() ?? "" };
        (await PostAsync("/v3/kv/put", """{"key":"Zm9v","value":"YmFy"}""")).Dispose();

        // The put's line is read before the delete is sent. Otherwise, a slow server sends both events in one line.
        while (lines.Count < count - 1)
        {
            lines.Add(await reader.ReadLineAsync() ?? "(the stream is over)");
        }

        (await PostAsync("/v3/kv/deleterange", """{"key":"Zm9v"}""")).Dispose();
        while (lines.Count < count)
        {
            lines.Add(await reader.ReadLineAsync() ?? "(the stream is over)");
        }

        return [.. lines];
    }
}
