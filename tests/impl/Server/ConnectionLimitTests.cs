using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vigil.Api;
using Vigil.Server.Hosting;
using Vigil.Server.Hosting.Gateway;
using Vigil.Server.Hosting.Http2;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>Limits on what a connection may do before any service reads its requests.</summary>
[Trait("Category", "Slow")]
public sealed class ConnectionLimitTests : IAsyncLifetime
{
    private const string Path = "/etcdserverpb.KV/Range";
    private const int FrameSizeError = 6;
    private const int EnhanceYourCalm = 11;

    /// <summary>The frame size that Kestrel advertises, which is RFC 9113's default.</summary>
    private const int MaxFrameBytes = 16 * 1024;

    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly FakeTimeProvider _time = new();
    private WebApplication? _app;

    private Uri Url => new(_app?.Urls.Single() ?? throw new InvalidOperationException("The server has not started."));

    public async Task InitializeAsync() => _app = await StartAsync(_time);

    public async Task DisposeAsync()
    {
        if (_app is not null)
        {
            await _app.DisposeAsync();
        }

        _timeout.Dispose();
    }

    /// <summary>The frame's header is enough: its payload is never sent, so that no memory is needed for it.</summary>
    [Theory]
    [InlineData(RawHttp2.Headers, MaxFrameBytes + 1)]
    [InlineData(RawHttp2.Headers, 0xFFFFFF)]
    [InlineData(RawHttp2.Settings, 0xFFFFFC)]
    [InlineData(0x63, 0xFFFFFF)]
    public async Task A_first_frame_above_the_advertised_size_is_refused_by_its_header(byte type, int length)
    {
        using var raw = await RawHttp2.ConnectAsync(Url, _timeout.Token);
        await raw.SendAsync(RawHttp2.Head(type, RawHttp2.EndHeaders, stream: 1, length), _timeout.Token);
        Assert.Equal(FrameSizeError, await GoAwayAsync(raw));
    }

    [Fact]
    public async Task A_first_frame_of_the_advertised_size_is_accepted()
    {
        using var raw = await RawHttp2.ConnectAsync(Url, _timeout.Token);
        await raw.SendAsync(RawHttp2.Frame(0x63, 0, 0, new byte[MaxFrameBytes]), _timeout.Token);
        Assert.Matches("grpc-status.0", await CallAsync(raw, 1));
    }

