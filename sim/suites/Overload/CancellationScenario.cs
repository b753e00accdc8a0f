using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;
using static Vigil.Sim.Suites.SmallCluster;

namespace Vigil.Sim.Suites;

/// <summary>Cancels one kind of call after each number of its member's steps, and checks for leaks.</summary>
internal static class CancellationScenario
{
    private const long OwnerLease = 1;
    private const long WaiterLease = 2;

    private static readonly Marshaller<byte[]> Raw = Marshallers.Create(static bytes => bytes, static bytes => bytes);

    /// <summary>Every method that clients can call.</summary>
    public static IReadOnlyList<MethodDescriptor> Methods { get; } =
    [
        .. new[]
        {
            KV.Descriptor, Watch.Descriptor, Lease.Descriptor, Maintenance.Descriptor, Api.Lock.Descriptor,
            Election.Descriptor, Cluster.Descriptor, Api.Auth.Descriptor,
        }.SelectMany(static service => service.Methods),
    ];

    /// <summary>Runs one execution for any method.</summary>
    public static Task RunAsync(SimWorld world) => RunAsync(world, Methods[world.Choose("method", Methods.Count)]);

    /// <summary>Runs one execution for a method.</summary>
    public static async Task RunAsync(SimWorld world, MethodDescriptor method)
    {
        var small = await StartAsync(world, members: world.Choose("members", 2) == 0 ? 1 : 3);
        var cluster = small.Cluster;
        var member = cluster.DrawAsked();
        await PrepareAsync(small);
        var (client, invoker) = small.NewClient(member);
        var kv = new KV.KVClient(cluster.To(cluster.Elected));
        for (var (steps, isCanceled) = (0, true); isCanceled; steps++)
        {
            await small.FillAsync("deleted", keys: method.Name == nameof(KV.KVClient.DeleteRange) ? 1 : 0);
            var call = new Method<byte[], byte[]>(
                MethodType.DuplexStreaming, method.Service.FullName, method.Name, Raw, Raw);
            var request = CreateRequest(method, steps).ToByteArray();
            isCanceled = await CancelAsync(cluster, client, member, steps, () => CallAsync(invoker, call, request));
            await small.RequireIdleAsync();
            var claims = await kv.RangeAsync(new RangeRequest(RangeOf("claim")) { CountOnly = true });
            cluster.Require(claims.Count == 1, Law.NoLeak, $"a canceled {method.Name} call has left a claim");
        }

        async Task CallAsync(CallInvoker through, Method<byte[], byte[]> call, byte[] request)
        {
            if (!method.IsServerStreaming)
            {
                await through.AsyncUnaryCall(call, host: null, default, request);
                return;
            }

            using var stream = through.AsyncServerStreamingCall(call, host: null, default, request);
            while (await stream.ResponseStream.MoveNext())
            {
                // Only the member's resources matter.
            }
        }
    }

    private static async Task PrepareAsync(SmallCluster small)
    {
        var leader = small.Cluster.To(small.Cluster.Elected);
        await small.FillAsync("k", keys: 2, ValueBytes / 4);
        await new Lease.LeaseClient(leader).LeaseGrantAsync(new() { ID = OwnerLease, TTL = 100_000 });
        await new Lease.LeaseClient(leader).LeaseGrantAsync(new() { ID = WaiterLease, TTL = 100_000 });
        await new Api.Lock.LockClient(leader).LockAsync(new() { Name = Bytes("claim"), Lease = OwnerLease });
    }

    /// <summary>Breaks the connection of a call right after a number of the member's steps.</summary>
    /// <returns>False if the call had ended or come to rest before that step.</returns>
    private static async Task<bool> CancelAsync(
        ModeledCluster cluster, SimProcess client, ModeledMember member, int steps, Func<Task> startCall)
    {
        var (stepsLeft, isCanceled) = (steps, false);
        var call = startCall();
        cluster.World.Scheduler.OnStep += CancelAtStep;
        await cluster.World.Delay(cluster.Options.TickInterval / 2);
        cluster.World.Scheduler.OnStep -= CancelAtStep;
        cluster.World.Network.Reset(client.Name, member.Name);
        try
        {
            await call;
            return false;
        }
        catch (RpcException failure)
        {
            return isCanceled && failure.StatusCode == StatusCode.Unavailable;
        }

        void CancelAtStep(Lane lane)
        {
            if (lane.Process == member.Machine.Process && stepsLeft-- == 0)
            {
                isCanceled = true;
                cluster.World.Network.Reset(client.Name, member.Name);
            }
        }
    }

    /// <summary>Creates a request that does real work, or an empty request if none is needed for that.</summary>
    private static IMessage CreateRequest(MethodDescriptor method, int number)
    {
        var value = Bytes(new string('v', ValueBytes / 4));
        var put = new PutRequest { Key = Bytes("k/000"), Value = value, PrevKv = true };
        var deleted = RangeOf("deleted");
        return method.Name switch
        {
            "Range" or "RangeStream" => RangeOf("k"),
            "Put" => put,
            "DeleteRange" => new DeleteRangeRequest { Key = deleted.Key, RangeEnd = deleted.RangeEnd, PrevKv = true },
            "Txn" => new TxnRequest
            {
                Success = { new RequestOp { RequestPut = put }, new RequestOp { RequestRange = RangeOf("k") } },
            },
            "Compact" => new CompactionRequest { Revision = 2, Physical = true },
            "Watch" => WatchOf("k", prevKv: true),
            "LeaseGrant" => new LeaseGrantRequest { TTL = 100_000 },
            "LeaseKeepAlive" => new LeaseKeepAliveRequest { ID = OwnerLease },
            "LeaseTimeToLive" => new LeaseTimeToLiveRequest { ID = OwnerLease, Keys = true },
            "Lock" => new LockRequest { Name = Bytes("claim"), Lease = WaiterLease },
            "Campaign" => new CampaignRequest { Name = Bytes("claim"), Lease = WaiterLease },
            "Leader" or "Observe" => new LeaderRequest { Name = Bytes("claim") },
            "MemberList" => new MemberListRequest { Linearizable = true },
            "RoleAdd" => new AuthRoleAddRequest { Name = $"role-{number}" },
            "UserAdd" => new AuthUserAddRequest { Name = $"user-{number}", Options = new() { NoPassword = true } },
            _ => method.InputType.Parser.ParseFrom(ByteString.Empty),
        };
    }
}
