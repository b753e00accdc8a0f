using System.Text;
using Vigil.Cli;
using Vigil.Server.Hosting;
using Xunit;

namespace Vigil.Tests.Impl.Server.Tls;

/// <summary>TLS on the command line: flags, output and error messages.</summary>
[Trait("Category", "Slow")]
public sealed class TlsCommandTests : IAsyncLifetime
{
    private readonly TlsServer _server = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task The_TLS_flags_of_etcdctl_work()
    {
        var (cert, key) = _server.Authority.Issue("client");
        await _server.StartAsync(more: tls => tls with { TrustedCaFile = _server.Authority.CaFile });
        string[] flags = ["--cacert", _server.Authority.CaFile, "--cert", cert, "--key", key];
        Assert.Equal((0, "OK\n", ""), await RunAsync(["--endpoints", _server.Url, .. flags, "put", "k", "v"]));

        // With a client certificate, an endpoint without a scheme defaults to https.
        Assert.Equal(
            (0, "k\nv\n", ""), await RunAsync(["--endpoints", _server.Url["https://".Length..], .. flags, "get", "k"]));
    }

    [Theory]
    [InlineData("--cacert=stranger.crt", "of CN=server, issued by CN=authority, which is not a trusted CA")]
    [InlineData("", "of CN=server, issued by CN=authority, which is not a trusted CA: --cacert names the")]
    [InlineData("--cacert=authority.crt", "it requires a client certificate, specify --cert and --key, issued by")]
    [InlineData("--cert=authority.crt", "A client certificate and its private key must be specified together")]
    [InlineData("--cacert=nowhere.crt", "The certificate in nowhere.crt can't be read: ")]
    [InlineData("--insecure-transport=so", "invalid value \"so\" for --insecure-transport: specify true or false")]
    public async Task A_failed_TLS_connection_is_explained_with_a_remedy(string flag, string reason)
    {
        await _server.StartAsync(more: tls => tls with { TrustedCaFile = _server.Authority.CaFile });
        string[] flags = flag.Length == 0 ? []
            : [flag.Replace("=stranger", $"={_server.Folder}/stranger", StringComparison.Ordinal)
                .Replace("=authority", $"={_server.Folder}/authority", StringComparison.Ordinal)];
        var (code, output, errors) = await RunAsync(["--endpoints", _server.Url, .. flags, "get", "k"]);
        Assert.NotEqual(0, code);
        Assert.Equal("", output);
        Assert.Contains(reason, errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connecting_with_https_to_a_plain_text_server_is_explained()
    {
        await using var host = await VigilHost.StartForTestAsync(_server.Token);
        var url = host.Urls[0].Replace("http", "https", StringComparison.Ordinal);
        var (_, _, errors) = await RunAsync(["--endpoints", url, "get", "k"]);
        Assert.Contains("write its endpoint with http://", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--cert-file and --key-file must be specified when a URL begins with https")]
    [InlineData("--cert-file and --key-file must both be specified, or neither", "--cert-file", "server.crt")]
    [InlineData("The certificate in ", "--cert-file", "nowhere", "--key-file", "server.key")]
    [InlineData("does not hold the key of the certificate in ", "--cert-file", "server.crt", "--key-file", "other.key")]
    [InlineData("holds no certificate", "--cert-file", "server.key", "--key-file", "server.key")]
    [InlineData("--auto-tls can't verify remote certificates", "--auto-tls", "--client-cert-auth")]
    [InlineData("unexpected TLS cipher suite \"X\"", "--auto-tls", "--cipher-suites", "X")]
    [InlineData("--tls-min-version is above --tls-max-version", "--tls-min-version", "TLS1.3",
        "--tls-max-version", "TLS1.2")]
    [InlineData("invalid argument \"SSL3\" for \"--tls-min-version\" flag", "--tls-min-version", "SSL3")]
    [InlineData("--cipher-suites is for TLS 1.2", "--tls-min-version", "TLS1.3", "--cipher-suites", "X")]
    public async Task Invalid_TLS_flags_of_serve_are_refused(string reason, params string[] flags)
    {
        _server.Authority.Issue("server");
        _server.Authority.Issue("other");
        var found = flags.Select(flag => flag.Contains('.') && flag[0] != 'T' ? $"{_server.Folder}/{flag}" : flag);
        var (code, _, errors) = await RunAsync(
            ["serve", "--in-memory", "--listen-client-urls", "https://127.0.0.1:0", .. found]);

        // The exit code 2 tells a supervisor that a restart can't help.
        Assert.Equal(reason.StartsWith("invalid argument", StringComparison.Ordinal) ? 2 : 1, code);
        Assert.Contains(reason, errors, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Output, string Errors)> RunAsync(string[] arguments)
    {
        using var output = new MemoryStream();
        using var errors = new StringWriter { NewLine = "\n" };
        var code = await VigilCommand.RunAsync(arguments, new Terminal(Stream.Null, output, errors));
        return (code, Encoding.UTF8.GetString(output.ToArray()), errors.ToString());
    }
}
