using Vigil.Cli;
using Vigil.Client.Hosting;
using Vigil.Sim.Audit;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>The audit log on the standard output of <c>vigil serve</c>.</summary>
public sealed class AuditOutputTests : IDisposable
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-output-");
    private readonly string _url = $"http://127.0.0.1:{Ports.Next()}";

    public void Dispose()
    {
        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    [Trait("Category", "Tools")]
    public async Task Lines_follow_what_the_server_prints_to_the_same_file()
    {
        var file = Path.Combine(_folder.FullName, "output");
        using var server = Serve(
            $"exec dotnet \"$0\" serve --in-memory --listen-client-urls {_url} --audit-log stdout >{file}");
        server.Await(() => File.Exists(file) && File.ReadLines(file).Count() == 3);
        await PutAsync();
        server.Signal("TERM");
        Assert.Equal(0, server.End().ExitCode);
        Assert.Collection(
            await File.ReadAllLinesAsync(file, _timeout.Token),
            line => Assert.StartsWith("vigil ", line, StringComparison.Ordinal),
            line => Assert.StartsWith("The data are in memory", line, StringComparison.Ordinal),
            line => Assert.Equal("ready to serve client requests", line),
            line => Assert.Contains("KV/Put", line, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Long")]
    [Trait("Category", "Tools")]
    public async Task Lines_are_lost_and_counted_when_the_reader_of_the_output_has_left()
    {
        using var server = Serve(
            $"dotnet \"$0\" serve --in-memory --listen-client-urls {_url} --audit-log stdout | head -n 2");
        await server.ReadAsync("The data are in ");
        using var http = Direct.Http();
        double lost;
        do
        {
            // The reader ends soon after its last line, but what is written until then does not fail.
            await PutAsync();
            var page = new Scrape(await http.GetStringAsync(new Uri($"{_url}/metrics"), _timeout.Token));
            lost = page.Sum("vigil_audit_lines_lost_total");
        }
        while (lost == 0);

        Assert.Equal(1, lost);
    }

    private static ChildProcess Serve(string script) =>
        new(Programs.Of(Tool.PathOf(Tool.Bash), "-c", script, typeof(VigilCommand).Assembly.Location));

    private async Task PutAsync()
    {
        await using var client = VigilChannel.Connect(_url);
        await client.PutAsync("a", "", _timeout.Token);
    }
}
