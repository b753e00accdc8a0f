using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vigil.Api;
using Vigil.Seams;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// Root leads an election under a lease. Callers without permission for its key aim each method that reads or changes
/// keys at that key, on any member. Each call must be rejected, and have no effect.
/// </summary>
internal sealed class OutsiderTest
{
    /// <summary>The name of this test's scope.</summary>
    public const string Scope = "Outsiders";

    private const string Root = ModeledUsers.Root;
    private const string Stranger = "stranger";
    private const long LeaseId = 7;

    private static readonly ByteString Name = ByteString.CopyFromUtf8("secret");

    private static readonly MethodDescriptor[] Methods =
    [
        .. new[] { KV.Descriptor, Watch.Descriptor, Lease.Descriptor, Api.Lock.Descriptor, Election.Descriptor }
            .SelectMany(static service => service.Methods)
            .Where(static method => method.InputType != LeaseGrantRequest.Descriptor),
    ];

    private readonly SimWorld _world;
    private readonly ModeledCluster _cluster;
    private readonly AuthCaller _root;

    private OutsiderTest(SimWorld world, ModeledCluster cluster) =>
        (_world, _cluster, _root) = (world, cluster, new AuthCaller(Root, world.Network, world.Test));

    /// <summary>Runs one execution.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var draw = new WorkloadRandom(world.Scheduler.Choices);
        var options = new WorldOptions { Members = 3, UsesGateway = draw.Chance("gateway", 30) };
        var keys = draw.Chance("jwt", 50) ? TestCredentials.Hmac(TimeSpan.FromDays(1)) : null;
        var cluster = await ClusterSteps.StartAsync(
            world, options, plan => plan with { HasUsers = true, Auth = plan.Auth with { JwtKeys = keys } });
        await new OutsiderTest(world, cluster).RunAsync();
    }

    private static IMessage AimAt(LeaderKey leader, MethodDescriptor method) => method.Name switch
    {
        "Range" or "RangeStream" => new RangeRequest { Key = leader.Key },
        "Put" => new PutRequest { Key = leader.Key },
        "DeleteRange" => new DeleteRangeRequest { Key = leader.Key },
        "Txn" => new TxnRequest { Failure = { new RequestOp { RequestRange = new() { Key = leader.Key } } } },
        "Compact" => new CompactionRequest { Revision = leader.Rev },
        "Watch" => new WatchRequest { CreateRequest = new() { Key = leader.Key, StartRevision = leader.Rev } },
        "LeaseRevoke" => new LeaseRevokeRequest { ID = LeaseId },
        "LeaseKeepAlive" => new LeaseKeepAliveRequest { ID = LeaseId },
        "LeaseTimeToLive" => new LeaseTimeToLiveRequest { ID = LeaseId, Keys = true },
        "LeaseLeases" => new LeaseLeasesRequest(),
        "Lock" => new LockRequest { Name = Name, Lease = LeaseId },
        "Unlock" => new UnlockRequest { Key = leader.Key },
        "Campaign" => new CampaignRequest { Name = Name, Lease = LeaseId },
        "Proclaim" => new ProclaimRequest { Leader = leader },
        "Leader" or "Observe" => new LeaderRequest { Name = Name },
        "Resign" => new ResignRequest { Leader = leader },
        _ => throw Invariant.Unreachable($"No request of {method.FullName} aims at a key."),
    };

    private async Task RunAsync()
    {
        var server = _cluster.To(_cluster.Elected);
        await new Lease.LeaseClient(server).LeaseGrantAsync(new() { ID = LeaseId, TTL = 3600 });
        var won = await new Election.ElectionClient(server).CampaignAsync(new() { Name = Name, Lease = LeaseId });
        await EnableAsync(new Api.Auth.AuthClient(server));
        foreach (var _ in _world.Repeat("call", 2 * Methods.Length))
        {
            await CallAsync(_cluster.Draw.OneOf("method", Methods), won.Leader);
        }

        await LoginAsync(_root, _cluster.Elected);
        var rejection = await _root.CallAsync(_cluster.Elected.Name, async (member, call) =>
        {
            var read = await new KV.KVClient(member).RangeAsync(new() { Key = won.Leader.Key, Revision = 1 }, call);
            Require(read.Header.Revision == won.Leader.Rev, "a rejected call has changed the store");
        });
        Require(rejection is null, $"the read of root was rejected with {rejection?.Status}");
    }

    private static async Task EnableAsync(Api.Auth.AuthClient auth)
    {
        var other = new Permission { Key = Name, PermType = Permission.Types.Type.Readwrite };
        await auth.RoleAddAsync(new() { Name = Stranger });
        await auth.RoleGrantPermissionAsync(new() { Name = Stranger, Perm = other });
        foreach (var user in new[] { Root, Stranger })
        {
            await auth.UserAddAsync(new() { Name = user, Password = user });
            await auth.UserGrantRoleAsync(new() { User = user, Role = user });
        }

        await auth.AuthEnableAsync(new());
    }

    private async Task CallAsync(MethodDescriptor method, LeaderKey leader)
    {
        var member = _cluster.DrawAsked();
        var logsIn = _cluster.Draw.Chance("logs in", 60);
        var caller = new AuthCaller(logsIn ? Stranger : "nobody", _world.Network, _world.Test);

        // A member that hasn't applied the last change of the users may still serve a watch.
        await LoginAsync(logsIn ? caller : _root, member);
        var request = AimAt(leader, method);
        if (request is RangeRequest read)
        {
            read.Serializable = _cluster.Draw.Chance("serializable", 50);
        }

        var rejection = await caller.CallAsync(member.Name, async (server, call) =>
        {
            if (await server.CallOnceAsync(method, request, call) is WatchResponse { Canceled: true } canceled)
            {
                throw new RpcException(new Status(StatusCode.PermissionDenied, canceled.CancelReason));
            }
        });
        var isDenied = rejection is not null
            && (AuthCaller.Says(rejection, EtcdErrors.PermissionDenied) || AuthCaller.IsAboutToken(rejection));
        var outcome = rejection is null ? "served" : $"rejected with {rejection.Status}";
        Require(isDenied, $"{caller.User} sent {method.Name} {request.ToText()} to {member.Name}, which was {outcome}");
    }

    private async Task LoginAsync(AuthCaller caller, ModeledMember member)
    {
        var rejection = await caller.LoginAsync(member.Name, password: caller.User);
        Require(rejection is null, $"the login of {caller.User} was rejected with {rejection?.Status}");
    }

    private void Require(bool holds, string violation)
    {
        if (!holds)
        {
            _world.Fail(UserTest.Authorized, violation);
        }
    }
}
