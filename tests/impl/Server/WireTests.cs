using Google.Protobuf;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Vigil.Api;
using Vigil.Server.Hosting;
using Vigil.Tests.Support;
using Xunit;

namespace Vigil.Tests.Impl.Server;

/// <summary>A complete server, called the way other clients call it.</summary>
public sealed class WireTests : IAsyncLifetime
{
    private readonly CancellationTokenSource _timeout = new(Hang.Timeout);
    private readonly LogLines _log = new();
    private VigilHost? _host;
    private GrpcChannel? _channel;

    private VigilHost Host => _host ?? throw new InvalidOperationException("The server has not started.");

    private GrpcChannel Channel => _channel ?? throw new InvalidOperationException("The server has not started.");

    public async Task InitializeAsync()
    {
        var options = new VigilServerOptions { InMemory = true, ListenClientUrls = ["http://127.0.0.1:0"] };
        _host = await VigilHost.StartAsync(options with { Logging = _log.To }, _timeout.Token);
        _channel = Direct.Channel(_host.Urls[0]);
    }

    public async Task DisposeAsync()
    {
        _channel?.Dispose();
        await Host.DisposeAsync();
        _timeout.Dispose();
        _log.Dispose();
    }

    [Theory]
    [MemberData(nameof(AuthorityRepairTests.Refused), MemberType = typeof(AuthorityRepairTests))]
    [InlineData("127.0.0.1:2379")]
    [InlineData("localhost")]
    [InlineData("etcd_1:2379")]
    [InlineData("localhost:20550000700")]
    [InlineData("[::1]:2379")]
    [Trait("Category", "Slow")]
    public async Task Clients_are_served_whatever_authority_they_send(string authority)
    {
        var message = new RangeRequest { Key = ByteString.CopyFromUtf8("a") }.ToByteArray();
        foreach (var isDressed in new[] { false, true })
        {
            using var raw = await RawHttp2.ConnectAsync(new Uri(Host.Urls[0]), _timeout.Token);
            const string Path = "/etcdserverpb.KV/Range";
            Assert.Matches(
                "grpc-status.0", await raw.CallAsync(1, Path, authority, message, isDressed, _timeout.Token));

            // The same authority again, now by its index in the dynamic table. The response refers to its table, too: a
            // new second adds a date in front of "grpc-status: 0".
            Assert.Matches(
                "^[\u00be\u00bf]$",
                await raw.CallAsync(3, Path, authority: null, message, isDressed, _timeout.Token));
        }
    }

    /// <summary>
    /// <c>etcdctl --user root:x get a</c> continues without a token only if it gets exactly this error.
    /// </summary>
    [Fact]
    public async Task Auth_calls_give_the_answers_of_etcd_without_authentication()
    {
        var auth = new Auth.AuthClient(Channel);
        var root = new AuthenticateRequest { Name = "root", Password = "x" };
        await RefusedAsync(EtcdErrors.AuthNotEnabled, auth.AuthenticateAsync(root));
        await RefusedAsync(EtcdErrors.RootUserNotExist, auth.AuthEnableAsync(new AuthEnableRequest()));
        await RefusedAsync(EtcdErrors.UserNotFound, auth.UserGetAsync(new AuthUserGetRequest { Name = "u" }));
        await RefusedAsync(EtcdErrors.RoleNotFound, auth.RoleGetAsync(new AuthRoleGetRequest { Role = "r" }));
        Assert.NotNull((await auth.AuthDisableAsync(new AuthDisableRequest())).Header);
        Assert.False((await auth.AuthStatusAsync(new AuthStatusRequest())).Enabled);
        Assert.Empty((await auth.UserListAsync(new AuthUserListRequest())).Users);
        Assert.Empty((await auth.RoleListAsync(new AuthRoleListRequest())).Roles);
    }

