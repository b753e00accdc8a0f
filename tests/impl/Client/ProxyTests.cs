using System.Net;
using System.Net.Sockets;
using Vigil.Cli;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Client;

/// <summary>Like etcdctl, a client ignores the proxy that its environment names.</summary>
[Trait("Category", "Slow")]
public sealed class ProxyTests : IDisposable
{
    /// <summary>The first byte of a TLS connection. Source: RFC 8446, section 5.1.</summary>
    private const byte TlsHandshake = 22;

    private readonly TcpListener _proxy = new(IPAddress.Loopback, 0);

    public ProxyTests() => _proxy.Start();

    public void Dispose() => _proxy.Dispose();

    [Theory]
    [InlineData("http_proxy")]
    [InlineData("all_proxy")]
    public async Task Plain_text_connections_bypass_the_proxy(string variable)
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        await using var host = await VigilHost.StartForTestAsync(timeout.Token);
        string[] flags = ["--endpoints", host.Urls[0], "--command-timeout", "30s"];
        Assert.Equal((0, "OK\n", ""), await RunAsync(variable, [.. flags, "put", "greeting", "hello"]));
        Assert.Equal((0, "greeting\nhello\n", ""), await RunAsync(variable, [.. flags, "get", "greeting"]));
        Assert.False(_proxy.Pending());
    }

    /// <summary>The server looks only at the first byte: a TLS handshake, or a request to a proxy.</summary>
    [Fact]
    public async Task TLS_connections_bypass_the_proxy()
    {
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var get = RunAsync("https_proxy", "--endpoints", $"https://{server.LocalEndpoint}", "get", "greeting");
        var first = new byte[1];
        do
        {
            // The client probes the server with an empty connection first.
            using var connection = await server.AcceptTcpClientAsync(timeout.Token);
            _ = await connection.GetStream().ReadAtLeastAsync(first, 1, throwOnEndOfStream: false, timeout.Token);
        }
        while (first[0] == 0);

        Assert.Equal(TlsHandshake, first[0]);
        server.Stop();
        Assert.NotEqual(0, (await get).ExitCode);
        Assert.False(_proxy.Pending());
    }

    /// <summary>Runs the command line with this proxy as its environment's only proxy setting.</summary>
    private Task<(int ExitCode, string Output, string Errors)> RunAsync(string variable, params string[] arguments) =>
        Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(name => name.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase))
            .Aggregate(
                Programs.Of("dotnet", [typeof(VigilCommand).Assembly.Location, .. arguments]),
                (command, name) => command.WithVariable(name, null))
            .WithVariable(variable, $"http://{_proxy.LocalEndpoint}")
            .RunAsync();
}
