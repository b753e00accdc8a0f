using Google.Protobuf;
using Grpc.Core;
using Vigil.Api;
using Vigil.Sim.Engine;
using Vigil.Sim.Harness;
using Vigil.Sim.Testing;

namespace Vigil.Sim.Suites;

/// <summary>
/// A member starts for the first time in a cluster that has data, and often has authentication. Clients call the member
/// immediately, while it is isolated or restarted at any step. No response may show the cluster's earlier state.
/// </summary>
internal sealed class JoinTest
{
    /// <summary>The name of this test's scope.</summary>
    public const string Scope = "Join";

    private const string Root = ModeledUsers.Root;

    private static readonly ByteString Key = ByteString.CopyFromUtf8("key");
    private static readonly int[] PausesMs = [1, 1, 3, 10, 100, 1000];

    private readonly SimWorld _world;
    private readonly ModeledCluster _cluster;
    private readonly AuthCaller _root;

    /// <summary>The revision of the last put before the new member started.</summary>
    private long _revision;

    private JoinTest(SimWorld world, ModeledCluster cluster) =>
        (_world, _cluster, _root) = (world, cluster, new AuthCaller(Root, world.Network, world.Test));

    /// <summary>The ways in which a member without data enters a running cluster.</summary>
    public enum Arrival
    {
        Voter,
        Learner,
        Replacement,
        LateFounder,
    }

    private WorkloadRandom Draw => _cluster.Draw;

    private bool IsProtected => _root.Token is not null;

    /// <summary>Runs one execution. Each <see cref="Arrival"/> is a mark.</summary>
    public static async Task RunAsync(SimWorld world)
    {
        var draw = new WorkloadRandom(world.Scheduler.Choices);
        var options = new WorldOptions { Members = 3, UsesGateway = draw.Chance("gateway", 15) };
        options = draw.Chance("snapshots", 30) ? options with { SnapshotAfterBytes = 1, KeepEntries = 0 } : options;
        options = draw.Chance("applies slowly", 50) ? options with { AppliedBytesMax = 1 } : options;

        // Unlike a simple token, a signed token is also valid on a member that starts from a snapshot.
        var keys = TestCredentials.Hmac(TimeSpan.FromDays(1));
        var cluster = ClusterSteps.Create(
            world, options, plan => plan with { HasUsers = true, Auth = plan.Auth with { JwtKeys = keys } });
        await new JoinTest(world, cluster).RunAsync(draw.OneOf("arrival", Enum.GetValues<Arrival>()));
    }

    private async Task RunAsync(Arrival arrival)
    {
        _world.Reach($"{arrival}");
        var lateFounder = arrival == Arrival.LateFounder ? _cluster.Members[^1] : null;
        if (lateFounder is not null)
        {
            _cluster.Kill(lateFounder);
            lateFounder.Machine.StartsLate = true;
        }

        await _cluster.SettleAsync();
        await ChangeStateAsync();
        var member = lateFounder ?? await AddAsync(arrival);
        await ChangeStateAsync();

        _cluster.Start(member);
        await CallDuringFaultsAsync(member);
        _cluster.Start(member);
        await _world.Delay(_cluster.Options.ElectionTimeout);
        await _cluster.RequireWithinAsync(
            TimeSpan.FromSeconds(90),
            () => member.Machine.KnowsToHaveRun(member.Machine),
            Law.Convergence,
            $"{member.Name} has not joined");
        await RequireSuccessAsync(member, ReadAsync);
        if (!IsProtected)
        {
            // A member that has joined needs no majority for a serializable read, even after a crash.
            _cluster.Isolate(member);
            Restart(member);
            await _world.Delay(_cluster.Options.ElectionTimeout);
            await RequireSuccessAsync(member, ReadAsync);
        }
    }

    /// <summary>Writes to the cluster, and may enable authentication.</summary>
    private async Task ChangeStateAsync()
    {
        await RequireSuccessAsync(_cluster.Elected, async (server, call) =>
            _revision = (await new KV.KVClient(server).PutAsync(new() { Key = Key }, call)).Header.Revision);
        if (!IsProtected && Draw.Chance("enables authentication", 40))
        {
            var auth = new Api.Auth.AuthClient(_cluster.To(_cluster.Elected));
            await auth.UserAddAsync(new() { Name = Root, Password = Root });
            await auth.UserGrantRoleAsync(new() { User = Root, Role = Root });
            await auth.AuthEnableAsync(new());
            _root.Token = (await auth.AuthenticateAsync(new() { Name = Root, Password = Root })).Token;
        }
    }

