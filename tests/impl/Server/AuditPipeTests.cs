using System.IO.Pipes;
using System.Text.Json;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>An audit log that goes to a pipe whose reader is slow, or does not read.</summary>
[Trait("Category", "Linux")]
[Trait("Category", "Slow")]
public sealed class AuditPipeTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly AnonymousPipeServerStream _pipe = new(PipeDirection.In);
    private VigilHost? _host;

    private CancellationToken Token => _timeout.Token;

    private string Url => _host?.Urls[0] ?? throw new InvalidOperationException("The server has not started.");

    public async Task InitializeAsync()
    {
        _host = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                InMemory = true,
                ListenClientUrls = ["http://127.0.0.1:0"],
                Observing = new ObservingOptions { AuditLog = $"/proc/self/fd/{_pipe.GetClientHandleAsString()}" },
            },
            Token);
        _pipe.DisposeLocalCopyOfClientHandle();
    }

    public async Task DisposeAsync()
    {
        await _pipe.DisposeAsync();
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        _timeout.Dispose();
    }

    /// <summary>
    /// Each line has almost a megabyte, so the pipe is full after the first, and the lines that may wait for it after
    /// some more.
    /// </summary>
    [Fact]
    public async Task Changes_continue_and_lost_lines_are_counted_while_nobody_reads_the_pipe()
    {
        const int Changes = 60;
        await using var client = VigilChannel.Connect(Url);
        for (var i = 0; i < Changes; i++)
        {
            await client.PutAsync($"{i:00}{new string('k', 900_000)}", "", Token);
        }

        using var http = Direct.Http();
        var page = new Scrape(await http.GetStringAsync(new Uri($"{Url}/metrics"), Token));
        var lost = page.Sum("vigil_audit_lines_lost_total");
        Assert.InRange(lost, Changes / 2, Changes - 2);

        // The reader is back: it gets what still waits, in order, and then learns how many lines are missing.
        using var lines = new StreamReader(_pipe);
        for (var i = 0; i < Changes - lost; i++)
        {
            var line = await ReadAsync(lines);
            Assert.StartsWith($"{i:00}k", line.GetProperty("request").GetProperty("key").GetString(), default);
            Assert.False(line.TryGetProperty("lost", out _));
        }

        await client.PutAsync("last", "", Token);
        Assert.Equal(lost, (await ReadAsync(lines)).GetProperty("lost").GetInt64());
        await client.PutAsync("last", "", Token);
        Assert.False((await ReadAsync(lines)).TryGetProperty("lost", out _));
    }

    [Fact]
    public async Task Lines_that_wait_are_written_when_the_server_stops()
    {
        using var channel = Direct.Channel(Url);
        var kv = new KV.KVClient(channel);
        var key = new string('k', 10_000);
        for (var i = 0; i < 20; i++)
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8($"{i:00}{key}") };
            await kv.PutAsync(put, cancellationToken: Token);
        }

        var stopping = (_host ?? throw new InvalidOperationException()).DisposeAsync();
        using var lines = new StreamReader(_pipe);
        for (var i = 0; i < 20; i++)
        {
            var line = await ReadAsync(lines);
            Assert.StartsWith($"{i:00}k", line.GetProperty("request").GetProperty("key").GetString(), default);
        }

        Assert.Null(await lines.ReadLineAsync(Token));
        await stopping;
    }

    private async Task<JsonElement> ReadAsync(StreamReader lines)
    {
        using var line = JsonDocument.Parse(await lines.ReadLineAsync(Token) ?? "{}");
        return line.RootElement.Clone();
    }
}
