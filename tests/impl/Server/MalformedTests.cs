using System.IO.Pipelines;
using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vigil.Api.Peers;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>
/// Malformed messages at the client and peer ports: the sender gets an error, and the log a debug message.
/// </summary>
[Trait("Category", "Slow")]
public sealed class MalformedTests : IDisposable
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("vigil-malformed-");
    private readonly LogLines _log = new();

    /// <summary>The method, the bytes sent after the call's headers, and the expected status.</summary>
    public static TheoryData<string, string, string> AtClients { get; } = new()
    {
        { "/etcdserverpb.KV/Range", "00000000030AC801", "InvalidArgument" },
        { "/etcdserverpb.Watch/Watch", "0000000004FFFFFFFF", "InvalidArgument" },

        // Truncated; compressed without an encoding; above the size limit; and empty.
        { "/etcdserverpb.KV/Put", "00000000090A", "Internal" },
        { "/etcdserverpb.KV/Put", "01000000020A00", "Internal" },
        { "/etcdserverpb.KV/Put", "007FFFFFFF0A00", "ResourceExhausted" },
        { "/etcdserverpb.Lease/LeaseGrant", "", "Internal" },

        // An undefined flag, a length above the largest int, and gRPC's own health service.
        { "/etcdserverpb.Lease/LeaseGrant", "02000000020800", "Unknown" },
        { "/etcdserverpb.Watch/Watch", "02000000020800", "Unknown" },
        { "/etcdserverpb.KV/Put", "00FFFFFFFF0A00", "Unknown" },
        { "/grpc.health.v1.Health/Check", "0000000002FFFF", "InvalidArgument" },
        { "/grpc.health.v1.Health/Watch", "0000000002FFFF", "InvalidArgument" },
    };

    public void Dispose()
    {
        _log.Dispose();
        _timeout.Dispose();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [MemberData(nameof(AtClients))]
    public async Task A_malformed_message_is_logged_once_at_debug_level(
        string path, string body, string status)
    {
        await using var host = await StartAsync();
        await SendAsync(host.Urls[0], path, Convert.FromHexString(body));
        var line = Assert.Single(_log.Lines, line => line.Contains("MalformedCalls", StringComparison.Ordinal));
        Assert.Matches($@"^Debug .*{path} from 127\.0\.0\.1:\d+ .* {status}:? ", line);
        Assert.DoesNotContain(_log.Lines, IsLoud);
    }

    /// <summary>HPACK index 0 is invalid: Kestrel fails to decode it and closes the connection.</summary>
    [Fact]
    public async Task Malformed_headers_are_logged_at_debug_level_only()
    {
        await using var host = await StartAsync();
        using var raw = await RawHttp2.ConnectAsync(new Uri(host.Urls[0]), _timeout.Token);
        await raw.SendAsync(RawHttp2.Frame(RawHttp2.Headers, RawHttp2.EndHeaders, 1, [0x80]), _timeout.Token);
        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            while (true)
            {
                await raw.ReadAsync(_timeout.Token);
            }
        });
        Assert.DoesNotContain(_log.Lines, IsLoud);
    }

    /// <summary>HTTP/2 allows these, and a proxy may add them.</summary>
    [Theory]
    [InlineData("x-a+b", "1")]
    [InlineData("trace-bin", "A")]
    [InlineData("trace-bin", "not base64!")]
    public async Task A_header_that_is_not_valid_metadata_is_ignored(string name, string value)
    {
        await using var host = await StartAsync();
        var end = await SendAsync(
            host.Urls[0], "/etcdserverpb.Lease/LeaseKeepAlive", [0, 0, 0, 0, 0], RawHttp2.Field(name, value));
        Assert.Matches("grpc-status.0", end);
        Assert.DoesNotContain(_log.Lines, IsLoud);
    }

    [Fact]
    public void An_exception_thrown_by_a_service_is_logged_as_an_error()
    {
        var ours = Assert.Throws<IOException>((Action)(static () => throw new IOException()));
        Assert.Equal("Error", LevelOf(ours));
    }

    /// <summary>Such as the failure of a stream that was reset before gRPC read it.</summary>
    [Fact]
    public async Task An_exception_from_outside_the_services_is_logged_at_debug_level()
    {
        var pipe = new Pipe();
        var reading = pipe.Reader.ReadAsync(_timeout.Token).AsTask();
        await pipe.Writer.CompleteAsync(new IOException());
        var theirs = await reading.ContinueWith(
            static read => read.Exception?.InnerException, TaskScheduler.Default);
        Assert.Equal("Debug", LevelOf(theirs));
    }

    [Fact]
    public async Task A_request_refused_by_a_service_is_not_logged_as_malformed()
    {
        await using var host = await StartAsync();
        var end = await SendAsync(host.Urls[0], "/etcdserverpb.KV/Range", [0, 0, 0, 0, 0]);
        Assert.Contains("key is not provided", end, StringComparison.Ordinal);
        Assert.DoesNotContain(_log.Lines, line => line.Contains("MalformedCalls", StringComparison.Ordinal));
    }

    /// <summary>At most ten lines per second; the next one counts those that were left out.</summary>
    [Fact]
    public void Log_lines_about_malformed_calls_are_rate_limited()
    {
        using var logging = LoggerFactory.Create(_log.AllTo);
        var time = new FakeTimeProvider();
        var calls = new MalformedCalls(time, logging.CreateLogger<MalformedCalls>());
        for (var i = 0; i < 25; i++)
        {
            calls.Add("/x", "127.0.0.1:1", "Internal");
        }

        Assert.Equal(10, _log.Lines.Count);
        time.Advance(TimeSpan.FromSeconds(1));
        calls.Add("/x", "127.0.0.1:1", "Internal");
        Assert.Equal(11, _log.Lines.Count);
        Assert.Contains("15 earlier messages suppressed", _log.Lines.Last(), StringComparison.Ordinal);
        calls.Add("/x", "127.0.0.1:1", "Internal");
        Assert.DoesNotContain("suppressed", _log.Lines.Last(), StringComparison.Ordinal);
    }

    /// <summary>
    /// The parser's exception derives from IOException, too, but here neither the stream nor the server failed.
    /// </summary>
    [Theory]
    [InlineData("Send")]
    [InlineData("Install")]
    [InlineData("RenewLease")]
    [InlineData("Promote")]
    public async Task A_malformed_message_at_the_peer_port_is_answered_with_InvalidArgument(string call)
    {
        await using var app = await StartPeersAsync();
        var end = await SendAsync(app.Urls.Single(), $"/vigil.peerpb.Peer/{call}", [0, 0, 0, 0, 2, 0x0A, 0x7F]);
        Assert.Matches("grpc-status.3", end);
        Assert.Contains($"is not a valid {call} request", end, StringComparison.Ordinal);
        Assert.Single(_log.Lines, line => line.Contains("MalformedCalls", StringComparison.Ordinal));
        Assert.DoesNotContain(_log.Lines, IsLoud);
    }

    /// <summary>A frame that announces more than any member sends is refused at once.</summary>
    [Theory]
    [InlineData("Send")]
    [InlineData("Install")]
    [InlineData("Members")]
    public async Task An_oversized_message_at_the_peer_port_is_refused_by_its_header(string call)
    {
        await using var app = await StartPeersAsync();
        var end = await SendAsync(app.Urls.Single(), $"/vigil.peerpb.Peer/{call}", [0, 0x04, 0, 0, 1]);
        Assert.Matches("grpc-status.8", end);
    }

    /// <summary>The largest batch that a member sends with requests of the default maximum size.</summary>
    [Fact]
    public async Task The_largest_batch_that_members_send_is_accepted()
    {
        await using var app = await StartPeersAsync();
        using var channel = Direct.Channel(app.Urls.Single());
        using var send = new Peer.PeerClient(channel).Send(cancellationToken: _timeout.Token);
        var entry = new RaftEntry { Data = ByteString.CopyFrom(new byte[2 << 20]) };
        var message = new RaftMessage { Entries = { entry } };
        await send.RequestStream.WriteAsync(new RaftBatch { Messages = { message, message } }, _timeout.Token);
        var refusal = await Assert.ThrowsAsync<RpcException>(() => send.ResponseAsync);
        Assert.Equal("etcdserver: cluster ID mismatch", refusal.Status.Detail);
    }

    private string LevelOf(Exception? failure)
    {
        using var logging = new QuietLoggers(LoggerFactory.Create(_log.AllTo));
        var logger = logging.CreateLogger("Grpc.AspNetCore.Server.ServerCallHandler");
        logger.Log(LogLevel.Error, default, "It failed.", failure, static (text, _) => text);
        return Assert.Single(_log.Lines).Split(' ')[0];
    }

    /// <remarks>Lines about the life of hosts and members belong to no call.</remarks>
    private static bool IsLoud(string line) =>
        !line.StartsWith("Debug", StringComparison.Ordinal) && !line.StartsWith("Trace", StringComparison.Ordinal)
        && !line.Contains("Microsoft.Hosting", StringComparison.Ordinal)
        && !line.Contains(" Vigil.Server.Hosting.Observing.NodeLog ", StringComparison.Ordinal);

    private async Task<string> SendAsync(string url, string path, byte[] body, params byte[][] headers)
    {
        using var raw = await RawHttp2.ConnectAsync(new Uri(url), _timeout.Token);
        await raw.SendAsync(
            [
                .. RawHttp2.Frame(RawHttp2.Headers, RawHttp2.EndHeaders, 1, RawHttp2.Block(path, headers)),
                .. RawHttp2.Frame(RawHttp2.Data, RawHttp2.EndStream, 1, body),
            ],
            _timeout.Token);
        return await raw.EndAsync(1, _timeout.Token);
    }

    /// <summary>Without the frameworks' own lines for each request.</summary>
    private Task<VigilHost> StartAsync() => VigilHost.StartAsync(
        new VigilServerOptions
        {
            InMemory = true,
            ListenClientUrls = ["http://127.0.0.1:0"],
            Logging = logging =>
            {
                _log.AllTo(logging);
                logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
            },
        },
        _timeout.Token);

    private async Task<WebApplication> StartPeersAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _log.AllTo(builder.Logging);
        builder.Logging.AddFilter("Grpc.AspNetCore.Server", LogLevel.Warning);
        builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            listen.UseVigilPeers();
        }));
        builder.Services.AddVigil(options => options.DataDir = _folder.FullName);
        var app = builder.Build();
        app.MapVigil();
        await app.StartAsync(_timeout.Token);
        return app;
    }
}