    private async Task<ModeledMember> AddAsync(Arrival arrival)
    {
        var members = new Cluster.ClusterClient(_cluster.To(_cluster.Elected));
        Metadata headers = _root.Token is { } token ? [new("token", token)] : [];
        var replaced = arrival == Arrival.Replacement ? _cluster.DrawFollower() : null;
        if (replaced is not null)
        {
            await members.MemberRemoveAsync(new() { ID = replaced.Id }, headers);
            replaced.Machine.Retire();
            _cluster.Members.Remove(replaced);
        }

        var name = replaced?.Name ?? _cluster.Host.NewName();
        var added = await members.MemberAddAsync(
            new() { PeerURLs = { MemberConnector.UrlOf(name) }, IsLearner = arrival == Arrival.Learner }, headers);
        var member = new ModeledMember(added.Member.ID, name, added.Member.PeerURLs)
        {
            Host = _cluster.Host.Join(added.Member.ID, [.. added.Members], name),
        };
        _cluster.Members.Add(member);
        return member;
    }

    private async Task CallDuringFaultsAsync(ModeledMember member)
    {
        var steps = 0;
        var isolationStep = Draw.Chance("isolates", 50) ? Draw.Below("isolation step", 200) : -1;
        _world.Scheduler.OnStep += IsolateAtStep;
        foreach (var _ in _world.Repeat("call", 12))
        {
            await PauseAsync();
            var call = CallAsync(member);
            if (Draw.Chance("restarts", 20))
            {
                await PauseAsync();
                Restart(member);
            }

            await call;
        }

        _world.Scheduler.OnStep -= IsolateAtStep;

        Task PauseAsync() => _world.Delay(TimeSpan.FromMilliseconds(Draw.OneOf("pause", PausesMs)));

        void IsolateAtStep(Lane lane)
        {
            if (lane.Process == member.Machine.Process && steps++ == isolationStep)
            {
                _cluster.Isolate(member);
            }
        }
    }

    private void Restart(ModeledMember member)
    {
        _cluster.Log($"{member.Name} is killed, and restarts");
        member.Machine.Kill(isSilent: false);
        member.Machine.Start();
    }

    /// <summary>Makes one call that needs a login if authentication is enabled, with or without a login.</summary>
    private async Task CallAsync(ModeledMember member)
    {
        var caller = Draw.Chance("as root", 40) ? _root : new AuthCaller("nobody", _world.Network, _world.Test);
        var mustReject = IsProtected && caller != _root;
        var operatorCall = AuthOperatorCalls.Of(Draw.Below("operator call", AuthOperatorCalls.Count));
        var (text, send) = Draw.Below("request", 4) switch
        {
            1 => ("a watch", WatchAsync),
            2 => ("the status", GetStatusAsync),
            3 when mustReject => (operatorCall.Text, operatorCall.SendAsync),
            _ => ("a serializable read", ReadAsync),
        };
        var rejection = await caller.CallAsync(member.Name, send);
        if (rejection is not null && (AuthCaller.HasUnknownOutcome(rejection) || StatusCheck.IsOfLearner(rejection)))
        {
            return;
        }

        if (mustReject != rejection is not null)
        {
            var outcome = rejection is null ? "served" : $"rejected with {rejection.Status}";
            _world.Fail(UserTest.Authorized, $"{caller.User} requested {text} of {member.Name}, which was {outcome}");
        }
    }

    private async Task ReadAsync(CallInvoker server, CallOptions call)
    {
        var response = await new KV.KVClient(server).RangeAsync(new() { Key = Key, Serializable = true }, call);
        CheckRevision("a serializable read", response.Header);
    }

    private async Task GetStatusAsync(CallInvoker server, CallOptions call) =>
        CheckRevision("the status", (await new Maintenance.MaintenanceClient(server).StatusAsync(new(), call)).Header);

    private async Task WatchAsync(CallInvoker server, CallOptions call)
    {
        using var watch = new Watch.WatchClient(server).Watch(call);
        await watch.RequestStream.WriteAsync(new() { CreateRequest = new() { Key = Key } });
        await watch.ResponseStream.MoveNext(call.CancellationToken);
        var response = watch.ResponseStream.Current;
        if (response.Canceled)
        {
            throw new RpcException(new Status(StatusCode.PermissionDenied, response.CancelReason));
        }

        CheckRevision("a new watch", response.Header);
    }

    private void CheckRevision(string response, ResponseHeader header) => _cluster.Require(
        header.Revision >= _revision,
        Law.JoinsWithData,
        $"{response} has revision {header.Revision}, but the member joined after revision {_revision}");

    private async Task RequireSuccessAsync(ModeledMember member, Func<CallInvoker, CallOptions, Task> send)
    {
        var rejection = await _root.CallAsync(member.Name, send);
        _cluster.Require(rejection is null, Law.Available, $"{member.Name} rejected a call with {rejection?.Status}");
    }
}