    [Fact]
    public async Task The_gRPC_health_service_reports_serving_until_shutdown()
    {
        var health = new Health.HealthClient(Channel);
        var all = new HealthCheckRequest();
        var status = (await health.CheckAsync(all)).Status;
        Assert.Equal(HealthCheckResponse.Types.ServingStatus.Serving, status);
        var refusal = await Assert.ThrowsAsync<RpcException>(
            () => health.CheckAsync(new HealthCheckRequest { Service = "nobody" }).ResponseAsync);
        Assert.Equal(StatusCode.NotFound, refusal.StatusCode);
        using var watch = health.Watch(all);
        Assert.True(await watch.ResponseStream.MoveNext(_timeout.Token));
        Assert.Equal(HealthCheckResponse.Types.ServingStatus.Serving, watch.ResponseStream.Current.Status);
        await Host.DisposeAsync();
        var end = await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(_timeout.Token));
        Assert.Equal(EtcdErrors.Stopped.Message, end.Status.Detail);
    }

    /// <summary>A message of three bytes that announces a key of 200, and bytes that are no request.</summary>
    [Theory]
    [InlineData("/etcdserverpb.KV/Range", "0AC801")]
    [InlineData("/etcdserverpb.KV/Txn", "FFFFFFFF")]
    [InlineData("/etcdserverpb.Watch/Watch", "0AC801")]
    [InlineData("/etcdserverpb.Lease/LeaseKeepAlive", "FFFFFFFF")]
    [InlineData("/etcdserverpb.Lease/LeaseGrant", "0A")]
    [InlineData("/etcdserverpb.Cluster/MemberAdd", "0AC801")]
    [InlineData("/etcdserverpb.Maintenance/Status", "FFFFFFFF")]
    [InlineData("/etcdserverpb.Auth/Authenticate", "0AC801")]
    public async Task A_malformed_message_is_a_client_error_and_is_not_logged(
        string path, string message)
    {
        using var raw = await RawHttp2.ConnectAsync(new Uri(Host.Urls[0]), _timeout.Token);
        var end = await raw.CallAsync(1, path, "x", Convert.FromHexString(message), false, _timeout.Token);
        Assert.Matches("grpc-status.3", end);
        Assert.Contains("is not a valid", end, StringComparison.Ordinal);
        Assert.DoesNotContain(_log.Lines, line => line.Contains("Grpc", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_oversized_message_is_not_logged()
    {
        var put = new PutRequest
        {
            Key = ByteString.CopyFromUtf8("a"),
            Value = ByteString.CopyFrom(new byte[3 * 1024 * 1024]),
        };
        var refusal = await Assert.ThrowsAsync<RpcException>(
            () => new KV.KVClient(Channel).PutAsync(put).ResponseAsync);
        Assert.Equal(StatusCode.ResourceExhausted, refusal.StatusCode);
        Assert.DoesNotContain(_log.Lines, line => line.Contains("Grpc", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Leases_are_listed_by_remaining_time()
    {
        var lease = new Api.Lease.LeaseClient(Channel);
        foreach (var (id, seconds) in new[] { (5, 300), (9, 100), (7, 200), (3, 200) })
        {
            await lease.LeaseGrantAsync(new LeaseGrantRequest { ID = id, TTL = seconds });
        }

        var listed = await lease.LeaseLeasesAsync(new LeaseLeasesRequest());
        Assert.Equal([9, 7, 3, 5], listed.Leases.Select(one => one.ID));
    }

    [Fact]
    public async Task An_in_memory_server_explains_why_it_can_not_add_members()
    {
        var add = new MemberAddRequest();
        add.PeerURLs.Add("http://127.0.0.1:1");
        var refusal = await Assert.ThrowsAsync<RpcException>(
            () => new Cluster.ClusterClient(Channel).MemberAddAsync(add).ResponseAsync);
        Assert.StartsWith(EtcdErrors.NotCapable.Message, refusal.Status.Detail, StringComparison.Ordinal);
        Assert.Contains("--data-dir", refusal.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_corruption_alarm_stops_writes_but_not_reads()
    {
        var kv = new KV.KVClient(Channel);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("a"), Value = ByteString.CopyFromUtf8("1") };
        await kv.PutAsync(put);
        await new Maintenance.MaintenanceClient(Channel).AlarmAsync(new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            MemberID = 1,
            Alarm = AlarmType.Corrupt,
        });
        Assert.Equal(1, (await kv.RangeAsync(new RangeRequest { Key = put.Key })).Count);
        var read = new TxnRequest();
        read.Success.Add(new RequestOp { RequestRange = new RangeRequest { Key = put.Key } });
        Assert.Single((await kv.TxnAsync(read)).Responses);
        await RefusedAsync(EtcdErrors.Corrupt, kv.PutAsync(put));
        await RefusedAsync(EtcdErrors.Corrupt, kv.DeleteRangeAsync(new DeleteRangeRequest { Key = put.Key }));
        await RefusedAsync(EtcdErrors.Corrupt, kv.CompactAsync(new CompactionRequest { Revision = 2 }));
        await RefusedAsync(EtcdErrors.Corrupt, kv.TxnAsync(new TxnRequest
        {
            Success = { new RequestOp { RequestPut = put } },
        }));
    }

    /// <summary>
    /// An operator disarms the alarms of one member after the other while clients keep writing: a write that is
    /// refused for another member's alarm must not raise this member's again.
    /// </summary>
    [Fact]
    public async Task A_write_refused_for_another_members_alarm_raises_no_new_alarm()
    {
        var maintenance = new Maintenance.MaintenanceClient(Channel);
        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            MemberID = 0xB2,
            Alarm = AlarmType.Nospace,
        };
        await maintenance.AlarmAsync(alarm);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("a") };
        await RefusedAsync(EtcdErrors.NoSpace, new KV.KVClient(Channel).PutAsync(put));
        await RefusedAsync(
            EtcdErrors.NoSpace, new Api.Lease.LeaseClient(Channel).LeaseGrantAsync(new LeaseGrantRequest { TTL = 9 }));
        alarm.Action = AlarmRequest.Types.AlarmAction.Deactivate;
        await maintenance.AlarmAsync(alarm);
        Assert.Empty((await maintenance.AlarmAsync(new AlarmRequest())).Alarms);
        await new KV.KVClient(Channel).PutAsync(put);
    }

    /// <summary>
    /// Revision 0 can be compacted until the first real compaction; from then on it is already compacted.
    /// </summary>
    [Fact]
    public async Task Compacting_revision_0_succeeds_before_the_first_compaction()
    {
        var kv = new KV.KVClient(Channel);
        Assert.Equal(1, (await kv.CompactAsync(new CompactionRequest())).Header.Revision);
        await RefusedAsync(EtcdErrors.Compacted, kv.CompactAsync(new CompactionRequest { Revision = -1 }));
        await kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("a") });
        await kv.CompactAsync(new CompactionRequest { Revision = 2 });
        await RefusedAsync(EtcdErrors.Compacted, kv.CompactAsync(new CompactionRequest()));
    }

    private static async Task RefusedAsync<T>(EtcdError expected, AsyncUnaryCall<T> call)
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);
        Assert.Equal((expected.Code, expected.Message), (refusal.StatusCode, refusal.Status.Detail));
    }
}
