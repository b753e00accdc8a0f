using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Vigil.Tests.Support;

namespace Vigil.Interop.Kubernetes;

/// <summary>The ConfigMaps of the namespace <c>book</c>, at a kube-apiserver.</summary>
internal sealed class ApiServer : IDisposable
{
    private const int PageItems = 50;

    private readonly HttpClient _http;
    private readonly string _maps;

    /// <param name="url">The server's URL.</param>
    /// <param name="certificate">The file with the server's certificate.</param>
    /// <param name="token">The token of an administrator.</param>
    public ApiServer(string url, string certificate, string token)
    {
        using var expected = X509CertificateLoader.LoadCertificateFromFile(certificate);
        var hash = expected.GetCertHashString();
        _http = Direct.Http((_, shown, _, _) => shown?.GetCertHashString() == hash);
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        _maps = $"{url}/api/v1/namespaces/book/configmaps";
    }

    /// <summary>Sends a request once.</summary>
    /// <param name="method">The HTTP method.</param>
    /// <param name="path">What follows the path of the collection.</param>
    /// <param name="body">Null for none.</param>
    public async Task<(HttpStatusCode Status, JsonNode Body)> SendAsync(HttpMethod method, string path, JsonNode? body)
    {
        using var request = new HttpRequestMessage(method, _maps + path);
        request.Content = body is null ? null : JsonContent.Create(body);
        using var response = await _http.SendAsync(request);
        return (response.StatusCode, Parse(await response.Content.ReadAsStringAsync()));
    }

    /// <summary>Lists all objects in pages.</summary>
    public async Task<(List<ConfigMap> Items, long Version)> ListAsync()
    {
        var items = new List<ConfigMap>();
        for (var next = ""; ;)
        {
            var (status, page) = await SendAsync(
                HttpMethod.Get, $"?limit={PageItems}&continue={Uri.EscapeDataString(next)}", body: null);
            var found = status == HttpStatusCode.OK ? page["items"] : null;
            items.AddRange(found?.AsArray().Select(ConfigMap.Read) ?? throw new InvalidDataException($"list: {page}"));
            if ((next = (string?)page["metadata"]?["continue"] ?? "").Length == 0)
            {
                return (items, ConfigMap.Read(page).Version);
            }
        }
    }

    /// <summary>Watches after a resource version, until the server ends the watch or loses its store.</summary>
    public async IAsyncEnumerable<(string Type, ConfigMap Map)> WatchAsync(
        long version, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var url = new Uri($"{_maps}?watch=1&resourceVersion={version}");
        using var lines = new StreamReader(await _http.GetStreamAsync(url, cancellationToken));
        while (await lines.ReadLineAsync(cancellationToken) is { } line)
        {
            var change = Parse(line);
            if ((string?)change["type"] == "ERROR" && (int?)change["object"]?["code"] >= 500)
            {
                yield break;
            }

            yield return (string?)change["type"] is ("ADDED" or "MODIFIED" or "DELETED") and var type
                ? (type, ConfigMap.Read(change["object"]))
                : throw new InvalidDataException($"the watch after {version} got {line}");
        }
    }

    public void Dispose() => _http.Dispose();

    private static JsonNode Parse(string text) => JsonNode.Parse(text) ?? throw new InvalidDataException(text);
}
