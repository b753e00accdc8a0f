using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Vigil.Server.Hosting.Ui;

/// <summary>
/// The web page at <c>/ui</c>, with keys, watches, members and leases. It is a single file and uses only the JSON
/// gateway, so it has exactly the permissions of the user who logs in.
/// </summary>
internal static class UiPage
{
    private const string Path = "/ui";

    /// <summary>In order of their dependencies.</summary>
    private static readonly string[] Scripts =
        ["elements.js", "etcd.js", "tree.js", "value.js", "watch.js", "cluster.js", "page.js"];

    private static readonly Lazy<(byte[] Body, string Policy)> Whole = new(Assemble);

    /// <summary>Whether a request is for the page.</summary>
    public static bool Is(HttpRequest request) =>
        request.Path.Value?.TrimEnd('/') == Path
        && (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method));

    /// <summary>Sends the page.</summary>
    public static Task WriteAsync(HttpContext http)
    {
        var (body, policy) = Whole.Value;
        var headers = http.Response.Headers;
        headers.ContentSecurityPolicy = policy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-cache";
        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.ContentLength = body.Length;
        return HttpMethods.IsHead(http.Request.Method)
            ? Task.CompletedTask
            : http.Response.Body.WriteAsync(body, http.RequestAborted).AsTask();
    }

    /// <remarks>
    /// The content security policy allows the page's script and style by their hashes, so the browser runs nothing
    /// else. The page also asks the other members for their status, at addresses that only the cluster knows.
    /// </remarks>
    private static (byte[] Body, string Policy) Assemble()
    {
        var style = Read("ui.css");
        var script = $"\"use strict\";\n{string.Concat(Scripts.Select(Read))}";
        var page = Read("ui.html")
            .Replace("/*STYLE*/", style, StringComparison.Ordinal)
            .Replace("/*SCRIPT*/", script, StringComparison.Ordinal);
        var policy = $"default-src 'none'; style-src {HashOf(style)}; script-src {HashOf(script)};"
            + " connect-src http: https:; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        return (Encoding.UTF8.GetBytes(page), policy);
    }

    private static string HashOf(string text) =>
        $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}'";

    private static string Read(string name)
    {
        using var stream = typeof(UiPage).Assembly.GetManifestResourceStream($"ui/{name}")
            ?? throw new InvalidOperationException($"The embedded resource {name} is missing.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
