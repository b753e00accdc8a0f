using System.Net;
using Microsoft.AspNetCore.Http;
using Vigil.Server.Hosting.Gateway;

namespace Vigil.Server.Hosting.Pages;

/// <summary>Prevents web pages from using a visitor's browser to call this server. Thread-safe.</summary>
/// <remarks>
/// A browser sends simple requests and opens WebSockets for a page of any origin, so the server must check the origin.
/// A page can also make its own host name resolve to this server (DNS rebinding), so the server must check the host.
/// Only POST requests and WebSockets reach data, and a browser sends an origin with both. A request without an origin
/// can therefore use any host name, such as the name of a service.
/// </remarks>
internal sealed class WebAccess(VigilServerOptions options)
{
    private const string All = "*";

    private readonly HashSet<string> _origins = new(options.Cors, StringComparer.OrdinalIgnoreCase);

    /// <summary>The listen URLs add no names, because their hosts are IP addresses or <c>localhost</c>.</summary>
    private readonly HashSet<string> _hosts = new(
        [
            "localhost",
            .. options.Http.HostWhitelist,
            .. HostsOf(options.AdvertiseClientUrls ?? []),
            .. HostsOf(options.Cluster.AdvertisePeerUrls ?? []),
        ],
        StringComparer.OrdinalIgnoreCase);

    /// <summary>Refuses requests from other origins and for unknown hosts.</summary>
    public RequestDelegate Guard(RequestDelegate serve) => http =>
        http.Request.Headers.Origin.Count == 0 ? serve(http)
        : !HasKnownHost(http.Request) ? HttpAnswers.WriteAsync(
            http,
            StatusCodes.Status421MisdirectedRequest,
            $"This server does not know the host name {http.Request.Host.Host}: add the name to --host-whitelist, or"
            + " use an IP address or https.\n")
        : !HasAllowedOrigin(http.Request) ? HttpAnswers.WriteAsync(
            http,
            StatusCodes.Status403Forbidden,
            $"This server does not accept requests from the origin {http.Request.Headers.Origin}: add the origin to"
            + " --cors.\n")
        : serve(http);

    /// <summary>Adds the CORS headers that let pages of the listed origins read the response.</summary>
    public void Share(HttpContext http)
    {
        var origin = _origins.Contains(All) ? All
            : http.Request.Headers.Origin is [{ } from] && _origins.Contains(from) ? from
            : null;
        if (origin is not null)
        {
            http.Response.Headers.AccessControlAllowHeaders = "accept, content-type, authorization";
            http.Response.Headers.AccessControlAllowMethods = "POST, GET, OPTIONS, PUT, DELETE";
            http.Response.Headers.AccessControlAllowOrigin = origin;
        }
    }

    private static IEnumerable<string> HostsOf(IEnumerable<string> urls) =>
        urls.Select(static url => Uri.TryCreate(url, UriKind.Absolute, out var uri) ? uri.IdnHost : null)
            .OfType<string>();

    /// <remarks>With TLS, the browser checks the name against the certificate.</remarks>
    private bool HasKnownHost(HttpRequest request) =>
        request.IsHttps
        || !request.Host.HasValue
        || _hosts.Contains(All)
        || _hosts.Contains(request.Host.Host)
        || IPAddress.TryParse(request.Host.Host, out _);

    /// <remarks>The scheme isn't compared, because a proxy in front of the server can terminate TLS.</remarks>
    private bool HasAllowedOrigin(HttpRequest request) =>
        _origins.Contains(All)
        || (request.Headers.Origin is [{ } origin]
            && (_origins.Contains(origin)
                || (origin.Split("://", 2) is [_, var authority]
                    && authority.Equals(request.Headers.Host, StringComparison.OrdinalIgnoreCase))));
}
