using System.Net;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vigil.Api;
using Vigil.Replica;
using Vigil.Server;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;
using static Vigil.Tests.Impl.Server.ServedMember;

namespace Vigil.Tests.Impl.Server;

/// <summary>A real server with a small plan rejects what doesn't fit, and serves everything else.</summary>
public sealed class CallLimitTests : IAsyncLifetime
{
    private const string TooManyOps = "etcdserver: too many operations in txn request";

    private static readonly MemoryPlan Plan = new(HeapBytes: 32 << 20);

    private WebApplication _app = null!;
    private GrpcChannel _channel = null!;

    private KV.KVClient Kv => new(_channel);

    private Auth.AuthClient Users => new(_channel);

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(static kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0, static listen => listen.Protocols = HttpProtocols.Http2);
            kestrel.Listen(IPAddress.Loopback, 0, static listen => listen.Protocols = HttpProtocols.Http1);
        });
        builder.Services.AddVigil(static options =>
            (options.InMemory, options.Auth) = (true, new AuthOptions { BcryptCost = 4 }));
        builder.Services.AddSingleton(Plan);
        _app = builder.Build();
        _app.MapVigil().MapVigilHttp();
        await _app.StartAsync();
        _channel = Direct.Channel(_app.Urls.First());
    }

    public async Task DisposeAsync()
    {
        _channel.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    /// <summary>After a reset, Kestrel closes the connection if the client's data is more than 5 s late.</summary>
    [Theory]
    [InlineData("/etcdserverpb.KV/Put")]
    [InlineData("/etcdserverpb.Maintenance/Snapshot")]
    public async Task The_stream_of_a_rejected_call_stays_open_for_the_rest_of_its_request(string path)
    {
        using var raw = await RawHttp2.ConnectAsync(new Uri(_app.Urls.First()), default);
        await raw.SendAsync(RawHttp2.Frame(RawHttp2.Headers, RawHttp2.EndHeaders, 1, RawHttp2.Block(path)), default);
        await raw.SendAsync(RawHttp2.Frame(RawHttp2.Data, 0, 1, [0, 0x7F, 0, 0, 0, 0]), default);
        Assert.Contains("grpc-status", await raw.EndAsync(1, default), StringComparison.Ordinal);

        // A call that begins now ends after a reset would have been sent.
        var status = RawHttp2.Block("/etcdserverpb.Maintenance/Status");
        await raw.SendAsync(RawHttp2.Frame(RawHttp2.Headers, RawHttp2.EndHeaders, 3, status), default);
        await raw.SendAsync(RawHttp2.Frame(RawHttp2.Data, RawHttp2.EndStream, 3, new byte[5]), default);
        while (await raw.ReadAsync(default) is var frame && frame is not (RawHttp2.Headers, 5, 3, _))
        {
            Assert.NotEqual(RawHttp2.ResetStream, frame.Type);
        }
    }

    /// <summary>The service would reject the size first, so these errors show that nothing was parsed.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_transaction_is_counted_before_it_is_parsed(bool isCompressed)
    {
        Metadata headers = isCompressed ? [new("grpc-internal-encoding-request", "gzip")] : [];
        var compares = new TxnRequest { Compare = { Enumerable.Repeat(new Compare(), 900_000) } };
        var get = new RequestOp { RequestRange = new() { Key = Utf8("k") } };
        var gets = new RequestOp { RequestTxn = new() { Success = { Enumerable.Repeat(get, 64) } } };
        var some = new TxnRequest { Success = { Enumerable.Repeat(gets, 64) } };
        var more = new TxnRequest(some) { Failure = { some.Success } };

        await AssertFailsAsync(StatusCode.InvalidArgument, TooManyOps, Kv.TxnAsync(compares, headers).ResponseAsync);
        await AssertFailsAsync(
            StatusCode.InvalidArgument,
            "vigil: the request has too many fields and list items: it has 24832, and the limit is 16384; split the"
            + " request",
            Kv.TxnAsync(more, headers).ResponseAsync);
        Assert.Equal(64, (await Kv.TxnAsync(some, headers)).Responses.Count);
    }

    [Fact]
    public async Task A_request_on_a_stream_is_counted_before_it_is_parsed()
    {
        using var stream = new Watch.WatchClient(_channel).Watch();
        var filters = Enumerable.Repeat(WatchCreateRequest.Types.FilterType.Noput, 1000);
        await stream.RequestStream.WriteAsync(new() { CreateRequest = new() { Filters = { filters } } });

        var rejection = await Assert.ThrowsAsync<RpcException>(() => stream.ResponseStream.MoveNext());

        Assert.Contains("it has 1002, and the limit is 256", rejection.Status.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task JSON_is_rejected_for_its_size_and_for_its_operations(bool isChunked)
    {
        var put = $$"""{"key":"YQ==","value":"{{new string('A', 5_000_000)}}"}""";
        var txn = $$"""{"compare":[{{string.Join(',', Enumerable.Repeat("{}", 900_000))}}]}""";

        Assert.Matches(
            @"^grpc: received message larger than max \(\d+ vs\. 2097152\)$", await PostAsync("put", put, isChunked));
        Assert.Equal(TooManyOps, await PostAsync("txn", txn, isChunked));
    }

    [Theory]
    [InlineData(null, "etcdserver: user name is empty")]
    [InlineData("guessed.1", "etcdserver: invalid auth token")]
    public async Task The_login_is_checked_before_a_large_body_is_received(string? token, string error)
    {
        await Users.UserAddAsync(new() { Name = "root", Password = "example" });
        await Users.UserGrantRoleAsync(new() { User = "root", Role = "root" });
        await Users.AuthEnableAsync(new());
        using var timeout = new CancellationTokenSource(Hang.Timeout);
        using var raw = await RawHttp2.ConnectAsync(new Uri(_app.Urls.First()), timeout.Token);
        var headers = RawHttp2.Block("/etcdserverpb.KV/Txn", token is null ? [] : [RawHttp2.Field("token", token)]);
        byte[] prefixOf1MiB = [0, 0, 0x10, 0, 0];

        await raw.SendAsync(
            [
                .. RawHttp2.Frame(RawHttp2.Headers, RawHttp2.EndHeaders, 1, headers),
                .. RawHttp2.Frame(RawHttp2.Data, 0, 1, prefixOf1MiB),
            ],
            timeout.Token);

        Assert.Contains(error, await raw.EndAsync(1, timeout.Token), StringComparison.Ordinal);
        var login = await Users.AuthenticateAsync(new() { Name = "root", Password = "example" });
        await Kv.PutAsync(new() { Key = Utf8("k"), Value = Text(100_000) }, [new("token", login.Token)]);
        Assert.Equal("etcdserver: user name is empty", await PostAsync("txn", new string('x', 10_000), false));
    }

    [Fact]
    public async Task A_watch_that_does_not_fit_is_rejected_alone()
    {
        using var stream = new Watch.WatchClient(_channel).Watch();
        await CreateAsync(Utf8("k"));
        var responses = new List<WatchResponse>();
        for (var i = 0; i < 30; i++)
        {
            responses.Add(await CreateAsync(Text(100_000)));
        }

        Assert.InRange(responses.Count(static response => !response.Canceled), 15, Plan.WatchBytes / 100_000);
        Assert.Contains($"limit is {Plan.WatchBytes} bytes", responses[^1].CancelReason, StringComparison.Ordinal);
        await Kv.PutAsync(new() { Key = Utf8("k") });
        Assert.Single((await ReadAsync()).Events);
        await stream.RequestStream.WriteAsync(new() { CancelRequest = new() { WatchId = 1 } });
        Assert.True((await ReadAsync()).Canceled);
        Assert.False((await CreateAsync(Text(100_000))).Canceled);

        async Task<WatchResponse> CreateAsync(ByteString key)
        {
            await stream.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = key } });
            return await ReadAsync();
        }

        async Task<WatchResponse> ReadAsync()
        {
            Assert.True(await stream.ResponseStream.MoveNext());
            return stream.ResponseStream.Current;
        }
    }

    [Fact]
    public async Task A_stream_or_a_waiter_that_does_not_fit_is_rejected_alone()
    {
        var streams = new List<AsyncDuplexStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse>>();
        var rejection = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            while (streams.Count < 90)
            {
                streams.Add(new Lease.LeaseClient(_channel).LeaseKeepAlive());
                await RenewAsync(streams[^1]);
            }
        });

        Assert.Contains($"limit is {Plan.StreamBytes} bytes", rejection.Status.Detail, StringComparison.Ordinal);
        await RenewAsync(streams[0]);
        await Kv.PutAsync(new() { Key = Utf8("k") });
        foreach (var stream in streams[1..^1])
        {
            await stream.RequestStream.CompleteAsync();
            Assert.False(await stream.ResponseStream.MoveNext());
        }

        var locks = new Api.Lock.LockClient(_channel);
        await locks.LockAsync(new() { Name = Utf8("short") });
        rejection = await Assert.ThrowsAsync<RpcException>(async () =>
            await locks.LockAsync(new() { Name = Text(200_000) }));
        Assert.Contains($"limit is {Plan.StreamBytes} bytes", rejection.Status.Detail, StringComparison.Ordinal);
        streams.ForEach(static stream => stream.Dispose());

        static async Task RenewAsync(AsyncDuplexStreamingCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream)
        {
            // A write that overlaps the rejection can fail without the server's status. The read has that status.
            var writing = stream.RequestStream.WriteAsync(new() { ID = 1 });
            Assert.True(await stream.ResponseStream.MoveNext());
            await writing;
        }
    }

    [Fact]
    public async Task A_role_that_does_not_fit_is_rejected_but_applies_from_the_WAL()
    {
        var (first, second) = (new string('a', 200_000), new string('b', 200_000));
        await Users.RoleAddAsync(new() { Name = first });

        var rejection = await Assert.ThrowsAsync<RpcException>(async () =>
            await Users.RoleAddAsync(new() { Name = second }));

        Assert.Contains($"limit is {Plan.UserBytes} bytes", rejection.Status.Detail, StringComparison.Ordinal);
        var cluster = _app.Services.GetRequiredService<ICluster>();
        await cluster.ChangeAuthAsync(new() { RoleAdd = new() { Name = second } }, default);
        Assert.Equal(2, (await Users.RoleListAsync(new())).Roles.Count);
        await Users.RoleDeleteAsync(new() { Role = first });
        await Users.RoleAddAsync(new() { Name = "short" });
    }

    private static ByteString Text(int length) => Utf8(new string('x', length));

    private async Task<string?> PostAsync(string call, string json, bool isChunked)
    {
        using var http = Direct.Http();
        http.DefaultRequestHeaders.TransferEncodingChunked = isChunked;
        using var content = new StringContent(json);
        using var response = await http.PostAsync(new Uri($"{_app.Urls.Last()}/v3/kv/{call}"), content);
        return (string?)JsonNode.Parse(await response.Content.ReadAsStringAsync())?["error"];
    }
}
