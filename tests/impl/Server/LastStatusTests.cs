using System.Buffers.Binary;
using Google.Protobuf;
using Vigil.Api;
using Vigil.Client.Hosting;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>How streams and connections end: the client gets every byte and the status as soon as it reads.</summary>
public sealed class LastStatusTests : IAsyncLifetime
{
    /// <summary>More than the window of a client, so that the server has to wait while it writes the message.</summary>
    private const int ValueBytes = 100_000;

    /// <summary>Without the mend, at least one connection in four was reset.</summary>
    private const int Rounds = 50;
    private const string Watch = "/etcdserverpb.Watch/Watch";

    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private VigilHost? _host;

    private VigilHost Host => _host ?? throw new InvalidOperationException("The server has not started.");

    public async Task InitializeAsync() => _host = await VigilHost.StartForTestAsync(_timeout.Token);

    public async Task DisposeAsync()
    {
        await Host.DisposeAsync();
        _timeout.Dispose();
    }

    [Theory]
    [InlineData(Watch)]
    [InlineData("/v3electionpb.Election/Observe")]
    [Trait("Category", "Slow")]
    public async Task A_stream_that_is_written_to_gets_its_status_when_the_server_stops(string path)
    {
        using var raw = await FullAsync(path);
        var stopping = Host.DisposeAsync();
        while (await raw.ReadAsync(_timeout.Token) is var (type, _, _, _) && type != RawHttp2.GoAway)
        {
            Assert.NotEqual(RawHttp2.ResetStream, type);
        }

        Assert.Contains("etcdserver: server stopped", await ReadRestAsync(raw), StringComparison.Ordinal);
        await stopping;
    }

    [Fact]
    public async Task A_watch_that_is_written_to_gets_its_status_when_authentication_is_enabled()
    {
        using var raw = await FullAsync(Watch);
        using var channel = Vigil.Tests.Support.Direct.Channel(Host.Urls[0]);
        var auth = new Auth.AuthClient(channel);
        await auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "x" });
        await auth.RoleAddAsync(new AuthRoleAddRequest { Name = "root" });
        await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await auth.AuthEnableAsync(new AuthEnableRequest());
        Assert.Contains("grpc-status", await ReadRestAsync(raw), StringComparison.Ordinal);
    }

    /// <summary>The connection must end with a FIN, as in etcd, and not with a reset.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_that_closes_its_connection_below_a_watch_gets_an_ordinary_end(bool isEmbedded)
    {
        await using var app = HostingTests.Build(static options => options.InMemory = true);
        await app.StartAsync(_timeout.Token);
        for (var i = 0; i < Rounds; i++)
        {
            using var raw = await RawHttp2.ConnectAsync(
                new Uri(isEmbedded ? app.Urls.Single() : Host.Urls[0]), _timeout.Token);
            await OpenAsync(raw, Watch, new WatchRequest
            {
                CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a") },
            });
            while ((await raw.ReadAsync(_timeout.Token)).Type != RawHttp2.Data)
            {
                // The headers.
            }

            raw.EndSending();
            await Assert.ThrowsAsync<EndOfStreamException>(async () =>
            {
                while (true)
                {
                    await raw.ReadAsync(_timeout.Token);
                }
            });
        }
    }

    /// <summary>
    /// Kestrel by default ends a connection when a client reads fewer than 240 bytes a second for 5 s, with all calls
    /// on it. The server's pings show here that time passes.
    /// </summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_client_may_leave_a_watch_unread()
    {
        await using var host = await VigilHost.StartAsync(
            new VigilServerOptions
            {
                InMemory = true,
                ListenClientUrls = ["http://127.0.0.1:0"],
                Http = new HttpOptions { PingInterval = TimeSpan.FromSeconds(1) },
            },
            _timeout.Token);
        await using var client = VigilChannel.Connect(host.Urls[0]);
        using var raw = await RawHttp2.ConnectAsync(new Uri(host.Urls[0]), _timeout.Token);
        await raw.SendAsync(RawHttp2.Frame(RawHttp2.Settings, 0, 0, [0, 4, 0, 0, 0, 100]), _timeout.Token);
        await OpenAsync(raw, Watch, new WatchRequest
        {
            CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a") },
        });
        await client.PutAsync("a", new string('x', 1000), _timeout.Token);
        for (var pings = 0; pings < 9;)
        {
            var (type, _, _, payload) = await raw.ReadAsync(_timeout.Token);
            if (type == RawHttp2.Ping)
            {
                await raw.SendAsync(RawHttp2.Frame(RawHttp2.Ping, 1, 0, payload), _timeout.Token);
                pings++;
            }
        }
    }

    /// <summary>Opens a stream and waits until it has filled the client's window.</summary>
    private async Task<RawHttp2> FullAsync(string path)
    {
        await using var client = VigilChannel.Connect(Host.Urls[0]);
        var raw = await RawHttp2.ConnectAsync(new Uri(Host.Urls[0]), _timeout.Token);
        IMessage request = path == Watch
            ? new WatchRequest
            {
                CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("a/1"), StartRevision = 2 },
            }
            : new LeaderRequest { Name = ByteString.CopyFromUtf8("a") };
        await client.GrantLeaseAsync(new LeaseGrantRequest { ID = 1, TTL = 600 }, _timeout.Token);
        var claim = new PutRequest
        {
            Key = ByteString.CopyFromUtf8("a/1"),
            Value = ByteString.CopyFromUtf8(new string('x', ValueBytes)),
            Lease = 1,
        };
        await client.PutAsync(claim, _timeout.Token);
        await OpenAsync(raw, path, request);
        for (var read = 0; read < ushort.MaxValue;)
        {
            var (type, _, _, payload) = await raw.ReadAsync(_timeout.Token);
            read += type == RawHttp2.Data ? payload.Length : 0;
        }

        return raw;
    }

    /// <summary>Starts a call with one message, and keeps it open if it is a watch.</summary>
    private async Task OpenAsync(RawHttp2 raw, string path, IMessage request)
    {
        byte[] body = [0, 0, 0, 0, (byte)request.CalculateSize(), .. request.ToByteArray()];
        await raw.SendAsync(
            [
                .. RawHttp2.Frame(RawHttp2.Headers, RawHttp2.EndHeaders, 1, RawHttp2.Block(path)),
                .. RawHttp2.Frame(RawHttp2.Data, path == Watch ? (byte)0 : RawHttp2.EndStream, 1, body),
            ],
            _timeout.Token);
    }

    /// <summary>Opens the window and returns the stream's trailers.</summary>
    private async Task<string> ReadRestAsync(RawHttp2 raw)
    {
        var more = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(more, ValueBytes);
        await raw.SendAsync(
            [
                .. RawHttp2.Frame(RawHttp2.WindowUpdate, 0, 0, more),
                .. RawHttp2.Frame(RawHttp2.WindowUpdate, 0, 1, more),
            ],
            _timeout.Token);
        return await raw.EndAsync(1, _timeout.Token);
    }
}