    /// <summary>Also if the client has sent too little for the server to recognize the protocol.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("PR")]
    public async Task A_silent_connection_is_closed_after_ten_seconds(string start)
    {
        var clock = new ManualClock();
        await using var app = await StartAsync(clock);
        using var client = new TcpClient();
        var url = new Uri(app.Urls.Single());
        await client.ConnectAsync(url.Host, url.Port, _timeout.Token);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(start), _timeout.Token);
        Assert.Equal(TimeSpan.FromSeconds(10), await clock.FireAsync(_timeout.Token));
        Assert.Equal(0, await ReadAsync(client.GetStream()));
    }

    [Fact]
    public async Task A_client_that_rapidly_resets_its_streams_is_disconnected()
    {
        using var raw = await RawHttp2.ConnectAsync(Url, _timeout.Token);
        await raw.SendAsync([.. Resets(1, ResetRate.MaxResets + 1), .. Ping()], _timeout.Token);
        Assert.Equal(EnhanceYourCalm, await GoAwayAsync(raw));
        _time.Advance(LingeringClose.Timeout);
        await Assert.ThrowsAnyAsync<IOException>(() => raw.ReadAsync(_timeout.Token));
    }

    /// <summary>
    /// The client provokes stream errors, so that the server has to reset the streams (CVE-2025-8671): its updates add
    /// up to more than a window may have. The highest bit of an update is ignored.
    /// </summary>
    [Theory]
    [InlineData(0x7FFFFFFF)]
    [InlineData(-1)]
    [InlineData(0x3FFFFFFF, 0x3FFFFFFF, 0x3FFFFFFF)]
    public async Task A_client_that_makes_the_server_reset_its_streams_is_disconnected(params int[] updates)
    {
        using var raw = await RawHttp2.ConnectAsync(Url, _timeout.Token);
        await raw.SendAsync(Many(1, ResetRate.MaxResets + 1, Provoke), _timeout.Token);
        for (var resets = 0; resets <= ResetRate.MaxResets;)
        {
            resets += (await raw.ReadAsync(_timeout.Token)).Type == RawHttp2.ResetStream ? 1 : 0;
        }

        await raw.SendAsync(Ping(), _timeout.Token);
        Assert.Equal(EnhanceYourCalm, await GoAwayAsync(raw));

        byte[] Provoke(int stream) => [.. Open(stream), .. updates.SelectMany(by => Widen(stream, by))];
    }

    /// <summary>If the server closed its socket at once, TCP would reset the connection and drop its output.</summary>
    [Fact]
    public async Task A_disconnected_client_may_keep_sending_until_the_time_out()
    {
        using var client = new TcpClient { ReceiveBufferSize = 4096, NoDelay = true };
        using var raw = await RawHttp2.ConnectAsync(client, Url, _timeout.Token);
        await raw.SendAsync(
            Many(1, ResetRate.MaxResets + 1, stream => [.. Open(stream), .. Widen(stream, int.MaxValue)]),
            _timeout.Token);
        while ((await raw.ReadAsync(_timeout.Token)).Type != RawHttp2.GoAway)
        {
            await raw.SendAsync(Widen(stream: 0, by: 1), _timeout.Token);
        }

        for (var i = 0; i < 10_000; i++)
        {
            await raw.SendAsync(Ping(), _timeout.Token);
        }

        _time.Advance(LingeringClose.Timeout);
        await Assert.ThrowsAnyAsync<IOException>(() => raw.ReadAsync(_timeout.Token));
    }

    [Fact]
    public async Task A_client_that_resets_few_streams_per_second_stays_connected()
    {
        using var raw = await RawHttp2.ConnectAsync(Url, _timeout.Token);
        for (var second = 0; second < 3; second++)
        {
            await raw.SendAsync(
                [.. Resets(1 + (2 * second * ResetRate.MaxResets), ResetRate.MaxResets), .. Ping()], _timeout.Token);
            await AnsweredAsync(raw);
            _time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>As when a client cancels a thousand watches.</summary>
    [Fact]
    public async Task Many_long_lived_streams_may_be_reset_at_once()
    {
        const int Streams = (2 * ResetRate.MaxResets) + 1;
        using var raw = await RawHttp2.ConnectAsync(Url, _timeout.Token);
        await raw.SendAsync([.. Many(1, Streams, Open), .. Ping()], _timeout.Token);
        await AnsweredAsync(raw);
        _time.Advance(TimeSpan.FromSeconds(2));
        await raw.SendAsync([.. Many(1, Streams, Reset), .. Ping()], _timeout.Token);
        await AnsweredAsync(raw);
    }

    /// <summary>A frame's header may be split anywhere.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1000)]
    public async Task Resets_are_counted_however_the_frames_are_split(int part)
    {
        using var raw = await RawHttp2.ConnectAsync(Url, _timeout.Token);

        // Nothing follows the header of the stream that is one too many: the server would answer that with a reset,
        // which may overtake the GOAWAY frame.
        foreach (var piece in Resets(1, ResetRate.MaxResets + 1)[..^4].Chunk(part))
        {
            await raw.SendAsync(piece, _timeout.Token);
        }

        Assert.Equal(EnhanceYourCalm, await GoAwayAsync(raw));
    }

    /// <summary>A client that receives data may ping as often as it likes, to measure the connection.</summary>
    [Fact]
    public async Task An_idle_client_that_pings_too_often_is_disconnected()
    {
        await using var app = await StartAsync(_time, TimeSpan.FromSeconds(5));
        using var raw = await RawHttp2.ConnectAsync(new Uri(app.Urls.Single()), _timeout.Token);
        for (var i = 0; i < 5; i++)
        {
            await CallAsync(raw, 1 + (2 * i));
            await raw.SendAsync(Ping(), _timeout.Token);
            await AnsweredAsync(raw);
        }

        for (var i = 0; i < 5; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(5));
            await raw.SendAsync(Ping(), _timeout.Token);
            await AnsweredAsync(raw);
        }

        await raw.SendAsync([.. Ping(), .. Ping(), .. Ping()], _timeout.Token);
        Assert.Equal(EnhanceYourCalm, await GoAwayAsync(raw));
    }

    /// <summary>Kestrel's limit is 32 KiB; up to twice that, only the stream ends.</summary>
    [Fact]
    public async Task Headers_above_the_limit_end_only_their_own_stream()
    {
        using var raw = await RawHttp2.ConnectAsync(Url, _timeout.Token);
        await raw.SendAsync(Long(stream: 1, fields: 5), _timeout.Token);
        var (type, _, stream, payload) = await raw.ReadAsync(_timeout.Token);
        Assert.Equal((RawHttp2.Headers, 1), (type, stream));
        Assert.Contains("431", Encoding.Latin1.GetString(payload), StringComparison.Ordinal);
        Assert.Matches("grpc-status.0", await CallAsync(raw, 3));
    }

    /// <summary>
    /// Kestrel has to read a block to its end to keep its HPACK table in step, and stops at twice the limit.
    /// </summary>
    [Fact]
    public async Task Headers_above_twice_the_limit_end_the_connection()
    {
        using var raw = await RawHttp2.ConnectAsync(Url, _timeout.Token);
        await raw.SendAsync(Long(stream: 1, fields: 9), _timeout.Token);
        Assert.Equal(1, await GoAwayAsync(raw));
    }

    private static byte[] Open(int stream) =>
        RawHttp2.Frame(RawHttp2.Headers, RawHttp2.EndHeaders, stream, RawHttp2.Block(Path));

    private static byte[] Reset(int stream) => RawHttp2.Frame(RawHttp2.ResetStream, 0, stream, [0, 0, 0, 8]);

    private static byte[] Widen(int stream, int by)
    {
        var update = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(update, by);
        return RawHttp2.Frame(RawHttp2.WindowUpdate, 0, stream, update);
    }

    private static byte[] Ping() => RawHttp2.Frame(RawHttp2.Ping, 0, 0, new byte[8]);

    private static byte[] Resets(int first, int count) =>
        Many(first, count, stream => [.. Open(stream), .. Reset(stream)]);

    private static byte[] Many(int first, int count, Func<int, byte[]> frames) =>
        [.. Enumerable.Range(0, count).SelectMany(i => frames(first + (2 * i)))];

    /// <summary>Headers of <paramref name="fields"/> times 8,000 bytes, in frames of the largest size.</summary>
    private static byte[] Long(int stream, int fields)
    {
        var block = RawHttp2.Block(
            Path, [.. Enumerable.Range(0, fields).Select(i => RawHttp2.Field($"x{i}", new string('x', 8000)))]);
        var parts = block.Chunk(MaxFrameBytes).ToArray();
        return
        [
            .. parts.SelectMany((part, i) => RawHttp2.Frame(
                i == 0 ? RawHttp2.Headers : RawHttp2.Continuation,
                i == parts.Length - 1 ? RawHttp2.EndHeaders : (byte)0,
                stream,
                part)),
        ];
    }

    private Task<string> CallAsync(RawHttp2 raw, int stream)
    {
        var message = new RangeRequest { Key = ByteString.CopyFromUtf8("a") }.ToByteArray();
        return raw.CallAsync(stream, Path, "x", message, isDressed: false, _timeout.Token);
    }

    /// <summary>The error code with which the server closes the connection; fails if it answers a ping first.</summary>
    private async Task<int> GoAwayAsync(RawHttp2 raw)
    {
        // A write to the closed connection would cause a TCP reset, at which Windows discards unread frames.
        raw.AcknowledgesSettings = false;
        while (true)
        {
            var (type, _, _, payload) = await raw.ReadAsync(_timeout.Token);
            Assert.NotEqual(RawHttp2.Ping, type);
            if (type == RawHttp2.GoAway)
            {
                return BinaryPrimitives.ReadInt32BigEndian(payload.AsSpan(4));
            }
        }
    }

    private async Task AnsweredAsync(RawHttp2 raw)
    {
        while ((await raw.ReadAsync(_timeout.Token)).Type is var type && type != RawHttp2.Ping)
        {
            Assert.NotEqual(RawHttp2.GoAway, type);
        }
    }

    private async Task<int> ReadAsync(NetworkStream stream)
    {
        try
        {
            return await stream.ReadAsync(new byte[1], _timeout.Token);
        }
        catch (IOException)
        {
            return 0;
        }
    }

    private async Task<WebApplication> StartAsync(TimeProvider time, TimeSpan minPingPause = default)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.Http2.MaxStreamsPerConnection = int.MaxValue;
            kestrel.Listen(IPAddress.Loopback, 0, listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                var http = kestrel.ApplicationServices.GetRequiredService<Http1Listener>();
                ClientListener.Use(listen, http, time, minPingPause);
            });
        });
        builder.Services.AddVigil(options => options.InMemory = true);
        var app = builder.Build();
        app.MapVigil();
        await app.StartAsync(_timeout.Token);
        return app;
    }
}
