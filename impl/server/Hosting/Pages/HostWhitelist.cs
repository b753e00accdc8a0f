namespace Vigil.Server.Hosting.Pages;

/// <summary>
/// Checks the host name of unencrypted requests, to prevent DNS rebinding: otherwise a web page could make a
/// visitor's browser call a server in the visitor's network, through a host name that resolves to that server.
/// </summary>
/// <param name="hosts">The allowed names without ports; empty, or with <c>*</c>, for all.</param>
internal sealed class HostWhitelist(IReadOnlyList<string> hosts)
{
    private readonly bool _isOpen = hosts.Count == 0 || hosts.Contains("*");

    /// <summary>Returns the response for a refused request; null if the request is accepted.</summary>
    /// <param name="host">The request's host header, with or without a port; null if there is none.</param>
    public Page? Refuse(string? host)
    {
        var name = new Microsoft.AspNetCore.Http.HostString(host ?? "").Host;
        return _isOpen || hosts.Any(one => Bare(one).Equals(Bare(name), StringComparison.OrdinalIgnoreCase))
            ? null
            : Page.Text(
                421,
                $"This server does not accept the host name {name}: use a name from --host-whitelist, add this name to"
                + " the list, or use https.\n");
    }

    /// <summary>An IPv6 address has brackets in a header, and may have none in the list.</summary>
    private static ReadOnlySpan<char> Bare(string name) => name.AsSpan().Trim("[]");
}
